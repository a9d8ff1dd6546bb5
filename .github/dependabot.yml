# Proposals of updates, by the rules of "Which version" in docs/internals/upgrades.md. That page also has the tests that
# a proposal needs beyond the gate. src/test/applications and src/test/clients are left out: their versions are test cases.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /samples/*] # the samples must have the versions of the build
    schedule:
      interval: weekly
    open-pull-requests-limit: 8
    # A library belongs to the first group that matches. Sampo depends on internals of the first three.
    groups:
      grpc-and-netty:
        patterns: ["io.grpc:*", "io.netty:*"]
      pekko:
        patterns: ["org.apache.pekko:*"]
      leveldb:
        patterns: ["org.iq80.leveldb:*"]
      protobuf:
        patterns: ["com.google.protobuf:*"]
      aws:
        patterns: ["software.amazon.awssdk:*"]
      others: # a major version gets a proposal of its own
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      - dependency-name: "sampo:*"
      # It fails GracefulShutdownTest.
      - dependency-name: "io.grpc:*"
        versions: ["[1.86.0]"]
      # The line of Netty is that of grpc-netty. A later minor release of protobuf breaks applications that embed a member.
      - dependency-name: "io.netty:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "com.google.protobuf:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # These are the oldest versions that sampo.pekko works with.
      - dependency-name: "org.apache.pekko:pekko-discovery_*"
      - dependency-name: "org.apache.pekko:pekko-management*"
      - dependency-name: "net.jqwik:*"
      - dependency-name: "org.junit*"
        update-types: ["version-update:semver-major"]
      # sampo.storage.NativeLibrary depends on the files in these jars.
      - dependency-name: "*:leveldbjni-all"

  - package-ecosystem: gomod
    directories: [/src/test/go, /src/test/go/alerts, /src/test/go/helm]
    schedule:
      interval: monthly
    open-pull-requests-limit: 3
    groups:
      etcd: # the reference of the differential tests
        patterns: ["go.etcd.io/*"]
      go:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: npm
    directory: /ops/dev/lint
    schedule:
      interval: monthly
    groups:
      javascript-linters:
        patterns: ["*"]
    ignore:
      # Only its types are used, for the version in src/test/clients.
      - dependency-name: etcd3

  - package-ecosystem: pip
    directory: /ops/dev/lint
    schedule:
      interval: monthly
    groups:
      python-linters:
        patterns: ["*"]
