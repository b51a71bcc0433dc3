name: Set up
description: Gives a container of Debian 12 what .ci/run and packaging/release expect to find.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get install -y --no-install-recommends bzip2 curl openjdk-17-jdk-headless procps python3 unzip xz-utils
    - uses: actions/setup-node@v7
      with:
        node-version: 20
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
