"""`--changed` finds the changed files, and the tests that the table in README.md names for them."""

import subprocess

import pytest

import needs
from changed import ALL_TESTS, ROOT, changed_files, main_branch, matches, paths_for, table, with_reasons

pytestmark = pytest.mark.external


@pytest.mark.parametrize(
    ("file", "chosen", "left_out"),
    [
        ("raft_lab/kv/store/transactions.py", "tests/kv tests/laws tests/test_help.py", "tests/kube"),
        ("raft_lab/kv/clauses/anything.py", "tests/kv tests/clauses", "tests/view"),
        ("raft_lab/tools/lease/report.py", "tests/lease tests/test_quality.py", "tests/replay"),
        ("raft_lab/view/static/lab/lab.js", "tests/view tests/browser/test_lab.py", "tests/test_help.py"),
        ("raft_lab/kv/README.md", "tests/manual/test_manual_links.py", "tests/kv tests/laws"),
        ("lessons/manual/store.md", "tests/manual", "tests/lessons"),
        ("tests/raft/test_log.py", "tests/raft/test_log.py", "tests/raft"),
        ("tests/check/changes.toml", "tests/check tests/course/test_every_judge.py", "tests/course"),
    ],
)
def test_a_file_leads_to_the_tests_that_it_touches(file, chosen, left_out):
    paths = set(paths_for(file))

    assert paths >= set(chosen.split())
    assert paths.isdisjoint([*left_out.split(), ALL_TESTS])


@pytest.mark.parametrize("file", ["pyproject.toml", "tests/conftest.py", "a new file"])
def test_a_file_about_which_nothing_is_known_leads_to_all_tests(file):
    assert with_reasons(["README.md", file]) == {ALL_TESTS: file}


def test_each_path_in_the_table_exists():
    patterns = [pattern for patterns, _ in table() for pattern in patterns if not pattern.startswith(".")]
    paths = [path for _, paths in table() for path in paths]
    folders = ("raft_lab", "tests", "lessons", "binder")
    files = [file.relative_to(ROOT).as_posix() for folder in folders for file in (ROOT / folder).rglob("*")]

    assert [path for path in paths if not (ROOT / path).exists()] == []
    assert [pattern for pattern in patterns if not any(matches(file, pattern) for file in files)] == []


def test_each_folder_of_the_package_leads_to_a_folder_of_tests():
    folders = [
        file.parent for file in (*ROOT.glob("raft_lab/*/__init__.py"), *ROOT.glob("raft_lab/tools/*/__init__.py"))
    ]
    files = [f"{folder.relative_to(ROOT).as_posix()}/new.py" for folder in folders if folder.name != "tools"]

    assert [file for file in files if not any((ROOT / path).is_dir() for path in paths_for(file))] == []


@pytest.fixture
def git(tmp_path):
    """Return a function that runs Git in a new repository, whose branch main has four files."""

    def run(*arguments):
        command = [needs.program("git"), "-c", "user.name=Ada", "-c", "user.email=ada@example.org", *arguments]
        subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)

    run("init", "--initial-branch=main")
    for name in ("edited", "moved", "untouched"):
        (tmp_path / name).write_text(name)
    (tmp_path / ".gitignore").write_text("ignored")
    run("add", ".")
    run("commit", "-m", "Begin")
    return run


def test_committed_edited_moved_and_new_files_count_but_not_later_work_on_main(git, tmp_path):
    git("branch", "mine")
    (tmp_path / "untouched").write_text("someone else's work")
    git("commit", "-am", "Go on")
    git("switch", "mine")
    git("mv", "moved", "here")
    git("commit", "-m", "Move")
    for name in ("edited", "ignored", "neue Übung"):
        (tmp_path / name).write_text("my work")

    assert changed_files(main_branch(tmp_path), tmp_path) == ["edited", "here", "moved", "neue Übung"]


def test_commits_on_main_count_until_they_are_published(git, tmp_path):
    git("update-ref", "refs/remotes/origin/main", "HEAD")
    (tmp_path / "edited").write_text("my work")
    git("commit", "-am", "Edit")

    assert changed_files(main_branch(tmp_path), tmp_path) == ["edited"]


def test_an_unknown_commit_is_named(git, tmp_path):
    with pytest.raises(pytest.UsageError, match="mian"):
        changed_files("mian", tmp_path)
