# docs/dev/releasing.md describes the variables and the secret.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      TAG: ${{ github.ref_name }}
      ARCHS: amd64 arm64
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # Debian has no helm. The runner's needs no libraries. Privileged, to enter the Debian 11 that builds the packages.
      - run: >-
          .ci/in-debian --privileged --env TAG --env ARCHS --env IMAGE_REPOSITORY
          --volume "$(command -v helm):/usr/local/bin/helm:ro" -- tools/build-release
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: out/release
          if-no-files-found: error

  # The only job that may write, or sees a secret. It builds nothing.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: out/release
      - run: tools/publish-release
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
