"""Run only the tests that a change touches.

    python3 raft_lab test --changed

The table "What to run after a change" in README.md is the only list of what touches what. This plugin reads it there,
so that the guide and the command cannot disagree.
"""

import functools
import re
import subprocess
from collections.abc import Iterable
from fnmatch import fnmatchcase
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
HEADING = "\n## What to run after a change\n"
ALL_TESTS = "tests"
_WITH_OWN_TESTS = ("relatives", "search", "compare")  # like the tools, although they are in other folders
_REASONS = pytest.StashKey[dict[str, str]]()


def table(root: Path = ROOT) -> list[tuple[list[str], list[str]]]:
    """Return the patterns of files in each row, and the paths of their tests."""
    guide = (root / "tests" / "README.md").read_text(encoding="utf-8")
    section = guide.partition(HEADING)[2].partition("\n## ")[0]
    rows = re.findall(r"(?m)^\|(.*`.*)\|(.*)\|$", section)
    return [(_code_in(files), _code_in(tests)) for files, tests in rows]


def _code_in(cell: str) -> list[str]:
    return " ".join(re.findall("`(.*?)`", cell)).split()


def paths_for(file: str, root: Path = ROOT) -> list[str]:
    """Return the files and folders of tests for a changed file. If nothing is known about it, those are all tests."""
    rows = [tests for patterns, tests in table(root) if any(matches(file, pattern) for pattern in patterns)]
    paths = [*_own_tests(Path(file), root), *(path for tests in rows for path in tests)]
    return [path for path in paths if (root / path).exists()] or [ALL_TESTS]


def matches(file: str, pattern: str) -> bool:
    """Return whether a file is in a folder of the table, or fits a pattern. A star also stands for folders."""
    return fnmatchcase(file, f"{pattern}*" if pattern.endswith("/") else pattern)


def _own_tests(file: Path, root: Path) -> list[str]:
    """Return the tests that need no row in the table."""
    match file.parts:
        case ("raft_lab", "raft" | "check", folder, _, *_) if folder in _WITH_OWN_TESTS:
            return [] if file.suffix == ".md" else [f"tests/{folder}"]
        case ("raft_lab", "tools", folder, _, *_) | ("raft_lab", folder, _, *_) if file.suffix != ".md":
            return [f"tests/{folder}"]
        case ("tests", *_) if file.match("test_*.py"):
            return _importing_tests(file, root)
        case ("tests", folder, _, *_):
            return [f"tests/{folder}", *_importing_tests(file, root)]
    return []


def _importing_tests(file: Path, root: Path) -> list[str]:
    """Return the files of tests that import a module among the tests, directly or through others."""
    found = [file]
    for imported in found:  # the list grows meanwhile
        pattern = _import_of(imported)
        found += [path for path, source in _sources(root).items() if path not in found and pattern.search(source)]
    return [path.as_posix() for path in found if path.match("test_*.py")]


def _import_of(file: Path) -> re.Pattern[str]:
    *folders, name = map(re.escape, file.with_suffix("").parts[1:])
    package, module = r"\.".join(folders), r"\.".join([*folders, name])
    return re.compile(rf"(from {module} import|import {module}\b|from {package} import .*\b{name}\b)")


@functools.cache
def _sources(root: Path) -> dict[Path, str]:
    files = filter(Path.is_file, (root / "tests").rglob("*.py"))  # Emacs leaves links that lead nowhere
    return {path.relative_to(root): path.read_text(encoding="utf-8", errors="replace") for path in files}


def changed_files(since: str, root: Path = ROOT) -> list[str]:
    """Return the files that differ from where this branch left `since`: committed, edited, deleted or new ones."""
    if not _git(root, "ls-files"):
        raise pytest.UsageError(f"--changed cannot compare, because Git tracks no file in {root}.")
    fork = _git(root, "merge-base", "HEAD", since).strip()
    changed = _git(root, "diff", "--name-only", "--no-renames", "--relative", "-z", fork)
    new = _git(root, "ls-files", "--others", "--exclude-standard", "-z")
    return sorted(filter(None, (changed + new).split("\0")))


def main_branch(root: Path = ROOT) -> str:
    """Prefer the published branch, so that commits on one's own main count as changes."""
    return "origin/main" if _git(root, "branch", "--remotes", "--list", "origin/main") else "main"


def _git(root: Path, *arguments: str) -> str:
    try:
        done = subprocess.run(
            ["git", *arguments], cwd=root, capture_output=True, encoding="utf-8", errors="replace", check=False
        )
    except FileNotFoundError:
        raise pytest.UsageError("--changed needs Git. Without it, name the tests, such as tests/kv.") from None
    if done.returncode:
        reason = done.stderr.strip() or "If this clone is shallow, run `git fetch --unshallow`."
        raise pytest.UsageError(f"--changed cannot compare: `git {' '.join(arguments)}` failed. {reason}")
    return done.stdout


def with_reasons(files: Iterable[str], root: Path = ROOT) -> dict[str, str]:
    """Return each path of tests with the first changed file that leads to it. Leave out those inside of others."""
    reasons: dict[str, str] = {}
    for file in files:
        for path in paths_for(file, root):
            reasons.setdefault(path, file)
    outermost = [path for path in reasons if not any(path.startswith(f"{other}/") for other in reasons)]
    return {path: reasons[path] for path in sorted(outermost)}


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("raft_lab")
    group.addoption("--changed", action="store_true", help="run only the tests for the files that differ from main")
    group.addoption("--since", metavar="COMMIT", help="the same, for the files that differ from this commit")


def pytest_configure(config: pytest.Config) -> None:
    since = config.getoption("--since")
    if since == "":
        raise pytest.UsageError("--since needs a commit, such as HEAD~1.")
    if not (since or config.getoption("--changed")):
        return
    if hasattr(config, "workerinput"):  # files may change meanwhile, but all workers must collect the same tests
        reasons = config.workerinput["changed"]
    elif config.args_source is pytest.Config.ArgsSource.ARGS:
        raise pytest.UsageError(
            f"--changed and --since choose the tests. Leave out {config.args[0]}, or narrow with -k."
        )
    else:
        since = since or main_branch()
        reasons = with_reasons(changed_files(since))
    if not reasons:
        pytest.exit(f"No file differs from {since}. To test your last commit, write --since HEAD~1.", returncode=0)
    config.stash[_REASONS] = reasons
    config.args = [str(ROOT / path) for path in reasons]


def pytest_configure_node(node: object) -> None:
    node.workerinput["changed"] = node.config.stash.get(_REASONS, {})


def pytest_report_header(config: pytest.Config) -> list[str]:
    return [f"{path:48} because of {file}" for path, file in config.stash.get(_REASONS, {}).items()]
