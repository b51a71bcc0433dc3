# Builds, tests and publishes the release of a tag such as v0.11.0. docs/internals/releases.md lists the settings.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

jobs:
  checks:
    uses: ./.github/workflows/checks.yml

  rest:
    uses: ./.github/workflows/weekly.yml

  build:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --init --cgroupns=private
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: The tag is the version
        run: |
          version=$(packaging/version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but pom.xml has $version."; exit 1; }
      - uses: ./.github/actions/set-up
      - run: apt-get install -y --no-install-recommends docker.io iproute2 jq kcat openssl skopeo
      - run: packaging/release target/release
      - run: |
          for test in first-example docker testcontainers strimzi emulated-image; do
            "packaging/tests/$test" target/release
          done
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          compression-level: 0

  # A job of its own, so that no build sees the secrets, and a second attempt publishes the same files.
  publish:
    needs: [checks, rest, build]
    runs-on: ubuntu-24.04
    environment: release
    timeout-minutes: 120
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: target/release
      - run: packaging/publish target/release
        env:
          CENTRAL_URL: ${{ vars.CENTRAL_URL }}
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USERNAME: ${{ vars.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
      - name: Attach the files to the tag
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release view "$GITHUB_REF_NAME" > /dev/null ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.'
          gh release upload "$GITHUB_REF_NAME" --clobber target/release/highwater* target/release/SHA256SUMS*
          # Neither a release candidate nor a patch of an older release becomes the latest.
          tags=$(gh release list --exclude-drafts --exclude-pre-releases --limit 1000 --json tagName --jq '.[].tagName')
          newest=$(printf '%s\n' "$tags" "$GITHUB_REF_NAME" | sed -En '/^v[0-9]+(\.[0-9]+){2}$/p' | sort -V | tail -n 1)
          latest=false prerelease=false
          if [ "$GITHUB_REF_NAME" = "$newest" ]; then latest=true; fi
          case $GITHUB_REF_NAME in *-*) prerelease=true ;; esac
          gh release edit "$GITHUB_REF_NAME" --draft=false --latest=$latest --prerelease=$prerelease
