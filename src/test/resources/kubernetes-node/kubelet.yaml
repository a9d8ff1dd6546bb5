apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://@RUN@/containerd.sock
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
address: "@NODE@"
healthzPort: 0
authentication: {anonymous: {enabled: false}, webhook: {enabled: false}, x509: {clientCAFile: "@RUN@/ca.crt"}}
authorization: {mode: AlwaysAllow}
clusterDNS: ["@NODE@"]
clusterDomain: cluster.local
resolvConf: ""
oomScoreAdj: 0
maxOpenFiles: @FILES@
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
volumePluginDir: "@RUN@/flex"
