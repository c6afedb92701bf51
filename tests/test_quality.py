"""The tools that read the code: they are part of the tests, so that one command tells everything."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest

import needs
from manual.examples import examples_of

pytestmark = pytest.mark.external


ROOT = Path(__file__).parents[1]
LESSONS = sorted(str(path.relative_to(ROOT)) for path in (ROOT / "lessons").glob("*.ipynb"))
SCRIPTS = ("raft_lab/view/static", "raft_lab/course", "raft_lab/tools/serve", "raft_lab/tools/website/static")
TOOLS = {
    "lint": ["ruff", "check", "raft_lab", "tests", "lessons", "binder"],
    "format": ["ruff", "format", "--check", "raft_lab", "tests", "lessons", "binder"],
    "types": ["mypy"],
    # In a shared cache, each platform would replace the other's results.
    "types on Windows": ["mypy", "--platform", "win32", "--cache-dir", ".mypy_cache/win32"],
    "format of the browser's scripts": ["deno", "fmt", "--check"],
    "lint of the browser's scripts": ["deno", "lint"],
    "types of the browser's scripts": ["deno", "check", *SCRIPTS],
    "unit tests of the browser's scripts": ["deno", "test", "--no-check", "--allow-read"],
    "notebooks without outputs, after lesson 07": ["nbstripout", "--verify", "--keep-id", *LESSONS[8:]],
}


@pytest.mark.parametrize(
    "tool", [pytest.param(tool, marks=pytest.mark.nightly) if "Windows" in tool else tool for tool in TOOLS]
)
def test_no_tool_has_a_complaint(tool: str) -> None:
    needs.package(TOOLS[tool][0])
    done = subprocess.run([sys.executable, "-m", *TOOLS[tool]], cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_imports_keep_to_the_layers() -> None:
    needs.package("importlinter")
    lint_imports = "from importlinter.cli import lint_imports_command; lint_imports_command()"  # it has no `__main__`
    command = [sys.executable, "-X", "utf8", "-c", lint_imports, "--no-cache"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, encoding="utf-8", check=False)
    assert done.returncode == 0, done.stdout + done.stderr


USERS_SCRIPT = """\
from raft_lab import Cluster, Timing
from raft_lab.course import TALLY

cluster = Cluster(3, timing=Timing(election_timeout_ms=(300, 600)))
cluster.lab(show="ring").save_html("run.html")
cluster.tables.all_messages.groupby("kind").size()
cluster.timeline().show()
print(cluster.time_ms + 1, TALLY.points)
cluster.lab(shwo="ring")
cluster.tables.mesages
cluster.timeline().shwo()
cluster.operations.operatons
TALLY.chekc

from raft_lab.tools import serve
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.assign import assign
from raft_lab.kube import lease_report
from raft_lab.tools.replay import Replay
from raft_lab.tools.serve.etcd_api.port import PortTaken

serve.etcd(cluster)
serve.etcd(cluster, prot=0)
lease_report("15 10 2").shwo()

from raft_lab import KV, Electors, Server
from raft_lab.kv import DeleteRange, Put, Range, Txn, value

store, electors = KV(3), Electors(3, lease_duration=20)
store.txn(value("a") == "1", Put("a", "2"), Txn([], [Range("a"), DeleteRange("a")]))
print(store.cluster[store.cluster.leader].commit_index, Put("a", "2").value.decode())
electors.crash(electors.leader)
electors.timeline().show()
cluster.submit("set x 1")
cluster["S1"].term
store.get("a").value
electors.kill("pod-a")
Put("a", 2)

class Bank(Server):
    first_data = {"ada": 100}
    example_commands = ["deposit ada 5"]
    def apply(self, data: dict[str, int], op: str) -> tuple[dict[str, int], int]:
        return data, 1
"""
LINES_WITH_ERRORS = (9, 10, 11, 12, 13, 23, 24, 34, 35, 36, 37, 38)

LIKE_A_NOTEBOOK = """\
# mypy: allow-untyped-defs, allow-untyped-calls, no-check-untyped-defs
from IPython.display import display
"""


def write_examples(folder: Path) -> None:
    """Write a script for the README, and for each guide of the manual, with the Python examples that the tests run."""
    for page in (ROOT / "README.md", *(ROOT / "lessons" / "manual").glob("*.md")):
        examples = examples_of(page.read_text(encoding="utf-8"))
        blocks = [example.code for example in examples if example.language == "python" and example.runs]
        name = f"{page.parent.name}_{page.stem}"
        script = folder / (re.sub(r"\W", "_", name) + ".py")
        # An exercise makes its base class at run time, which no annotation can express.
        code = "\n".join(blocks).replace(".base):", ".base):  # type: ignore[name-defined, misc]")
        script.write_text(LIKE_A_NOTEBOOK + code, encoding="utf-8")


def test_the_type_checker_finds_a_users_typing_errors_and_accepts_our_examples(tmp_path: Path) -> None:
    needs.package("mypy")
    (tmp_path / "script.py").write_text(USERS_SCRIPT, encoding="utf-8")
    write_examples(tmp_path)

    command = [sys.executable, "-m", "mypy", *tmp_path.glob("*.py")]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)

    errors = re.findall(r"(\w+\.py:\d+): error", done.stdout)
    assert errors == [f"script.py:{line}" for line in LINES_WITH_ERRORS], done.stdout
