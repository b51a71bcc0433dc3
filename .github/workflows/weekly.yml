# Runs the stages of `.ci/run rest` side by side: each week, and for each release.
name: Weekly

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: .ci/run list | jq -Rnr '"stages=\([inputs])"' >> "$GITHUB_OUTPUT"

  stage:
    needs: list
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # some stages build an older release
      - uses: ./.github/actions/set-up
      - run: .ci/run ${{ matrix.stage }}
