"""Find the programs and packages that the quick tests do without.

If one is missing, the test is skipped on people's machines, and fails in CI. A quick test that asks for one always
fails, so that it cannot depend on a program just because its author has it.

PYTEST_DONT_REWRITE: `conftest.py` imports this plugin before pytest does.
"""

from __future__ import annotations

import os
import pathlib
import shutil
from collections.abc import Generator
from importlib.util import find_spec
from typing import NoReturn

import pytest

from suites import suite_of

HOW_TO_GET = {
    "etcd": "apt install etcd-server",
    "etcdctl": "apt install etcd-client",
    "firefox": "apt install firefox-esr",
    "geckodriver": "conda-forge's geckodriver",
    "go": "apt install golang-go",
    "jar": "apt install default-jdk-headless",
    "javac": "apt install default-jdk-headless",
    "kube-apiserver": "conda-forge's kubernetes-server",
    "kube-controller-manager": "conda-forge's kubernetes-server",
    "kubectl": "version 1.29 or newer, from https://kubernetes.io/docs/tasks/tools/",
    "pwsh": "PowerShell",
    "WebKitWebDriver": "apt install webkit2gtk-driver",
    "Xvfb": "apt install xvfb",
}
"""Hints for the programs that are not in a Debian package of the same name."""

_running: list[pytest.Item] = []


def program(name: str) -> str:
    """Return the path of a program that the running test needs."""
    _refuse_quick_test(name)
    hint = HOW_TO_GET.get(name, f"apt install {name}")
    return shutil.which(name) or missing(f"{name} is not installed ({hint})")


def package(name: str) -> None:
    """Check that the running test can import a package of the extra `test`."""
    _refuse_quick_test(name)
    if find_spec(name) is None:
        missing(f"{name} is not installed (`python3 raft_lab test --suite all` installs it)")


def missing(reason: str) -> NoReturn:
    """End the running test, because the machine lacks something that CI must have."""
    if os.environ.get("CI", "").lower() in ("", "0", "false"):
        pytest.skip(reason)
    pytest.fail(reason, pytrace=False)


def _refuse_quick_test(name: str) -> None:
    if _running and suite_of(_running[-1]) == "quick":
        pytest.fail(f"This test needs {name}, so mark it with @pytest.mark.external.")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    _running.append(item)
    try:
        return (yield)
    finally:
        _running.pop()


def etcds_go_source() -> dict[str, str]:
    """Return the environment in which Go builds a program with etcd's libraries, without a download."""
    gopath = "/usr/share/gocode"
    if not pathlib.Path(f"{gopath}/src/go.etcd.io/etcd/raft").is_dir():
        missing("the source of etcd's libraries is not installed (apt install golang-etcd-server-dev)")
    return os.environ | {"GO111MODULE": "off", "GOPATH": gopath}
