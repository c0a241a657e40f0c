name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0 # for tools/format
      # Privileged, because the tests make network and mount namespaces, and write sysctls there.
      - run: .ci/in-debian --privileged -- .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: out/*.log

  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        mode: [ipvs, iptables, nftables]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/in-debian -- tools/build-image
      # The nodes share the runner's kernel, and cannot load its modules.
      - run: sudo modprobe -a ip_vs ip_vs_rr ip_vs_wrr ip_vs_sh dummy nf_conntrack_netlink
      - run: .ci/kind ${{ matrix.mode }}
