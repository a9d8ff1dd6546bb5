# The gate, which every change must pass.
name: gate

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  # GitHub keeps only one pending run of a group, so each commit of main has its own.
  group: gate-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # tests build the commits of releases
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/setup-go@v6
        with:
          go-version-file: src/test/go/go.mod
          cache: false # root has a cache of its own
      # Only root gets the programs that tests use installed. If that fails, the skipped tests fail the job.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run --may-skip none
        timeout-minutes: 55 # before the job's, so that the logs of a hang are uploaded
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-logs
          path: target/test-logs
          retention-days: 14
