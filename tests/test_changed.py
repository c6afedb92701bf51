"""`--changed` finds the changed files, and the tests that the table in README.md names for them."""

import shutil
import subprocess
import sys

import pytest

import needs
from changed import ALL_TESTS, ROOT, changed_files, main_branch, matches, paths_for, table, with_reasons
from systems import needs_symbolic_links

pytestmark = pytest.mark.external


@pytest.mark.parametrize(
    ("file", "chosen", "left_out"),
    [
        ("raft_lab/kv/store/transactions.py", "tests/kv tests/laws tests/test_help.py", "tests/kube"),
        ("raft_lab/sim/switches/anything.py", "tests/sim tests/course/clauses", "tests/kv"),
        ("raft_lab/tools/lease/report.py", "tests/lease tests/test_quality.py", "tests/replay"),
        ("raft_lab/view/static/lab/lab.js", "tests/view tests/browser/test_lab.py", "tests/test_help.py"),
        ("raft_lab/kv/README.md", "tests/manual/test_manual_links.py", "tests/kv tests/laws"),
        ("raft_lab/sim/switches/lesson_01.py", "tests/lessons/test_stored_pictures.py", "tests/lessons"),
        ("binder/add_notes.py", "tests/test_quality.py", "tests/manual"),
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


def test_in_a_folder_of_another_repository_paths_still_begin_in_the_checkout(git, tmp_path):
    checkout = tmp_path / "course"
    checkout.mkdir()
    (checkout / "README.md").write_text("ours")
    with pytest.raises(pytest.UsageError, match="tracks no file"):
        changed_files("main", checkout)

    git("add", ".")

    assert changed_files("main", checkout) == ["README.md"]


@pytest.fixture
def run(git, tmp_path):
    """Return a function that runs pytest in the folder `tests/good`. A new test in `tests/bad` fails."""
    tests = tmp_path / "tests"
    for folder in ("good", "bad"):
        (tests / folder).mkdir(parents=True)
    shutil.copy(ROOT / "tests" / "changed.py", tests)
    (tests / "conftest.py").write_text('pytest_plugins = ["changed"]')
    (tests / "README.md").write_text("# No table")
    (tests / "good" / "test_good.py").write_text("def test_good(): ...")
    (tmp_path / ".gitignore").write_text("__pycache__")
    git("add", ".")
    git("commit", "-m", "Add tests")
    (tests / "bad" / "test_bad.py").write_text("def test_bad(): assert False")
    command = [sys.executable, "-m", "pytest", f"--confcutdir={tests}", "--changed"]
    return lambda *arguments: subprocess.run([*command, *arguments], cwd=tests / "good", capture_output=True, text=True)


@pytest.mark.parametrize("workers", ["-n0", "-n2"])
def test_the_chosen_tests_run_from_any_folder_and_no_others(run, workers):
    done = run(workers)

    assert "because of tests/bad/test_bad.py" in done.stdout
    assert "= 1 failed in " in done.stdout


def test_a_named_file_is_refused_and_not_skipped_in_silence(run):
    done = run("test_good.py")

    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert "Leave out test_good.py" in done.stderr


def test_an_empty_commit_is_refused(run):
    assert "--since needs a commit" in run("--since", "").stderr


@needs_symbolic_links
def test_files_that_an_editor_has_left_behind_do_not_disturb(run, tmp_path):
    (tmp_path / "tests" / "bad" / "notes.py").write_bytes("# Übung".encode("cp1252"))
    (tmp_path / "tests" / "bad" / ".#test_bad.py").symlink_to("ada@laptop.123")

    assert "= 1 failed in " in run("-n0").stdout
