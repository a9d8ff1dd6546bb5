# The test appends these lines to the ClusterConfiguration of the guide. Without elections, a busy machine restarts no controller.
dns: {disabled: true}
proxy: {disabled: true}
encryptionAlgorithm: ECDSA-P256
controllerManager: {extraArgs: [{name: leader-elect, value: "false"}]}
scheduler: {extraArgs: [{name: leader-elect, value: "false"}]}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
resolvConf: ""
oomScoreAdj: 0
maxOpenFiles: @FILES@
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
fileCheckFrequency: 2s
