"""changes.csv and its causes, in situations that the random terms do not reach."""

import shutil
from pathlib import Path

import pytest

from grading.term_files import lines_of, points_in_log
from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.publishing import last_table
from raft_lab.tools.grading.assignment.publishing.causes import UNKNOWN
from raft_lab.tools.grading.assignment.publishing.changes import Changes, record_changes
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.scores import Account, ScoredMark, ScoredResult, ScoredResults

pytestmark = pytest.mark.slow


def result(
    points: float, student: str = "ada", *, time: str = "", weight: float = 4, corrected: str = "", answer: str = "a"
) -> ScoredResult:
    account = Account(share=points / weight, all_answers=answer)
    mark = ScoredMark("tally", points, weight, False, "", corrected=corrected, account=account)
    return ScoredResult(student, "key", (mark,), hand_ins=((answer, time),))


def publish(folder: Path, *rows: ScoredResult, **settings) -> Changes:
    results = ScoredResults(rows)
    places = {"saved": folder / ".saved", "log": folder / "changes.csv", "table": folder / "grades.csv"}
    with Transaction(places["saved"]) as transaction:
        changes = record_changes(transaction, results, Settings(**settings), **places)
        transaction.write(places["table"], results.csv())
        transaction.commit()
    return changes


def described(changes: Changes) -> list[tuple]:
    return [(change.student, change.old, change.new, change.cause) for change in changes.students]


def test_a_seed_is_named_as_a_cause_only_if_the_mark_has_changed(tmp_path: Path) -> None:
    publish(tmp_path, result(4))
    assert described(publish(tmp_path, result(6, weight=6), seed=1)) == [("ada", 4, 6, "tally is now worth 6 points")]
    assert described(publish(tmp_path, result(0), seed=2)) == [("ada", 6, 0, "another seed")]


def test_all_facts_that_may_explain_a_change_are_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    publish(tmp_path, result(4))
    monkeypatch.setattr(last_table, "grader_version", lambda: "newer")
    [change] = publish(tmp_path, result(0, time="LATE")).students
    assert change.cause == "a file has another time; another version of raft_lab or Python"


def test_work_that_the_class_list_moves_to_another_row_is_not_called_new(tmp_path: Path) -> None:
    publish(tmp_path, result(4, "al7"))
    cause = "the class list or the groups have changed"
    assert described(publish(tmp_path, result(4))) == [("ada", None, 4, cause), ("al7", 4, None, cause)]


def test_a_new_maximum_is_named_although_no_points_change(tmp_path: Path) -> None:
    publish(tmp_path, result(0))
    assert publish(tmp_path, result(0, weight=6)).remarks == ("The possible points have changed from 4 to 6.",)


@pytest.mark.parametrize("lost", [[".saved/table.json"], [".saved/table.json", "changes.csv"], ["changes.csv"]])
def test_the_old_points_are_known_while_any_file_has_them(tmp_path: Path, lost: list[str]) -> None:
    publish(tmp_path, result(4), result(1, "=Núñez"))
    for name in lost:
        (tmp_path / name).unlink()
    changes = publish(tmp_path, result(2), result(1, "=Núñez"))
    cause = UNKNOWN if ".saved/table.json" in lost else "the answer was checked again"
    assert (described(changes), changes.remarks) == ([("ada", 4, 2, cause)], ())
    assert points_in_log(tmp_path) == {("ada", "tally"): 2, ("'=Núñez", "tally"): 1}


def test_the_changes_of_a_colleague_are_not_listed_again(tmp_path: Path) -> None:
    publish(tmp_path / "mine", result(4))
    publish(tmp_path / "theirs", result(2))
    for name in ("changes.csv", "grades.csv"):
        shutil.copy(tmp_path / "theirs" / name, tmp_path / "mine")
    assert publish(tmp_path / "mine", result(2)) == Changes((), is_first=False, remarks=())


def test_a_list_that_excel_has_sorted_and_saved_goes_on(tmp_path: Path) -> None:
    text = "run;time;student;task;old;new;cause;told\r\n2;;Zoë;tally;4;2,5;;yes\r\n1;;Zoë;tally;;4;;\r\n"
    (tmp_path / "changes.csv").write_bytes(text.encode("utf-8-sig"))
    assert described(publish(tmp_path, result(3, "Zoë"))) == [("Zoë", 2.5, 3, UNKNOWN)]
    lines = lines_of(tmp_path / "changes.csv")
    assert [(line["run"], line["told"]) for line in lines] == [("2", "yes"), ("1", ""), ("3", "")]


@pytest.mark.parametrize("text", ["Ask Ben about tally\n", "who,what\nben,tally\n"])
def test_another_file_with_the_name_of_the_list_is_not_overwritten(tmp_path: Path, text: str) -> None:
    (tmp_path / "changes.csv").write_text(text, encoding="utf-8")
    with pytest.raises(RaftLabError, match="is not the list of changes"):
        publish(tmp_path, result(4))


@pytest.mark.parametrize(
    ("line", "named"), [("ada;3;2,5;", "tally: 3"), ("ada;2,5;4;", "points: 4"), ("ada;2,5;2,5;ill", "note: ill")]
)
def test_what_was_typed_into_the_table_is_named_and_kept(tmp_path: Path, line: str, named: str) -> None:
    publish(tmp_path, result(2.5))
    typed = f"student;tally;points;note\r\n{line}\r\n".encode()
    (tmp_path / "grades.csv").write_bytes(typed)
    [remark] = publish(tmp_path, result(2.5)).remarks
    assert f"did not write: ada ({named})." in remark
    assert (tmp_path / "grades-edited-1.csv").read_bytes() == typed


@pytest.mark.parametrize("name", ["grades.csv", "changes.csv"])
def test_an_edited_table_in_another_encoding_is_not_overwritten(tmp_path: Path, name: str) -> None:
    (tmp_path / name).write_text("student;tally\nZoë;3", encoding="cp1252")
    with pytest.raises(RaftLabError, match=f'{name} is not in UTF-8. Save it as "CSV UTF-8".$'):
        publish(tmp_path, result(4))


@pytest.mark.parametrize("weight", [3, 8])
def test_a_correction_is_named_when_its_task_gets_another_weight(tmp_path: Path, weight: int) -> None:
    publish(tmp_path, result(3, corrected="Corrected"))
    remarks = publish(tmp_path, result(3, corrected="Corrected", weight=weight)).remarks
    assert f"for ada gave 3 of 4, and now gives 3 of {weight}." in remarks[-1]


def test_a_grade_that_an_import_cannot_take_back_is_named(tmp_path: Path) -> None:
    publish(tmp_path, result(4))
    absent = ScoredResult("ada", "", (ScoredMark("tally", 0, 4, False, "", started=False),))
    assert publish(tmp_path, absent).remarks[0].startswith("These students no longer have a grade: ada.")
