# Runs the tests with the mark `nightly` once a day. On each push, `.ci/run` leaves those out.
name: Nightly tests

on:
  schedule:
    - cron: "0 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix: # tests/nightly_jobs.py says what each job runs
        job: [check, course, grading, programs, logs-and-leases, served, site, browser, others]
    runs-on: ubuntu-24.04 # it has etcd 3.4, with which the tests compare our store
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
      # The runner has Firefox, and the script installs geckodriver, WebKitGTK and a virtual screen.
      - run: bash .ci/run job ${{ matrix.job }} # not under sudo, which would hide the runner's Rust

  each-python:
    strategy:
      fail-fast: false
      matrix:
        python: ["3.13", "3.14", "3.15"]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: ${{ matrix.python }}
      - run: python3 raft_lab test
      - name: The slow tests that depend on Python's own workings
        run: >-
          .venv/bin/python -m pytest --nightly tests/raft tests/lessons/test_notebooks.py
          tests/grading/test_sandbox.py

  wine:
    runs-on: ubuntu-24.04
    container: debian:12 # .ci/wine fills the gaps of its Wine 8
    timeout-minutes: 120
    env:
      RAFT_LAB_WINE: /tmp/wine
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends binutils ca-certificates git wine wine64
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory '*' # the checkout belongs to a user outside the container
      - uses: mamba-org/setup-micromamba@v3
      - run: bash .ci/wine
      - name: The lessons and commands that the quick suite leaves out
        run: >-
          $RAFT_LAB_WINE/run .venv/Scripts/python.exe -m pytest --suite rest --nightly
          tests/lessons/test_notebooks.py::test_a_lesson_runs_without_errors tests/cli/test_code_page.py
