# Runs the three parts of `.ci/run` side by side, so that a change waits only for the longest one.
name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [quick, python, browser]
    runs-on: ubuntu-24.04 # it has etcd 3.4, with which the tests compare our store
    timeout-minutes: 25
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
      - run: bash .ci/run ${{ matrix.part }} # not under sudo, which would hide the runner's Rust
