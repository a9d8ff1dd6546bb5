apiVersion: v2
name: sampo
description: A cluster of Sampo, a replicated key-value store with the API of etcd
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
keywords: [etcd, raft, key-value]
