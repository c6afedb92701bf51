"""The command `raft-lab`: what it says, what it copies, and how it opens JupyterLab."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest

import raft_lab
from course.student import copy_lessons
from dead_links import dead_links
from lessons.using import solve
from raft_lab import Cluster
from raft_lab.base import lessons_folder
from raft_lab.cli import dispatch as cli, jupyterlab, lessons

ROOT = Path(__file__).parents[2]
FIRST_LESSON = "--LabApp.default_url=/lab/workspaces/raft-lab/tree/00-start-here.ipynb"
QUIET = ("--ServerApp.log_level=WARN", "--LabApp.log_level=ERROR")


@pytest.fixture
def workspaces(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Where JupyterLab keeps how its windows are arranged."""
    folder = tmp_path_factory.mktemp("jupyter") / "workspaces"
    monkeypatch.setenv("JUPYTERLAB_WORKSPACES_DIR", str(folder))
    return folder


@pytest.fixture
def opened(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, workspaces: Path) -> list[list[str]]:
    """The JupyterLabs that would have been opened, in an empty current directory, by an ordinary user."""
    commands: list[list[str]] = []
    monkeypatch.setattr(jupyterlab, "_hand_over", lambda command, _: commands.append(command) or 0)
    monkeypatch.setattr(os, "geteuid", lambda: 1000, raising=False)
    monkeypatch.chdir(tmp_path)
    return commands


@pytest.fixture
def installed(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """raft_lab as a wheel installs it: the lessons are inside of the package."""
    package = tmp_path / "site-packages" / "raft_lab"
    (package / "_lessons" / "images").mkdir(parents=True)
    (package / "_lessons" / "00-start.ipynb").write_text("start", encoding="utf-8")
    (package / "_lessons" / "images" / "lab.png").write_bytes(b"lab")
    monkeypatch.setattr(lessons_folder, "PACKAGE", package)
    return package


@pytest.fixture
def checkout(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """A checkout with three lessons, from which raft_lab runs."""
    folder = copy_lessons(tmp_path / "checkout" / "lessons", "00", "01", "02").parent
    (folder / "raft_lab").mkdir()
    (folder / "pyproject.toml").touch()
    monkeypatch.setattr(lessons_folder, "PACKAGE", folder / "raft_lab")
    return folder


@pytest.mark.slow
def test_a_checkout_opens_its_copy_from_anywhere(opened, checkout):
    assert cli.main(["lessons"]) == 0
    assert opened == [[sys.executable, "-m", "jupyterlab", str(checkout / "my-lessons"), FIRST_LESSON, *QUIET]]


def test_after_pip_install_the_originals_are_not_taken_for_the_copy(opened, checkout, installed, monkeypatch):
    monkeypatch.chdir(checkout)
    assert cli.main(["lessons"]) == 0
    assert opened[0][3] == str(checkout / "my-lessons")


def test_an_author_opens_the_originals_and_nothing_is_written(opened, checkout):
    before = set(checkout.rglob("*"))
    assert cli.main(["lessons", str(checkout / "lessons")]) == 0
    assert opened[0][3] == str(checkout / "lessons")
    assert set(checkout.rglob("*")) == before


@pytest.mark.slow
def test_work_in_the_originals_comes_along_and_opens(opened, checkout):
    solve(checkout / "lessons" / "01-leader-election.ipynb", "tally", run=False)
    assert cli.main(["lessons"]) == 0
    assert opened[0][4].endswith("/01-leader-election.ipynb")


@pytest.mark.slow
@pytest.mark.parametrize("called", ["1", "01", "01-leader-election", "my-lessons/01-Leader-Election.ipynb"])
def test_one_command_opens_a_fresh_lesson(opened, checkout, called):
    cli.main(["lessons"])
    solve(checkout / "my-lessons" / "01-leader-election.ipynb", "tally", run=False)

    assert cli.main(["lessons", "--fresh", called]) == 0

    assert opened[1][4].endswith("/01-leader-election.ipynb")
    assert (checkout / "my-lessons" / "01-leader-election (old).ipynb").exists()


@pytest.mark.parametrize("slip", ["01", "--fresh 01 02", "."])
def test_a_slip_makes_no_second_copy(opened, checkout, monkeypatch, slip):
    monkeypatch.chdir(checkout)
    before = set(checkout.iterdir())
    assert cli.main(["lessons", *slip.split()]) == 1
    assert set(checkout.iterdir()) == before


def test_looking_at_a_handout_adds_nothing_to_it(opened, tmp_path):
    students = copy_lessons(tmp_path / "hw1" / "students", "02")
    (tmp_path / "hw1" / "assignment.toml").touch()
    assert cli.main(["lessons", "hw1/students"]) == 0
    [notebook] = students.iterdir()
    assert opened[0][4].endswith(notebook.name)


def test_an_unknown_lesson_is_refused_before_anything_is_written(opened, checkout, capsys):
    assert cli.main(["lessons", "--fresh", "01,99"]) == 1
    assert "no lesson '99'" in capsys.readouterr().err
    assert not (checkout / "my-lessons").exists()


def test_the_file_browser_is_closed_until_the_user_opens_it(
    opened: list[list[str]], installed: Path, workspaces: Path
) -> None:
    assert cli.main(["lessons"]) == 0
    [workspace] = workspaces.iterdir()
    assert json.loads(workspace.read_text())["data"]["layout-restorer:data"]["left"] == {"collapsed": True}

    kept = workspace.read_text().replace("true", "false")  # as JupyterLab saves it then
    workspace.write_text(kept)
    assert cli.main(["lessons"]) == 0
    assert workspace.read_text() == kept


@pytest.mark.slow
def test_the_copied_lessons_have_no_pages_for_instructors(opened: list[list[str]], tmp_path: Path) -> None:
    assert cli.main(["lessons", str(tmp_path / "mine")]) == 0
    copies = {path.name: path.read_text(encoding="utf-8") for path in (tmp_path / "mine").glob("[!.]*.*")}
    assert "glossary.md" in copies
    assert not {"for-instructors.md", "your-own-tasks.md"} & set(copies)
    assert [name for name, text in copies.items() if "for-instructors.md" in text] == []


@pytest.mark.slow
def test_a_folder_of_an_earlier_version_gets_the_manual_without_dead_links(opened: list[list[str]]) -> None:
    mine = Path("mine")
    mine.mkdir()
    (mine / "your-own-raft.md").write_text("my notes", encoding="utf-8")

    assert cli.main(["lessons", "mine"]) == 0

    assert (mine / "your-own-raft.md").read_text(encoding="utf-8") == "my notes"
    missing = {
        path.name for path in (ROOT / "lessons/manual").glob("*.md") if not (mine / "manual" / path.name).exists()
    }
    assert missing == {"lecture-notes.md", "your-own-tasks.md"}
    assert dead_links(mine) == []


def test_an_installed_package_copies_the_lessons_here_and_opens_them(opened: list[list[str]], installed: Path) -> None:
    assert cli.main(["lessons"]) == 0
    assert opened == [[sys.executable, "-m", "jupyterlab", "lessons", FIRST_LESSON, *QUIET]]
    assert Path("lessons/00-start.ipynb").read_text(encoding="utf-8") == "start"
    assert Path("lessons/images/lab.png").read_bytes() == b"lab"


def test_what_a_learner_wrote_is_kept(opened: list[list[str]], installed: Path) -> None:
    Path("mine").mkdir()
    Path("mine/00-start.ipynb").write_text("my own work", encoding="utf-8")

    assert cli.main(["lessons", "mine"]) == 0

    assert Path("mine/00-start.ipynb").read_text(encoding="utf-8") == "my own work"
    assert Path("mine/images/lab.png").is_file()


def test_a_file_in_the_place_of_a_folder_is_named_before_anything_is_copied(
    opened: list[list[str]], installed: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("mine").mkdir()
    Path("mine/images").touch()

    assert cli.main(["lessons", "mine"]) == 1

    assert "images is a file; name another place" in capsys.readouterr().err
    assert [path.name for path in Path("mine").iterdir()] == ["images"]


def test_a_tilde_that_the_shell_has_left_means_the_home_folder(
    opened: list[list[str]], installed: Path, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    for variable in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(variable, str(tmp_path / "home"))

    assert cli.main(["lessons", "~/mine"]) == 0

    assert (tmp_path / "home" / "mine" / "00-start.ipynb").is_file()
    assert not Path("~").exists()


def test_options_and_everything_after_two_dashes_reach_jupyterlab(opened: list[list[str]], installed: Path) -> None:
    assert cli.main(["lessons", "--no-browser", "--port", "9999", "--", "--ip=0.0.0.0", "--debug"]) == 0
    assert opened[0][5:] == ["--no-browser", "--port=9999", "--ip=0.0.0.0", "--debug"]


def test_terminals_in_jupyterlab_find_the_command_and_all_that_was_on_the_path(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "before")
    assert jupyterlab.jupyterlab_environment()["PATH"] == os.pathsep.join([sysconfig.get_path("scripts"), "before"])


def test_root_is_allowed_and_told_so(
    opened: list[list[str]], installed: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0, raising=False)
    assert cli.main(["lessons"]) == 0
    assert opened[0][5:] == ["--allow-root", *QUIET]
    assert "--allow-root" in capsys.readouterr().out


def test_a_destination_that_is_a_file_is_refused_in_one_line(
    opened: list[list[str]], installed: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("lessons").touch()
    assert cli.main(["lessons"]) == 1
    assert capsys.readouterr().err == "raft-lab: lessons is a file; choose a folder for the lessons\n"
    assert opened == []


def test_without_jupyterlab_it_says_how_to_get_it_and_copies_nothing(
    opened: list[list[str]], installed: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(lessons, "find_spec", lambda name: None)
    assert cli.main(["lessons"]) == 1
    told = capsys.readouterr().err
    assert told.startswith("raft-lab: JupyterLab is not installed")
    assert told.endswith(" -m pip install jupyterlab\n")
    assert not Path("lessons").exists()


def test_the_version(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="0"):
        cli.main(["--version"])
    assert capsys.readouterr().out == f"raft-lab {raft_lab.__version__}\n"


# --- check-history -----------------------------------------------------------------------------------------------

JEPSEN = """\
{:type :invoke, :f :write, :value 1, :process 0}
{:type :ok, :f :write, :value 1, :process 0}
{:type :invoke, :f :read, :value nil, :process 1}
{:type :ok, :f :read, :value SEEN, :process 1}
"""


@pytest.mark.parametrize(
    ("seen", "code", "said"), [("1", 0, "Linearizable:"), ("2", 1, "it could only have returned 1")]
)
def test_a_history_of_jepsen_is_judged(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], seen: str, code: int, said: str
) -> None:
    (tmp_path / "history.edn").write_text(JEPSEN.replace("SEEN", seen), encoding="utf-8")
    picture = tmp_path / "history.html"
    assert cli.main(["check-history", str(tmp_path / "history.edn"), "--picture", str(picture)]) == code
    assert said in capsys.readouterr().out
    assert "<svg" in picture.read_text(encoding="utf-8")


def test_a_history_that_cannot_be_judged_is_said_in_one_line(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "history.edn").write_text("{:type :invoke}", encoding="utf-8")
    assert cli.main(["check-history", str(tmp_path / "history.edn")]) == 2
    assert "history.edn cannot be read: line 1: the field :f is missing" in capsys.readouterr().err
    assert cli.main(["check-history", str(tmp_path / "nothing"), "--budget", "0"]) == 2
    assert "--budget must be at least 1 step" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize(("initial", "code"), [([], 2), (["--initial", "0"], 0), (["--initial", "nil"], 1)])
def test_what_a_register_holds_at_first_can_decide(tmp_path: Path, initial: list[str], code: int) -> None:
    (tmp_path / "история.edn").write_text("\n".join(JEPSEN.splitlines()[2:]).replace("SEEN", "0"), encoding="utf-8")
    program = "from raft_lab import cli; raise SystemExit(cli.main())"
    command = [sys.executable, "-c", program, "check-history", str(tmp_path / "история.edn"), *initial]
    assert subprocess.run(command, env=os.environ | {"PYTHONIOENCODING": "ascii"}, check=False).returncode == code


@pytest.mark.slow
def test_a_saved_run_becomes_a_page_beside_it(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    cluster = Cluster(3, seed=1)
    cluster.step(5)
    cluster.save(tmp_path / "run.json")
    assert cli.main(["export", str(tmp_path / "run.json"), "--title", "Five steps"]) == 0
    assert capsys.readouterr().out == f"The web page is {tmp_path / 'run.html'}.\n"
    assert "<title>Five steps</title>" in (tmp_path / "run.html").read_text(encoding="utf-8")


def test_no_result_replaces_the_file_that_it_was_made_from(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    Cluster(3).save(tmp_path / "run.json")
    run = (tmp_path / "run.json").rename(tmp_path / "run.html")
    saved = run.read_bytes()
    assert cli.main(["export", str(run)]) == 1
    assert cli.main(["check-history", str(run), "--picture", str(run)]) == 2
    assert cli.main(["fuzz", "--server", f"{run}:Mine", "--save", str(run)]) == 1
    assert run.read_bytes() == saved
    assert capsys.readouterr().err.count("It was left as it is") == 3


def test_a_damaged_run_is_no_page(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "run.json").write_text("{", encoding="utf-8")
    assert cli.main(["export", str(tmp_path / "run.json")]) == 1
    assert "is not valid JSON" in capsys.readouterr().err
    assert [path.name for path in tmp_path.iterdir()] == ["run.json"]


@pytest.mark.slow
def test_the_help_imports_none_of_the_heavy_folders() -> None:
    program = "import sys; from raft_lab.cli.dispatch import build_parser; build_parser(); print(*sys.modules)"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True)
    folders = {module.split(".")[1] for module in done.stdout.split() if module.startswith("raft_lab.")}
    assert "cli" in folders
    assert folders.isdisjoint({"kv", "kube", "view", "course", "tools"})


def test_the_help_ends_with_the_place_of_the_manual():
    place = cli.build_parser().format_help().splitlines()[-1].strip()
    assert Path(place).read_text(encoding="utf-8").startswith("# The manual")
