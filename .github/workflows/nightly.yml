# Runs every test once a day. On each push, `.ci/run` leaves out the long repetitions.
name: All tests

on:
  schedule:
    - cron: "0 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11" # the lowest versions of our dependencies have no packages for newer ones
      - uses: mamba-org/setup-micromamba@v2 # for Binder's Python and kubectl
      - run: sudo apt-get update
      - run: sudo -E env "PATH=$PATH" bash .ci/run all
