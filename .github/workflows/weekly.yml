# Runs the stages of .ci/run that are too slow for each change.
name: Weekly

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        stage: [all-lint, all-samples, all-packages, dashboards, sweeps, mutation, older-kafka, applications,
                takeover, upgrade, foreign, coverage, measure, fuzz, soak, lifecycle, java-17, windows]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # two stages build an older release
      - uses: ./.github/actions/set-up
      - run: .ci/run ${{ matrix.stage }}
