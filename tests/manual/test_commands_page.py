"""The examples of commands.md need files or ports, so other tests run such commands. Check that they really do."""

from pathlib import Path

import pytest

from manual.commands import commands_in, lines_of
from manual.examples import Example, examples_of
from manual.reference.pages import stored_pages
from manual.running import ROOT
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.cli import main

EXAMPLES = [example for example in examples_of(stored_pages()["commands.md"]) if example.is_code]


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda example: example.code.split()[1])
def test_the_named_tests_use_the_command_and_each_of_its_options(example: Example) -> None:
    source = "".join((ROOT / name).read_text(encoding="utf-8") for name in example.named_tests)
    commands = [command.words for line in lines_of(example) for command in commands_in(line)]
    options = {word.partition("=")[0] for words in commands for word in words if word.startswith("--")}

    assert f'"{commands[0][0]}"' in source
    assert sorted(option for option in options if option not in source) == []


@pytest.mark.slow
def test_lease_is_told_that_a_leader_releases_its_lease(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["lease", "137/107/26", "--release-on-cancel"]) == 4
    assert "Given: ReleaseOnCancel is on." in capsys.readouterr().out


@pytest.mark.slow
def test_lease_is_told_the_timeout_of_a_request(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["lease", "137/107/26", "--release-on-cancel", "--request-timeout", "13s"]) == 1
    given = [line for line in capsys.readouterr().out.splitlines() if "Given:" in line]
    assert any("13 s" in line for line in given)


def test_site_builds_the_chosen_lessons(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    """The build itself takes minutes; `tests/website/test_notebook.py` makes one."""
    calls = []

    def publish(source: Path, folder: Path, lessons: list[str], *_: object) -> list[str]:
        calls.append((source, folder, list(lessons)))
        return lessons

    monkeypatch.setattr("raft_lab.tools.website.publishing.publish", publish)

    assert main(["site", "public", "--lessons", "01,02"]) == 0
    assert calls == [(original_lessons(), Path("public"), ["01", "02"])]
    assert "public has a site with 2 lessons." in capsys.readouterr().out
