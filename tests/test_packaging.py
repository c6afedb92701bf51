"""What leaves this repository: the wheel, the Binder image, and the README's first command."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tomllib
import urllib.request
import zipfile
from pathlib import Path

import lazy_loader
import pytest
from packaging.requirements import Requirement

from browser import busy_kernel
from browser.jupyter import await_answer, free_port, own_env, stop
from environments import new_environment, uv
from manual.links import pages_of_the_manual
from raft_lab.tools.website.python.wheel import build_wheel

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[1]
PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The wheel, built with what is installed here."""
    folder = tmp_path_factory.mktemp("dist")
    run(sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder))
    [built] = folder.glob("*.whl")
    return built


@pytest.fixture(scope="module")
def fresh_venv(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of programs of an environment that holds the wheel, `lazy_loader`, and nothing else."""
    place = tmp_path_factory.mktemp("fresh") / "venv"
    run(sys.executable, "-m", "venv", str(place))
    programs = place / ("Scripts" if os.name == "nt" else "bin")
    run(str(programs / "python"), "-m", "pip", "install", "-q", "--no-deps", "--no-index", "--no-compile", str(wheel))
    packages = run(str(programs / "python"), "-c", "import sysconfig; print(sysconfig.get_path('purelib'))").strip()
    shutil.copytree(Path(lazy_loader.__file__).parent, Path(packages, "lazy_loader"))
    return programs


def test_the_wheel_holds_everything_that_is_not_python(wheel: Path) -> None:
    inside = set(zipfile.ZipFile(wheel).namelist())
    files = ROOT.glob("raft_lab/**/static/**/*.*")
    browser = {path.relative_to(ROOT).as_posix() for path in files if path.suffix in {".js", ".css"}}
    lessons = {path.name for path in (ROOT / "lessons").glob("*.ipynb")}
    assert {"raft_lab/view/static/lab/lab.js", "raft_lab/tools/website/static/site.css"} <= browser
    assert browser <= inside
    assert {f"raft_lab/_lessons/{name}" for name in lessons} <= inside
    assert "raft_lab/py.typed" in inside


def test_the_wheel_has_the_manual_and_what_jupyterlab_needs_to_show_it(wheel: Path) -> None:
    inside = set(zipfile.ZipFile(wheel).namelist())
    pages = {f"raft_lab/_lessons/manual/{page}" for page in pages_of_the_manual()}
    extension = {path.relative_to(ROOT).as_posix() for path in ROOT.glob("raft_lab/jupyter/labextensions/**/*.js*")}
    assert "raft_lab/_lessons/manual/README.md" in pages
    assert "raft_lab/jupyter/labextensions/raft-lab-lessons/entry.js" in extension
    assert pages | extension <= inside


def test_plain_jupyterlab_finds_our_extensions_after_an_installation(fresh_venv: Path) -> None:
    installed = fresh_venv.parent.glob("share/jupyter/labextensions/*/package.json")
    assert sorted(file.parent.name for file in installed) == ["raft-lab-anchors", "raft-lab-lessons"]


def test_no_wheel_contains_the_exam_questions(wheel: Path, tmp_path: Path) -> None:
    assert (ROOT / "raft_lab" / "course" / "exam-questions.md").is_file()
    for built in (wheel, build_wheel(tmp_path / "for the site")):
        assert not [name for name in zipfile.ZipFile(built).namelist() if "exam-questions" in name]


def test_a_fresh_installation_runs_a_cluster_without_jupyter_and_pandas(fresh_venv: Path, tmp_path: Path) -> None:
    code = "from raft_lab import Cluster; c = Cluster(3, seed=1); c.run_until(leader=True); print(c.leader)"
    assert run(str(fresh_venv / "python"), "-c", code, cwd=tmp_path).strip() in {"S1", "S2", "S3"}


def test_a_fresh_installation_without_jupyterlab_says_so_in_one_line(fresh_venv: Path, tmp_path: Path) -> None:
    command = [str(fresh_venv / "raft-lab"), "lessons"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr.startswith("raft-lab: JupyterLab is not installed")
    assert done.stderr.count("\n") == 1


SERVE = """
import json, urllib.request
from raft_lab import Cluster
from raft_lab.tools import serve
from raft_lab.kv import KV, KVServer

cluster = Cluster(1, server=KVServer)
with serve.etcd(cluster) as etcd, serve.kubernetes(cluster) as k8s:
    KV.connect(str(etcd)).put("x", "1")
    lease = b"{metadata: {name: app}}"
    url, kind = k8s.url + "/apis/coordination.k8s.io/v1/namespaces/default/leases", {"Content-Type": "application/yaml"}
    urllib.request.urlopen(urllib.request.Request(url, lease, kind)).close()
    patch, kind = b'[{"op": "add", "path": "/spec/holderIdentity", "value": "me"}]', "application/json-patch+json"
    urllib.request.urlopen(urllib.request.Request(url + "/app", patch, {"Content-Type": kind}, method="PATCH")).close()
    found = json.load(urllib.request.urlopen(url + "/app"))["spec"]["holderIdentity"]
    groups = json.load(urllib.request.urlopen(k8s.url + "/apis"))["kind"]
    print(KV.connect(str(etcd)).get("x").kvs[0].value, found, groups)
"""


@pytest.mark.external
def test_clusters_are_served_with_the_lowest_versions_that_the_project_allows(wheel: Path, tmp_path: Path) -> None:
    asked = map(Requirement, PROJECT["optional-dependencies"]["serve"] + PROJECT["dependencies"])
    lowest = {one.name: f"{one.name}=={next(iter(one.specifier)).version}" for one in asked}
    of_serve = ("aiohttp", "grpcio", "jsonpatch", "jsonpointer", "prometheus-client", "protobuf", "pyyaml")
    needed = [lowest[name] for name in (*of_serve, "lazy-loader", "rpds-py", "tqdm")]
    python = new_environment(tmp_path / "lowest", "3.13")  # the lowest versions have no wheels for newer ones
    uv("pip", "install", "--python", python, "--only-binary=:all:", *needed)
    uv("pip", "install", "--python", python, "--no-deps", wheel)
    assert run(str(python), "-c", SERVE, cwd=tmp_path) == "b'1' me APIGroupList\n"


def test_the_command_opens_the_first_lesson_with_the_file_browser_closed(tmp_path: Path) -> None:
    port = free_port()
    program = "import sys; from raft_lab.cli import main; sys.exit(main())"
    options = ["lessons", str(tmp_path / "mine"), "--no-browser", f"--port={port}", "--", "--IdentityProvider.token="]
    log = tmp_path / "log"
    with log.open("wb") as said:
        server = subprocess.Popen(
            [sys.executable, "-c", program, *options],
            env=own_env(tmp_path),
            stdout=said,
            stderr=said,
            start_new_session=True,
        )
    try:
        jupyter = await_answer(f"http://127.0.0.1:{port}", tmp_path / "mine", server, log)
        assert {"00-start-here.ipynb"} <= {entry["name"] for entry in jupyter.ask("/api/contents")["content"]}
        with urllib.request.urlopen(jupyter.url, timeout=30) as page:
            assert page.url.partition("?")[0] == f"{jupyter.url}/lab/workspaces/raft-lab/tree/00-start-here.ipynb"
        opened = jupyter.ask("/lab/api/workspaces/raft-lab")["data"]
        assert opened["layout-restorer:data"]["left"]["collapsed"]
    finally:
        stop(server)


@pytest.mark.parametrize(
    ("version", "is_allowed"),
    [
        ("6.17.1", True),
        ("6.31.0", True),
        ("7.0.1", False),
        ("7.1.0", False),
        ("7.2.0", False),
        ("7.3.0", False),
        ("7.4.0", True),
    ],
)
def test_the_project_refuses_kernels_that_freeze_and_accepts_that_of_colab(version: str, is_allowed: bool) -> None:
    [ipykernel] = [asked for asked in map(Requirement, PROJECT["dependencies"]) if asked.name == "ipykernel"]
    assert (version in ipykernel.specifier) == is_allowed


@pytest.mark.nightly
def test_the_installed_kernel_keeps_answering_while_labs_send_messages() -> None:
    assert run(sys.executable, busy_kernel.__file__) == busy_kernel.ALL_ANSWERED + "\n"


def test_the_command_is_installed() -> None:
    assert PROJECT["scripts"] == {"raft-lab": "raft_lab.cli:main"}


def test_the_tested_versions_cover_the_project_and_have_no_addresses() -> None:
    lines = (ROOT / "binder" / "requirements.txt").read_text(encoding="utf-8").splitlines()
    pins = [Requirement(line) for line in lines if not line.startswith("#")]
    assert [pin for pin in pins if pin.url or not str(pin.specifier).startswith("==")] == []
    for asked in map(Requirement, PROJECT["dependencies"] + PROJECT["optional-dependencies"]["serve"]):
        versions = [str(pin.specifier).removeprefix("==") for pin in pins if pin.name == asked.name]
        assert versions, f"{asked} is missing: run `python -m tested_versions` in the folder tests"
        assert all(version in asked.specifier for version in versions), asked


def test_binder_has_a_python_that_the_project_runs_on() -> None:
    version = (ROOT / "binder" / "runtime.txt").read_text(encoding="utf-8").strip().removeprefix("python-")
    assert f"Programming Language :: Python :: {version}" in PROJECT["classifiers"]


def run(*command: str, cwd: Path = ROOT) -> str:
    """What a command prints; it must succeed."""
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
