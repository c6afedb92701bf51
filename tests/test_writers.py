"""Every call and command that writes a named file replaces only a file of the same kind."""

import argparse
import ast
import contextlib
import io
import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

import raft_lab
from raft_lab import Cluster, Electors, History, KVServer, Operation, RaftLabError, TraceError, course
from raft_lab.cli import main
from raft_lab.cli.dispatch import build_parser
from raft_lab.course.lessons.relatives.pictures.pair import side_by_side
from raft_lab.tools import serve
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.results import Result

pytestmark = [pytest.mark.slow, pytest.mark.tools]

PACKAGE = Path(raft_lab.__file__).parent
HISTORY = History((Operation("a", "write", "x", 1, called=0, returned=1),))
USERS_FILES = {
    "notebook": b'{"cells": [], "nbformat": 4}',
    "code": b"print('my thesis')\n",
    "table": b"student,points\nAda,10\n",
    "JSON": b'{"format": "mine", "score": 1}',
    "web page": b'<!doctype html><html lang="en"><head><meta charset="utf-8"><title>History</title><p>raft_lab',
    "picture": b'<svg xmlns="http://www.w3.org/2000/svg"><title>raft_lab</title></svg>',
    "binary": b"\x00\xff\xfe",
    "text after many empty lines": b"\n" * 10_000 + b"notes",
    "share line": Cluster(3).share().encode(),
}


def electors():
    return Electors(Cluster(1, server=KVServer))


def serve_kubernetes(file):
    serve.kubernetes(Cluster(1, server=KVServer), kubeconfig=file).start().close()


def command(*words):
    """Return a function that runs the command with a file as its last word, and raises if the command fails."""

    def run(file):
        Cluster(3).save("input.json")
        HISTORY.save("history.json")
        Path("input.log").write_text('{"server": "S1", "term": 1, "role": "leader", "time": 1}\n', "utf-8")
        with contextlib.redirect_stderr(io.StringIO()) as errors:
            exit_code = main([*words, str(file)])
        if errors.getvalue():  # an exit code alone may be a verdict
            assert exit_code != 0
            raise RaftLabError(errors.getvalue())

    return run


FAILING_FUZZ = ("fuzz", "--without", "one vote per term", "--seed", "0", "--seeds", "20", "--save")
WRITERS = {  # the kind of file that each writes, and how to call it
    "Saving.save": ("run", lambda file: Cluster(3).save(file)),
    "PodHistory.save": ("run", lambda file: electors().save(file)),
    "History.save": ("history", HISTORY.save),
    "Result.save": ("result", Result("Ada", "", ()).save),
    "Lab.save_html": ("page", lambda file: Cluster(3).lab().save_html(file)),
    "Lab.save_svg": ("picture", lambda file: Cluster(3).lab().save_svg(file)),
    "ElectorsLab.save_html": ("page", lambda file: electors().lab().save_html(file)),
    "ElectorsLab.save_svg": ("picture", lambda file: electors().lab().save_svg(file)),
    "SideBySide.save_html": ("page", lambda file: side_by_side({"a": Cluster(3), "b": Cluster(3)}).save_html(file)),
    "RuleWithStrip.save_svg": ("picture", lambda file: course.rule("Joint consensus: each list").save_svg(file)),
    "serve kubernetes --kubeconfig": ("kubeconfig", serve_kubernetes),  # tests/serve/test_kubeconfig.py has the command
    "export --output": ("page", command("export", "input.json", "-o")),
    "slides page": ("page", command("slides", "--traps", "old-term")),
    "check-history --picture": ("page", command("check-history", "history.json", "--picture")),
    "replay --output": ("page", command("replay", "input.log", "-o")),
    "fuzz --save": ("run", command(*FAILING_FUZZ)),
}
ONLY_READ = {
    *("check-history file", "export file", "replay files", "site --from", "site --pyodide"),
    *("assign --roster", "assign --tasks", "grade downloads", "grade --roster"),
    *("replay", "known_names", "Program.__init__"),
}
FOLDERS = {  # we choose the names of the files in them
    *("lessons dest", "site folder", "assign out", "grade folder", "correct folder", "grade --gradescope"),
    *("serve etcd --data-dir", "Journal.__init__", "grade", "publish", "build_lite"),
}


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture(scope="module")
def our_files(tmp_path_factory):
    """The content of one file of each kind."""
    folder = tmp_path_factory.mktemp("kinds")
    for kind, write in WRITERS.values():
        if not (folder / kind).exists():
            write(folder / kind)
    return {file.name: file.read_bytes() for file in folder.iterdir()}


def arguments_with_paths(parser, words=()):
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for name, subparser in action.choices.items():
                yield from arguments_with_paths(subparser, (*words, name))
        elif action.type is Path:
            yield " ".join([*words, (action.option_strings or [action.dest])[-1]])


def calls_that_write():
    """Yield the calls that take a file, and whose code or docstring speaks of writing."""
    exported = {
        name for stub in PACKAGE.rglob("__init__.pyi") for name in re.findall(r" as (\w+)", stub.read_text("utf-8"))
    }
    for file in PACKAGE.rglob("*.py"):
        for node in ast.parse(file.read_bytes()).body:
            if isinstance(node, ast.FunctionDef) and node.name in exported and writes(node, "Path"):
                yield node.name
            for method in node.body if isinstance(node, ast.ClassDef) else ():
                annotation = "Path" if node.name in exported else "PathLike"  # the latter is only for users' arguments
                if isinstance(method, ast.FunctionDef) and writes(method, annotation):
                    yield f"{node.name}.{method.name}"


def writes(function, annotation):
    if re.match(r"_[a-z]|load", function.name) or annotation not in ast.unparse(function.args):
        return False
    return re.search(r"save|write|export|dump|to_csv|mkdir|_create_|'[wax]b?'", ast.unparse(function)) is not None


def test_no_writer_is_missing_here():
    found = {*arguments_with_paths(build_parser()), *calls_that_write()}
    assert found - ONLY_READ - FOLDERS == set(WRITERS)


@pytest.mark.parametrize("name", WRITERS)
def test_a_writer_replaces_only_its_own_kind(name, our_files):
    kind, write = WRITERS[name]
    file = Path("result")
    others = [content for other, content in our_files.items() if other != kind]
    for content in [*USERS_FILES.values(), *others]:
        file.write_bytes(content)
        with pytest.raises(RaftLabError, match="already exists"):
            write(file)
        assert file.read_bytes() == content

    file.write_bytes(b"")
    write(file)
    file.write_bytes(file.read_bytes() + b"\n\n\n")
    write(file)  # over its own
    assert file.read_bytes().strip()
    assert not file.read_bytes().endswith(b"\n\n\n")
    file.write_bytes(our_files[kind])
    write(file)  # over that of another writer


def test_a_link_does_not_hide_a_users_file():
    Path("thesis.py").write_bytes(USERS_FILES["code"])
    try:
        Path("run.json").symlink_to("thesis.py")
    except OSError:
        pytest.skip("this user may not make links")
    with pytest.raises(TraceError, match="already exists"):
        Cluster(3).save("run.json")
    assert Path("thesis.py").read_bytes() == USERS_FILES["code"]


def test_a_run_does_not_get_the_name_of_a_web_page():
    with pytest.raises(TraceError, match="save_html"):
        Cluster(3).save("run.html")
    assert not Path("run.html").exists()


def test_fuzz_saves_a_web_page_under_such_a_name():
    command(*FAILING_FUZZ)(Path("run.html"))
    assert Path("run.html").read_bytes().startswith(b"<!doctype html>")


def test_fuzz_refuses_before_it_searches(monkeypatch, capsys):
    monkeypatch.delattr("raft_lab.cli.fuzz._random_runs")
    Path("notes").write_bytes(USERS_FILES["code"])
    assert main(["fuzz", "--save", "notes"]) != 0
    assert "notes already exists" in capsys.readouterr().err


@pytest.mark.parametrize("name", ["key.csv", "handout.csv"])
def test_a_quiz_keeps_a_users_table(name):
    Path("class.csv").write_text("name,email\nAda Byron,ada@example.edu\n", "utf-8")
    Path("quiz").mkdir()
    Path("quiz", name).write_bytes(USERS_FILES["table"])
    assert main(["assign", "quiz", "--quiz", "--roster", "class.csv"]) != 0
    assert Path("quiz", name).read_bytes() == USERS_FILES["table"]


def test_kept_results_replace_no_users_file():
    Path("in/ada").mkdir(parents=True)
    Path("in/ada/01-leader-election.ipynb").write_bytes(USERS_FILES["notebook"])
    Path("ada.json").write_bytes(USERS_FILES["JSON"])
    with pytest.raises(TraceError, match="already exists"):
        grade("in", keep=".", progress=False)
    assert Path("ada.json").read_bytes() == USERS_FILES["JSON"]


def test_results_for_gradescope_keep_a_users_file(capsys):
    assert main(["assign", "hw", "--lessons", "01"]) == 0
    Path("results.json").write_bytes(USERS_FILES["JSON"])
    notebook = next(Path("hw/students").glob("01*.ipynb"))
    assert main(["grade", "hw", str(notebook), "--student", "me", "--gradescope", "."]) != 0
    assert "results.json already exists" in capsys.readouterr().err
    assert Path("results.json").read_bytes() == USERS_FILES["JSON"]


def test_the_null_device_takes_anything():
    Cluster(3).save(os.devnull)
    assert Path(os.devnull).read_bytes() == b""


@pytest.mark.skipif(os.name == "nt", reason="Windows has no /dev/stdout")
def test_the_standard_output_may_be_a_pipe_or_append_to_a_file():
    python = [sys.executable, "-c", "import raft_lab; print('first'); raft_lab.Cluster(3).save('/dev/stdout')"]
    piped = subprocess.run(python, stdout=subprocess.PIPE, check=True).stdout
    assert json.loads(piped.removeprefix(b"first\n"))["format"] == "raft_lab trace"

    Path("log").write_bytes(b"earlier\n")
    with Path("log").open("ab") as log:
        subprocess.run(python, stdout=log, check=True)
    assert Path("log").read_bytes() == b"earlier\n" + piped


@pytest.mark.skipif(os.name == "nt", reason="Windows has no /dev/stdout")
def test_an_exported_page_is_all_that_the_standard_output_gets(capfdbinary):
    Cluster(3).save("run.json")
    page = Path("page.html")
    assert main(["export", "run.json", "-o", str(page)]) == 0
    capfdbinary.readouterr()
    assert main(["export", "run.json", "-o", "/dev/stdout"]) == 0
    assert capfdbinary.readouterr().out == page.read_bytes()


def test_a_path_through_a_missing_folder_replaces_nothing(tmp_path):
    (tmp_path / "notes.txt").write_text("mine", encoding="utf-8")
    with pytest.raises(TraceError, match="already exists"):
        Cluster(1).save(tmp_path / "typo" / ".." / "notes.txt")
    assert (tmp_path / "notes.txt").read_text(encoding="utf-8") == "mine"
