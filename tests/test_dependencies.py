"""pyproject.toml declares every package that raft_lab imports, with a lowest version.

A package that only comes along with another one can have any version, and may stop coming.
"""

from __future__ import annotations

import ast
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[1]
PACKAGE = ROOT / "raft_lab"
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
EXTRAS = PROJECT["optional-dependencies"]

OUR_OWN = {"raft_lab", "first_command"}  # before the installation, `__main__.py` imports that folder directly
PACKAGE_OF_MODULE = {
    "google": "protobuf",
    "grpc": "grpcio",
    "minify": "tdewolff-minify",
    "rpds": "rpds-py",
    "yaml": "pyyaml",
    "zmq": "pyzmq",
}
USERS_OF_EXTRA = {
    "cluster": ("tools/grading/workers.py",),
    "serve": ("tools/serve/", "kv/protocol/", "kv/remote/", "kube/api/patches.py"),
    "site": ("tools/website/",),
}
"""The files and folders that may import the packages of each extra."""
NEVER_IMPORTED = {
    "deno",
    "ipykernel",
    "jupyterlab",
    "jupyterlab-widgets",
    "jupyterlite-core",
    "jupyterlite-pyodide-kernel",
}
"""Programs and extensions."""
REQUIREMENTS = PROJECT["dependencies"] + [line for extra in USERS_OF_EXTRA for line in EXTRAS[extra]]


def imported_modules(file: Path) -> Iterator[str]:
    """Yield the modules that a file imports, also inside functions."""
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.level == 0:
            yield node.module


def imported_packages(file: Path) -> set[str]:
    modules = {module.partition(".")[0] for module in imported_modules(file)} - sys.stdlib_module_names - OUR_OWN
    return {canonicalize_name(PACKAGE_OF_MODULE.get(module, module)) for module in modules}


def names(requirements: list[str]) -> set[str]:
    """Return the packages that these requirements can install outside a browser."""
    return {canonicalize_name(Requirement(line).name) for line in requirements if "== 'emscripten'" not in line}


def declared_for(file: str) -> set[str]:
    of_extras = [line for extra, users in USERS_OF_EXTRA.items() if file.startswith(users) for line in EXTRAS[extra]]
    return names(PROJECT["dependencies"] + of_extras)


@pytest.fixture(scope="module")
def imports() -> list[tuple[str, str]]:
    """Each file of raft_lab, with each package that it imports."""
    files = sorted(PACKAGE.rglob("*.py"))
    return [(file.relative_to(PACKAGE).as_posix(), package) for file in files for package in imported_packages(file)]


def test_every_imported_package_is_declared(imports: list[tuple[str, str]]) -> None:
    assert [(file, package) for file, package in imports if package not in declared_for(file)] == []


def test_every_declared_package_is_used(imports: list[tuple[str, str]]) -> None:
    assert names(REQUIREMENTS) - {package for _, package in imports} == NEVER_IMPORTED


def test_every_declared_package_has_a_lowest_version() -> None:
    for requirement in map(Requirement, REQUIREMENTS):
        assert {">=", "~=", "=="} & {bound.operator for bound in requirement.specifier}, requirement
