# The quick start on macOS, and members in the JVM of an application on macOS and Windows.
name: platforms

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: platforms-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  quick-start:
    runs-on: macos-15
    timeout-minutes: 30
    env:
      SAMPO_HEALTHY_WITHIN: "180"
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Only the programs of macOS are in the PATH, and the scripts download Maven, and a JDK if the runner has none.
      - name: The life of a cluster
        run: |
          export PATH=/usr/bin:/bin:/usr/sbin:/sbin
          ops/cluster up
          ops/sampo put greeting hello
          ops/cluster kill 1
          ops/cluster status
          ops/cluster restart 1
          ops/cluster replace 2
          ops/cluster down
          ops/cluster up
          test "$(ops/sampo get --print-value-only greeting)" = hello
          ops/cluster wipe
          SAMPO_TLS=on ops/cluster up 1
          ops/cluster wipe
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: quick-start-logs
          path: |
            target/build.log
            data/cluster/*.log
          retention-days: 14

  embedding:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: macos-15, maven: ./mvnw }
          - { system: windows-2025, maven: .\mvnw.cmd }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      # PowerShell would split an option at its dot without the quotes.
      - run: ${{ matrix.maven }} -B -ntp -Dfast "-Dtest=sampo.junit.PortabilityTest" "-Dsurefire.failIfNoSpecifiedTests=false" test
