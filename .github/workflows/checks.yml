# Runs the stages of the gate, .ci/run, side by side. That script decides what is checked.
name: Checks

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/run verify

  # A cluster, and the default and portable tests, on the systems of developers.
  desktop:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: windows-2025, suffix: .cmd}
          - {system: macos-15, suffix: ""}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./bin/highwater${{ matrix.suffix }} cluster up 3
      - run: ./bin/highwater${{ matrix.suffix }} cluster down
      - run: ./mvnw${{ matrix.suffix }} -B -ntp verify -Pportable

  # These take programs from Debian.
  stage:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, subjects, page, archive]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: .ci/run ${{ matrix.stage }}
