"""`raft-lab assign --paper` makes a sheet to print for each student, and one key."""

import re
from collections.abc import Iterator
from html import unescape
from pathlib import Path

import pytest

from grading.quizzes import SECRET
from raft_lab.cli import main
from raft_lab.course.problems.dice import Dice
from raft_lab.course.safety.changes import MEANING_OF_SAFE, raft_changes
from raft_lab.course.shifts.ballot import labels_of
from raft_lab.course.shifts.dealing import known_decisions, random_decision
from raft_lab.course.shifts.roles import ROLES, role_named
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.quiz import paper
from raft_lab.tools.grading.quiz.owners import Owners
from raft_lab.tools.grading.quiz.secret import FILE_NAME, read_secret

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module", autouse=True)
def _from_known_runs() -> Iterator[None]:
    """A quiz searches new runs for its decisions, which can take a second for each."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(paper, "random_decision", lambda *arguments: next(known_decisions(*arguments)))
        yield
    paper._question.cache_clear()


@pytest.fixture
def quiz(tmp_path: Path) -> Path:
    (tmp_path / FILE_NAME).write_text(SECRET, encoding="utf-8")
    return tmp_path


def class_of(quiz: Path, *names: str) -> ClassList:
    (quiz / "class.csv").write_text("\n".join(["Name", *names]), encoding="utf-8")
    return ClassList(quiz / "class.csv")


def test_only_the_key_has_the_answers(quiz: Path) -> None:
    students, secret = class_of(quiz, "Ada <i>"), read_secret(quiz)
    sheet, key = (file.read_text(encoding="utf-8") for file in paper.write_papers(students, quiz, 7))
    assert "<i>" not in sheet + key
    own = paper.paper_for(secret, Owners(students, secret).tag_of("Ada <i>"), 7)
    assert [question.title for question in own.questions] == [role_named(name).title for name in ROLES]
    assert re.findall(r"<b>(.+)</b></td>", key) == [question.right for question in own.questions]
    assert re.findall(r"<td>(.*safe) #", key) == ["safe" if change.is_safe else "not safe" for change in own.changes]
    sheet, key = unescape(sheet), unescape(key)
    for text in (own.label, MEANING_OF_SAFE, *(change.text for change in own.changes)):
        assert text in sheet
        assert text in key
    for reason in [question.reason for question in own.questions] + [change.reason for change in own.changes]:
        assert reason in key
        assert reason not in sheet
    assert all(words in sheet for question in own.questions for words in question.options.values())


@pytest.mark.parametrize("name", ["follower", "snapshot"])  # in the other shifts, no two options have the same result
def test_each_decision_has_one_right_option_and_that_of_its_false_belief(name: str) -> None:
    role = role_named(name)
    for place, trap in enumerate(role.traps):
        for variant in (1, 2, 3):
            printed = paper._question("seed", name, place, variant)
            decision = next(known_decisions(role, trap, Dice("seed", name, place, variant)))
            by_words = dict(zip(labels_of(decision), decision.options, strict=True))
            offered = {letter: by_words[words] for letter, words in printed.options.items()}
            assert [letter for letter, option in offered.items() if decision.is_right(option)] == [printed.right]
            assert any(map(decision.is_trapped, offered.values()))


def test_the_key_has_a_run_for_each_unsafe_change() -> None:
    assert [change.name for change in raft_changes() if bool(paper._run_of(change)) == change.is_safe] == []


def test_a_sheet_keeps_to_its_lessons_and_has_any_number_of_safe_changes(quiz: Path) -> None:
    papers = [paper.paper_for(read_secret(quiz), str(student), 1) for student in range(200)]
    assert {question.title for own in papers for question in own.questions} == {"a voter"}
    assert {change.lesson for own in papers for change in own.changes} == {1}
    assert {sum(change.is_safe for change in own.changes) for own in papers} == {0, 1, 2, 3}


def test_the_changes_on_a_sheet_have_different_subjects(quiz: Path) -> None:
    papers = [paper.paper_for(read_secret(quiz), str(student), 3) for student in range(10)]
    assert {len({change.subject for change in own.changes}) for own in papers} == {3}


def test_a_label_changes_only_with_the_questions_and_no_key_is_replaced(
    quiz: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def label_in(key: Path) -> list[str]:
        return re.findall(r"<th>Ada</th><td>(\w+)", key.read_text(encoding="utf-8"))

    monkeypatch.setattr(paper, "random_decision", random_decision)
    paper._question.cache_clear()
    first = paper.write_papers(class_of(quiz, "Ada"), quiz, 1)
    paper._question.cache_clear()
    assert paper.write_papers(class_of(quiz, "Ada"), quiz, 1) == first
    with_ben = paper.write_papers(class_of(quiz, "Ben", "Ada"), quiz, 1)
    monkeypatch.setattr(paper, "raft_changes", lambda: raft_changes()[1:])  # as another version might
    later = paper.write_papers(class_of(quiz, "Ada"), quiz, 1)
    assert len({first.key, with_ben.key, later.key}) == 3
    assert label_in(first.key) == label_in(with_ben.key) != label_in(later.key)


@pytest.mark.parametrize("options", [["--paper"], ["--paper", "4"], ["--quiz", "--paper", "4"]])
def test_an_exam_on_paper_alone_or_before_lesson_05_has_no_puzzles(quiz: Path, options: list[str]) -> None:
    class_of(quiz, "Ada")
    command = ["assign", str(quiz / "out"), "--roster", str(quiz / "class.csv"), *options]
    assert main(command) == 0
    assert main(command) == 0
    names = sorted(re.sub(r"-[0-9a-f]{6}", "", file.name) for file in (quiz / "out").iterdir())
    assert names == [".gitignore", "paper-key.html", "paper.html", FILE_NAME]


def test_grading_an_exam_on_paper_says_to_mark_it_by_hand(quiz: Path, capsys: pytest.CaptureFixture[str]) -> None:
    class_of(quiz, "Ada")
    arguments = [str(quiz / "out"), "--roster", str(quiz / "class.csv")]
    assert main(["assign", *arguments, "--paper", "4"]) == 0
    assert main(["grade", *arguments]) == 1
    assert "has only an exam on paper" in capsys.readouterr().err
    assert not (quiz / "out/assignment.toml").exists()


def test_puzzles_and_exams_on_paper_can_be_added_to_each_other(quiz: Path) -> None:
    class_of(quiz, "Ada")
    assert main(["assign", str(quiz / "out"), "--paper", "5"]) == 1
    command = ["assign", str(quiz / "out"), "--roster", str(quiz / "class.csv")]
    assert main([*command, "--paper", "5"]) == 0
    assert main([*command, "--paper", "5", "--quiz"]) == 0
    assert main([*command, "--quiz"]) == 0
    assert len(list(quiz.glob("out/students/*.ipynb"))) == 1
    assert len(list(quiz.glob("out/paper-*"))) == 2

    before = {file: file.read_bytes() for file in quiz.glob("out/**/*.*") if file.is_file()}
    assert main([*command, "--quiz", "--paper", "02"]) == 0
    assert len(list(quiz.glob("out/paper-*"))) == 4
    assert {file: file.read_bytes() for file in before} == before


@pytest.mark.parametrize(("lesson", "pages"), [(1, 2), (5, 2), (6, 4), (7, 4)])
def test_each_printed_page_has_questions_with_their_points(quiz: Path, browser, lesson: int, pages: int) -> None:
    page = browser.new_page()
    page.goto(paper.write_papers(class_of(quiz, "Ada", "Ben"), quiz, lesson).sheet.as_uri())
    for size in ("A4", "Letter"):
        assert len(re.findall(rb"/Type /Page\b", page.pdf(format=size))) == 2 * pages
    assert page.locator(".sheet:has(section)").count() == 2 * pages
    points = [int(text.split()[0]) for text in page.locator("section .points").all_inner_texts()]
    decisions = sum(role_named(name).lesson <= lesson for name in ROLES)
    assert points == 2 * ([1] * decisions + [3, 3, 3])
    assert f"{decisions + 9} points" in page.locator("header").first.inner_text()
