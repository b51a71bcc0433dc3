name: Set up
description: Gives a container of Debian 12 what .ci/run and packaging/release expect to find.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --system --add safe.directory "$GITHUB_WORKSPACE"
        apt-get install -y --no-install-recommends bzip2 curl procps python3 unzip xz-utils
    # The runner sets HOME, but Maven keeps its files in the home of the password file.
    - shell: bash
      run: |
        mkdir -p ~root/.m2
        [ "$HOME" -ef ~root ] || ln -s ~root/.m2 "$HOME/.m2"
    # A cgroup of version 2 gives controllers to its children only while it has no process of its own. The tests' Docker
    # and Kubernetes need them. The file cgroup.type shows that this is the container's group, not the machine's.
    - shell: bash
      run: |
        cd /sys/fs/cgroup
        [ -e cgroup.type ] || exit 0
        mkdir -p job
        mapfile -t processes < cgroup.procs
        for process in "${processes[@]}"; do
          echo "$process" > job/cgroup.procs || [ ! -e "/proc/$process" ]
        done
        sed -E 's/[^ ]+/+&/g' cgroup.controllers > cgroup.subtree_control
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
