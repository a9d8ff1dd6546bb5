# The second tier of tests, which takes too long for every change, and the simulator with new seeds.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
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
      # It installs the S3 server of the tests.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Only root gets the programs that tests use installed. If that fails, the skipped tests fail the job.
      # All procedures of the manual run, in another order each night.
      - run: >-
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" ops/test --all --may-skip none
          -Dmanual.procedures=all "-Dmanual.seed=$GITHUB_RUN_NUMBER"
        timeout-minutes: 290 # before the job's, so that the logs of a hang are uploaded
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-logs
          path: target/test-logs
          retention-days: 14

  # The tests run fixed seeds, so only this job can find a fault of old code. Its log has the command that
  # reproduces each failure.
  new-seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: ops/simulate --new-seeds --every-focus --minutes 5
