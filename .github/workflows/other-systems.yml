# Tests what students use on Windows and macOS, with the oldest and the newest Python.
# It also runs once a week, because new versions of JupyterLab can break the labs.
name: Other systems

on:
  push:
    branches: [main]
  schedule:
    - cron: "0 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
        python: ["3.13", "3.15"]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: ${{ matrix.python }}
      - name: The README's first command
        run: python raft_lab lessons --help
      - name: The README's test command
        run: python raft_lab test
      # The quick suite leaves out these two, and no run on Linux can replace them.
      - name: Commands that users paste into the shells of Windows
        if: runner.os == 'Windows'
        run: python raft_lab test --suite rest tests/base/test_terminal.py
      - name: The grader's sandbox on macOS
        if: runner.os == 'macOS'
        run: python raft_lab test --suite rest tests/grading/test_sandbox.py tests/grading/test_grade.py
