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
        python: ["3.11", "3.15"]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - name: The README's first command
        run: python raft_lab lessons --help
      - run: python -m pip install -e ".[test]"
      - run: python -m mypy
      - name: Commands, runs, lessons, labs and served clusters
        run: >-
          python -m pytest -n 2 -m "not external"
          tests/cli/test_cli.py tests/base tests/test_packaging.py tests/sim tests/lessons tests/view/test_lab.py
          tests/browser/test_lab.py tests/cli/test_command.py
      - name: Commands that users paste into the shells of Windows
        if: runner.os == 'Windows'
        run: python -m pytest -m external tests/base/test_terminal.py
      - name: Grading
        if: runner.os == 'macOS'
        run: python -m pytest -n 2 tests/grading/test_sandbox.py tests/grading/test_grade.py
