"""The notebook, the command and the grader give a program the same test, and students can rehearse the grader's."""

import shutil
import sys
from pathlib import Path

import pytest

import needs
from raft_lab import RaftLabError, Server, fuzz, program
from raft_lab.cli.dispatch import main
from raft_lab.tools.programs import levels
from raft_lab.tools.programs.attempts import Attempt

if sys.platform == "linux":
    from raft_lab.tools.grading.levels import confined, dry_run
    from raft_lab.tools.grading.marks.checking import playable
    from raft_lab.tools.grading.submissions import program_files
from raft_lab.tools.grading.levels.programs import judge

pytestmark = pytest.mark.slow

on_linux = pytest.mark.skipif(sys.platform != "linux", reason="the kernel's rules are those of Linux")
BESIDE = "os.path.join(os.path.dirname(__file__), 'debug.log')"
ANSWER = "print(done, flush=True)"


def rehearse(file, *more):
    return main(["fuzz", "--server", str(file), "--as-graded", "--level", "1", "--seeds", "3", *more])


@pytest.fixture
def tried(monkeypatch):
    """The level, seed and runs of each attempt. No run is made, and level 2 fails."""
    calls = []

    def attempts(_server, chosen, seed, runs, **_):
        for level in chosen:
            calls.append((level.number, seed, runs))
            yield Attempt(level, runs, failure="It is wrong." if level.number == 2 else "")

    monkeypatch.setattr(levels, "attempts", attempts)
    return calls


@pytest.mark.nightly
@on_linux
def test_the_notebook_the_command_and_the_grader_find_the_same_run(python, tmp_path, capsys):
    file = tmp_path / "raft.py"
    code = Path(python[-1]).read_text(encoding="utf-8")
    file.write_text(f"import sys; sys.argv.append('votes-twice')\n{code}", encoding="utf-8")

    report = fuzz(program(file), level=1, seed=5)
    assert main(["fuzz", "--server", str(file), "--level", "1", "--seed", "5"]) == 1
    verdict = judge(program_files.files_to_hand_in(file), "level-1", seed=5)

    assert report.is_wrong
    assert capsys.readouterr().out.startswith(str(report))
    assert verdict.counterexample.sentences() == report.counterexample.sentences()
    assert verdict.story in str(report)
    assert report.findings[0].code == f"fuzz(program({str(file)!r}), level=1, seed=5)"


@pytest.mark.nightly
@on_linux
@pytest.mark.usefixtures("one_scenario")
def test_the_grader_records_the_steps_without_progress(script):
    verdict = judge(program_files.files_to_hand_in(script(ANSWER)), "level-1", seed=0)
    assert verdict.counterexample.actions == ()
    assert verdict.recording != playable(verdict.counterexample)


@pytest.mark.nightly
@pytest.mark.usefixtures("one_scenario")
def test_without_a_level_no_server_crashes_before_level_2_is_passed(script):
    report = fuzz(program(script(ANSWER)))
    assert [attempt.level.number for attempt in report.attempts] == [1]
    assert report.is_wrong
    assert "no leader is elected" in report.counterexample.violation.reason


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({"level": 3}, (3, 0, levels.RUNS)),
        ({"level": 3, "seeds": 100}, (3, 0, 100)),
        ({"level": 1, "seed": 7, "seeds": 2}, (1, 7, 2)),
    ],
)
def test_the_arguments_mean_what_the_options_mean(arguments, expected, script, tried):
    assert not fuzz(program(script(ANSWER)), **arguments).is_wrong
    assert tried == [expected]


def test_a_level_that_cannot_be_judged_is_not_passed(script, tried):
    assert fuzz(program(script(ANSWER)), level=2).is_wrong


def test_an_interrupted_test_gives_no_all_clear(script, monkeypatch):
    def interrupted(*_, **__):
        yield Attempt(levels.LEVELS[0], 50)
        raise KeyboardInterrupt

    monkeypatch.setattr(levels, "attempts", interrupted)
    report = fuzz(program(script(ANSWER)))
    assert report.interrupted
    assert "no verdict" in str(report)


def test_particular_runs_are_still_made_as_asked(python, tried):
    report = fuzz(program(*python), [3], 10, mix="elections", progress=False)
    assert (report.runs, tried) == (1, [])


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        ({"level": 99}, "from 1 to"),
        ({"level": "2"}, "whole number"),
        ({"seed": 1.5}, "whole number"),
        ({"level": 2, "actions": 400}, "a level chooses its own runs"),
        ({"level": 2, "seeds": [1]}, "a level chooses its own runs"),
    ],
)
def test_arguments_that_do_not_fit_a_level_are_refused(arguments, told, script):
    with pytest.raises(ValueError, match=told):
        fuzz(program(script(ANSWER)), **arguments)


def test_a_class_has_no_levels(capsys):
    with pytest.raises(ValueError, match="level is for programs"):
        fuzz(Server, level=2)
    with pytest.raises(ValueError, match=r"seeds=\[5\]"):
        fuzz(Server, seed=5)
    assert main(["fuzz", "--as-graded"]) != 0
    assert "--as-graded is for programs" in capsys.readouterr().err


@pytest.mark.parametrize("name", ["raft.c", "raft.cc", "raft.cpp"])
def test_c_must_be_compiled_first(name, tmp_path):
    (tmp_path / name).touch()
    with pytest.raises(RaftLabError, match=r"compile it first.* -o my-raft"):
        program(tmp_path / name)


@on_linux
@pytest.mark.parametrize("when", ["True", "'election_timeout' in line"], ids=["at the start", "later"])
@pytest.mark.usefixtures("one_scenario")
def test_a_file_beside_the_program_fails_the_rehearsal_as_in_grading(when, script, capsys):
    if "files" in confined.unprotected_programs():
        needs.missing("this kernel does not protect files")
    file = script(f"{when} and open({BESIDE}, 'a'); {ANSWER}")
    file.with_name("debug.log").touch()

    assert rehearse(file) != 0
    verdict = judge(program_files.files_to_hand_in(file), "level-1", 0)

    for told in ("".join(capsys.readouterr()), verdict.summary):
        assert "PermissionError" in told
        assert confined.RESTRICTIONS in told


@on_linux
@pytest.mark.usefixtures("one_scenario")
def test_a_right_program_passes_the_rehearsal_with_workers(go, tmp_path, capsys):
    assert rehearse(shutil.copy(go[0], tmp_path / "my-raft"), "--workers", "2") == 0
    assert "✓ Level 1" in capsys.readouterr().out


@on_linux
def test_a_rehearsal_names_the_restrictions_that_this_system_lacks(monkeypatch):
    monkeypatch.setattr(dry_run, "unprotected_programs", lambda: ["files", "network"])
    assert "cannot fully limit: files, network" in dry_run.about_the_rehearsal()


@on_linux
def test_the_copy_is_read_only_if_the_system_does_not_protect_files(script, monkeypatch):
    monkeypatch.setattr(dry_run, "unprotected_programs", lambda: ["files"])
    with dry_run.rehearsed(str(script(ANSWER))) as server:
        folder = Path(server.runner.command[-1]).parent
        assert folder.stat().st_mode & 0o222 == 0
    assert not folder.exists()


@on_linux
def test_a_rehearsal_takes_one_file_that_can_run(script, tmp_path, capsys):
    (tmp_path / "raft.go").touch()
    refused = {
        f"{script(ANSWER)} --verbose": "one file without arguments",
        tmp_path / "raft.go": "compile it first",
        tmp_path / "none": "was not found",
        tmp_path: "is a folder",
    }
    for place, told in refused.items():
        assert rehearse(place) != 0
        assert told in capsys.readouterr().err


@on_linux
def test_a_rehearsal_copies_what_the_grader_would(tmp_path, monkeypatch):
    monkeypatch.setattr(program_files, "MAX_BYTES_BESIDE", 100)
    for name, size in {"raft.py": 1, "lib/log.py": 2, "large": 99, ".env": 1, ".git/HEAD": 1}.items():
        Path(tmp_path, name).parent.mkdir(exist_ok=True)
        Path(tmp_path, name).write_bytes(bytes(size))
    (tmp_path / "link").symlink_to("raft.py")

    assert {name for name, _ in program_files.files_to_hand_in(tmp_path / "raft.py")} == {"raft.py", "lib/log.py"}

    monkeypatch.setattr(program_files, "MAX_FILES_BESIDE", 2)
    with pytest.raises(RaftLabError, match="a folder of its own"):
        program_files.files_to_hand_in(tmp_path / "raft.py")
