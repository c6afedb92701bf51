"""Find students' programs, judge them, and keep them from everything else."""

import io
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import zipfile
from dataclasses import replace
from pathlib import Path

import pytest

import needs
from grading.term_files import DEADLINE, lines_of, succeed, write_assignment
from raft_lab.cli.dispatch import main
from raft_lab.tools.grading import workers as grading_workers
from raft_lab.tools.grading.assignment.commands import updating
from raft_lab.tools.grading.levels import confined, programs as graded
from raft_lab.tools.grading.levels.programs import LevelVerdict
from raft_lab.tools.grading.marks import marking
from raft_lab.tools.grading.submissions.submission import submissions
from raft_lab.tools.programs import levels, starting as programs
from raft_lab.tools.programs.processes import process
from raft_lab.tools.programs.scenarios.catalog import scenarios_of

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="the kernel's rules are those of Linux"),
]
ROOT = Path(__file__).parents[2]
RIGHT = (ROOT / "tests/programs/raft.py").read_text(encoding="utf-8")
SKELETON = (ROOT / "lessons/skeletons/raft.py").read_text(encoding="utf-8")


@pytest.fixture(autouse=True)
def few_runs(monkeypatch, tmp_path):
    monkeypatch.setattr(levels, "RUNS", 1)
    monkeypatch.setattr(levels, "scenarios_of", lambda level: scenarios_of(level)[:1])
    monkeypatch.chdir(tmp_path)


def hand_in(files: dict[str, str | bytes]) -> None:
    for name, content in files.items():
        path = Path("in", name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)


def zipped(files: dict[str, str]) -> bytes:
    with zipfile.ZipFile(data := io.BytesIO(), "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return data.getvalue()


def grade(*options: str, **settings: object) -> int:
    write_assignment(program=["raft.py", "my-raft"], levels=[1], **settings)
    return main(["grade", "hw1", "in", "--workers", "1", *options])


def points() -> dict[str, str]:
    return {row["student"]: row["points"] for row in lines_of(Path("hw1/grades.csv"))}


def test_a_class_gets_points_and_reasons(monkeypatch):
    hand_in({
        "ada_1_11_raft-1.py": "import helper; helper.Raft",
        "ada_1_12_helper-1.py": RIGHT.replace('__name__ == "__main__"', "True"),
        "bob_2_13_work.zip": zipped({"src/my-raft": "#!/no/such/interpreter\n"}),
        "cy_3_14_raft.py": SKELETON,
        "dee_4_15_raft.go": "package main",
        "eve_LATE_5_16_raft.py": RIGHT,
        "fay_6_17_raft.py": "def (",
        "gus_7_18_my-raft": b"\xcf\xfa\xed\xfe built for macOS",
    })  # fmt: skip
    assert grade("--gradescope", "scope", "--import-anyway", "untested", "file", deadline=DEADLINE) == 0
    succeed("correct", "hw1", "fay_6", "level-1", 2, "a typo")
    assert {student: own for student, own in points().items() if own != "0"} == {"ada_1": "5", "fay_6": "2"}
    reasons = {
        "bob_2": "could not start",
        "cy_3": "leader",
        "dee_4": "the submission has no raft.py or my-raft, only raft.go",
        "eve_5": "too late",
        "fay_6": 'File "raft.py", line 1',
        "gus_7": "built for the grader's system",
    }
    for student, reason in reasons.items():
        (test,) = json.loads(Path("scope", student, "results.json").read_text("utf-8"))["tests"]
        assert test["name"] == "Level 1, elections (level-1)"
        assert reason in test["output"]
    assert "Play this run" in Path("hw1/reports/cy_3.html").read_text("utf-8")

    judged = []
    monkeypatch.setattr(marking, "judge", lambda files, *more: judged.append(files[0][0]) or graded.judge(files, *more))
    hand_in({"ada_1_12_helper-1.py": ""})
    shutil.rmtree("hw1/downloads")  # or Ada's first program would still count
    succeed("grade", "hw1", "in")
    assert (judged, points()["ada_1"]) == (["raft-1.py"], "0")


@pytest.mark.parametrize(
    "path",
    [
        "ada/raft.py",
        "ada/hw/src/Raft (1).py",
        "ada_raft.py",
        "ada_12_34_raft-2.py",
        "Ada Byron_12_assignsubmission_file_/raft.py",
        "HW 1_ada_attempt_2026-10-05-09-30-00_raft.py",
        "12-5 - Ada - Oct 5, 2026 930 AM - raft.py",
        "ada/ada_raft.py",
    ],
)
def test_the_first_name_that_is_there_is_found(path, monkeypatch):
    hand_in({path: "1", path.replace("raft", "my-raft").replace(".py", ""): "2", "Kraft/my-raft": "3"})
    found = []
    monkeypatch.setattr(updating, "mark_all", lambda everyone, *_, **__: found.extend(everyone) or sys.exit())
    with pytest.raises(SystemExit):
        grade()
    assert {one.student[:3].lower(): [n.files[0][1] for n in one.notebooks] for one in found} == {
        "ada": [b"1"],
        "kra": [b"3"],
    }


@pytest.mark.parametrize(("more", "said"), [(0, (marking.IN_FILES, "")), (1, ("", marking.TOO_MANY))])
def test_the_report_speaks_of_too_many_programs_only_if_one_was_not_graded(more, said, monkeypatch):
    monkeypatch.setattr(marking, "judge", lambda *_: LevelVerdict(False, "It is wrong."))
    hand_in({f"ada/raft-{number}.py": "" for number in range(marking.MAX_ANSWERS + more)})
    (ada,) = submissions("in", programs=["raft.py"])
    mark = marking.grade_answer(ada, "level-1")
    assert (mark.note, mark.shown) == said


def test_a_second_upload_counts_even_with_the_same_name_and_time(monkeypatch):
    verdicts = {b"wrong": LevelVerdict(False, "It is wrong."), b"right": LevelVerdict(True, "It is right.", points=5)}
    monkeypatch.setattr(marking, "judge", lambda files, *_: verdicts[files[0][1]])
    hand_in({"ada/raft.py": "wrong"})
    (ada,) = submissions("in", programs=["raft.py"])
    (first,) = ada.notebooks
    second = replace(first, files=(("raft.py", b"right"),))

    assert marking.grade_answer(replace(ada, notebooks=(first, second)), "level-1").points == 5


def test_late_files_do_not_join_a_program_that_came_in_time():
    hand_in({"ada_1_2_raft.py": "", "ada_LATE_1_3_helper.py": ""})
    (ada,) = submissions("in", programs=["raft.py"])
    assert {name for one in ada.notebooks for name, _ in one.files} == {"raft.py"}


@pytest.mark.parametrize("python", ["/no/such/python", "/bin/false"])
def test_a_fault_of_the_machine_stops_the_command(python, monkeypatch, capsys):
    monkeypatch.setitem(programs._INTERPRETERS, ".py", (python,))
    hand_in({"ada/raft.py": RIGHT})
    assert grade() == 1
    assert "this machine cannot run raft.py" in capsys.readouterr().err
    assert not Path("hw1/grades.csv").exists()


@pytest.mark.nightly
def test_a_program_that_hangs_is_tried_twice(monkeypatch):
    monkeypatch.setattr(process, "PATIENCE_S", 0.2)
    starts, start = [], confined._start
    monkeypatch.setattr(confined, "_start", lambda *given, **more: starts.append(given[1]) or start(*given, **more))
    verdict = graded.judge([("raft.py", b"import time; time.sleep(60)")], "level-1", 0)
    assert process.HANGS in verdict.summary
    assert sum("-c" not in words for words in starts) == 2


def test_a_program_may_open_its_error_stream_by_name():
    code = 'print("hello", file=open("/dev/stderr", "w"), flush=True)'
    verdict = graded.judge([("raft.py", code.encode())], "level-1", 0)
    assert verdict.summary.count("hello") == 1
    assert "PermissionError" not in verdict.summary


@pytest.mark.nightly
def test_ctrl_c_leaves_no_temporary_folder_of_a_worker():
    def interrupt_a_worker():
        with grading_workers._local_workers(1, list) as workers:
            raise KeyboardInterrupt(workers.pool.submit(tempfile.mkdtemp).result())

    with pytest.raises(KeyboardInterrupt) as interrupt:
        interrupt_a_worker()
    assert not Path(str(interrupt.value)).exists()


def test_missing_protection_is_named(monkeypatch, capsys):
    monkeypatch.setattr(grading_workers, "unprotected_programs", lambda: ["files"])
    hand_in({"ada/notes.txt": ""})
    assert grade("--without-sandbox") == 0
    assert "without limits on: files" in capsys.readouterr().out


TRIES = """
import asyncio, mmap, os, resource, shutil, socket, sys, threading
secret, port, other = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
for code in sys.stdin:
    try:
        exec(code)
        print(code, end="")
    except (OSError, MemoryError, KeyError, ValueError):
        pass
"""
ALLOWED = """\
open("disk", "w").write("x"); shutil.copy2("disk", "copy"); os.mkdir("d"); os.rename("copy", "d/copy")
open(os.path.abspath("disk")).read(); open(sys.argv[0]).read()
thread = threading.Thread(); thread.start(); thread.join(); asyncio.run(asyncio.sleep(0))
"""
REFUSED = """\
open(secret).read()
open(secret, "a")
os.truncate(secret, 0)
os.link(secret, "link")
os.listdir(os.path.dirname(secret))
os.chmod(secret, 0o600); os.setxattr(secret, "user.x", b"")
open(sys.argv[0], "a")
open("../beside", "w")
open(f"/proc/{other}/environ").read()
os.environ["INSTRUCTORS_SECRET"]
socket.create_connection(("127.0.0.1", port))
socket.socketpair(type=socket.SOCK_DGRAM)
os.kill(other, 9)
resource.prlimit(other, resource.RLIMIT_NOFILE, (1, 1))
os.fork() or os._exit(0)
os.posix_spawn("/bin/true", ["true"], {})
os.setsid()
os.setpgid(0, 0)
bytearray(2 << 30)
mmap.mmap(-1, 2 << 30)
open("large", "w").truncate(1 << 30)
resource.setrlimit(resource.RLIMIT_CPU, (-1, -1))
"""


def test_the_kernel_allows_only_what_a_raft_needs(tmp_path, monkeypatch):
    if missing := confined.unprotected_programs():
        needs.missing(f"this kernel does not protect: {missing}")
    monkeypatch.setenv("INSTRUCTORS_SECRET", "1")
    hand_in({"copy/raft.py": TRIES, "runs/one/disk/old": "", "bob/raft.py": "secret"})
    secret, user = tmp_path / "in/bob/raft.py", confined.NOBODY if os.geteuid() == 0 else None
    secret.chmod(0o666)
    os.chown(secret, user or -1, -1)  # so that only the confinement protects it
    start, words = confined._starter(tmp_path / "in/copy/raft.py")
    with socket.create_server(("127.0.0.1", 0)) as server, subprocess.Popen(["sleep", "20"], user=user) as other:
        words += [str(secret), str(server.getsockname()[1]), str(other.pid)]
        tries = start(words, tmp_path / "in/runs/one/disk", stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        worked = tries.communicate(ALLOWED + REFUSED, timeout=20)[0]
        other.kill()
    assert (worked, tries.returncode) == (ALLOWED, 0)
    assert (secret.read_text("utf-8"), secret.stat().st_mode & 0o777) == ("secret", 0o666)


@pytest.mark.parametrize(
    "options", [["--levels", "99"], ["--levels", "one"], ["--lessons", "01"], ["--program", "src/raft.py"]]
)
def test_options_that_do_not_fit_are_refused(options, capsys):
    assert main(["assign", "hw1", "--program", "raft.py", *options]) == 1
    assert "--levels" in capsys.readouterr().err
