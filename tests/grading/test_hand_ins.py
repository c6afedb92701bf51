"""An assignment keeps its downloads, and each student's hand-ins follow from them in any order."""

import io
import shutil
import stat
import zipfile
from itertools import permutations
from pathlib import Path

import pytest

from grading.handed_in import cell, cells, notebook
from raft_lab import RaftLabError
from raft_lab.course.exercises.record import Record
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.received.downloads import Download, all_downloads
from raft_lab.tools.grading.assignment.received.hand_ins import HandIns, hand_ins
from raft_lab.tools.grading.classroom.deadlines import upload_of
from raft_lab.tools.grading.classroom.finding import find_student
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.submissions import cache, program_files
from raft_lab.tools.grading.submissions.left_out import Reason
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME
from raft_lab.tools.grading.submissions.submission import submission_of
from systems import needs_symbolic_links

pytestmark = pytest.mark.slow

CLASS = "Name,ID,Email\nBen Ott,11,bo@uni.edu\nCleo Ray,12,cr@uni.edu\nCleo Sun,13,cs@uni.edu\n"
MONDAY, FRIDAY = "Monday, 5 October 2026, 9:00 AM", "Friday, 9 October 2026, 9:00 AM"
IN_MOODLE = "Ben Ott_501_assignsubmission_file_/hw.ipynb"
FIRST, SECOND, THIRD = (notebook(cells("request-vote", answer)) for answer in ("first", "second", "third"))


@pytest.fixture(autouse=True)
def _with_a_class_list(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write({"class.csv": CLASS})


def zipped(files: dict) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return content.getvalue()


def write(files: dict) -> None:
    for name, data in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(data if isinstance(data, bytes) else data.encode())


def worksheet(time: str) -> Path:
    name = f"{time[:6]}.csv"
    write({name: f'Identifier,Full name,Last modified (submission)\nParticipant 501,Ben Ott,"{time}"\n'})
    return Path(name)


def add(*paths, to="hw1", programs=(), **options) -> HandIns:
    """Do what `raft-lab grade` does before it marks answers."""
    roster = Roster(Path("class.csv"))
    with Transaction(Path(to, ".saved")) as transaction:
        downloads = all_downloads(Path(to), list(map(Path, paths)), transaction, roster, **options)
        found = hand_ins(downloads, OURS, ["request-vote"], programs, roster, Path(to, ".saved/read"))
        transaction.commit()
    return found


def answers(found: HandIns, student: str = "Ben Ott") -> list[tuple[str, str]]:
    return [(file.cells[-1].source, file.handed_in) for own in found.by_student[student] for file in own.notebooks]


def kept() -> list[Path]:
    return sorted(Path("hw1/downloads").glob("*"))


def test_resubmissions_are_the_same_in_any_order():
    cleo = {"raycleo_12_90_hw.ipynb": FIRST}
    write({"c.zip": zipped({"ottben_11_99_hw.ipynb": FIRST} | cleo)})
    write({"b.zip": zipped({"ottben_11_100_hw-1.ipynb": SECOND} | cleo)})
    write({"a.zip": zipped({"ottben_LATE_11_101_hw-2.ipynb": THIRD})})
    for order in permutations("abc"):
        for name in order:
            found = add(f"{name}.zip", to="".join(order))
        assert answers(found) == [("first", ON_TIME), ("second", ON_TIME), ("third", LATE)]
        assert answers(found, "Cleo Ray") == [("first", ON_TIME)]


def test_the_same_content_is_kept_once_and_deleting_it_undoes_it():
    write({"a.zip": zipped({"bo/hw.ipynb": FIRST}), "unpacked/bo/hw.ipynb": FIRST})
    add("a.zip", "unpacked")
    add(shutil.copy("a.zip", "a (1).zip"))
    [copy] = kept()
    shutil.rmtree(copy)
    assert add().by_student == {}


@needs_symbolic_links
def test_a_kept_folder_reads_like_the_original_even_after_the_assignment_has_moved():
    write({"in/bo/hw.ipynb": FIRST, "in/bo/.ipynb_checkpoints/hw-checkpoint.ipynb": SECOND, "in/bo/.old/a.py": "1"})
    Path("in/cr").mkdir()
    Path("in/cr/hw.ipynb").symlink_to("../bo/hw.ipynb")
    original = hand_ins([Download(Path("in"))], OURS, [], [], Roster(Path("class.csv")))
    add("in", "in")
    shutil.rmtree("in")
    shutil.rmtree("hw1/.saved")
    moved = add(to=Path("hw1").rename("moved"))
    assert moved.by_student == original.by_student
    for found in (original, moved):
        assert [(file.file, file.reason) for file in found.skipped] == [
            ("bo/.old", Reason.HIDDEN),
            ("cr/hw.ipynb", Reason.LINK),
        ]


def test_a_zip_file_that_was_put_into_downloads_counts():
    write({"hw1/downloads/a.zip": zipped({"bo/hw.ipynb": FIRST}), "hw1/downloads/Thumbs.db": ""})
    assert answers(add()) == [("first", "")]


def test_a_worksheet_dates_only_the_download_that_it_came_with():
    write({"old.zip": zipped({IN_MOODLE: FIRST}), "new.zip": zipped({IN_MOODLE: SECOND})})
    shutil.copy(worksheet(MONDAY), "class.csv")
    add("old.zip", worksheet=worksheet(MONDAY))
    forgotten = add("new.zip")
    assert dict(answers(forgotten)) == {"first": MONDAY, "second": ""}
    assert [path.name for path in forgotten.without_worksheet] == ["new.zip"]

    stale = add("new.zip", worksheet=worksheet(MONDAY))
    assert len(stale.doubtful_times) == 2

    repaired = add("new.zip", worksheet=worksheet(FRIDAY))
    assert sorted(answers(repaired)) == [("first", MONDAY), ("second", FRIDAY)]
    assert repaired.remarks == repaired.doubtful_times == []


def test_a_worksheet_tells_of_a_resubmission_that_was_not_downloaded():
    write({"old.zip": zipped({IN_MOODLE: FIRST})})
    add("old.zip", worksheet=worksheet(MONDAY))
    shutil.copy(worksheet(FRIDAY), "class.csv")
    assert add().missing_uploads == {"Ben Ott": FRIDAY}


def test_programs_keep_the_order_of_their_uploads_to_canvas():
    write({"b.zip": zipped({"ottben_11_99_raft.py": "1"}), "a.zip": zipped({"ottben_11_100_raft-1.py": "2"})})
    assert list(map(upload_of, add("a.zip", "b.zip", programs=["raft.py"]).by_student["Ben Ott"])) == [99, 100]


def test_a_newer_worksheet_does_not_take_away_an_earlier_time():
    write({"old.zip": zipped({IN_MOODLE: FIRST})})
    add("old.zip", worksheet=worksheet(MONDAY))
    assert ("first", MONDAY) in answers(add("old.zip", worksheet=worksheet(FRIDAY)))


def test_a_copy_without_a_time_does_not_rescue_a_late_file_but_a_date_replaces_the_mark():
    write({"a.zip": zipped({"ottben_LATE_11_99_hw.ipynb": FIRST}), "mail.ipynb": FIRST})
    add("a.zip")
    assert answers(add("mail.ipynb", student="ben")) == [("first", LATE)]
    assert answers(add("mail.ipynb", student="ben", handed_in=FRIDAY)) == [("first", FRIDAY)]


def test_a_mistyped_time_is_replaced_and_a_forgotten_one_stays():
    write({"mail.ipynb": FIRST})
    add("mail.ipynb", student="ben", handed_in=MONDAY)
    add("mail.ipynb", student="bo@uni.edu", handed_in=FRIDAY)
    assert answers(add("mail.ipynb", student="11")) == [("first", FRIDAY)]
    assert "also counts for Ben Ott" in add("mail.ipynb", student="12").remarks[0]


def test_a_time_for_a_whole_class_leaves_files_on_time():
    write({"a.zip": zipped({"ottben_11_98_hw.ipynb": FIRST, "ottben_LATE_11_99_hw-1.ipynb": SECOND})})
    assert answers(add("a.zip", handed_in=FRIDAY)) == [("first", ON_TIME), ("second", FRIDAY)]


def test_a_file_stays_with_its_student_when_a_namesake_enrolls():
    write({"Ben Ott.ipynb": FIRST})
    add("Ben Ott.ipynb")
    write({"class.csv": CLASS + "Ben Ott,14,other@uni.edu\n"})
    assert list(add().by_student) == ["Ben Ott (11, bo@uni.edu)"]


@pytest.mark.parametrize(
    ("path", "files", "message"),
    [
        ("a.zip", {}, "There is no file or folder a.zip"),
        ("a.zip", {"a.zip": "PK"}, "^a.zip cannot be read"),
        ("in", {"in/.DS_Store": ""}, "nothing to grade: in contains"),
        ("in", {"in/bo/hw.ipynb": notebook(cells("increment", "1"))}, "download of another assignment"),
        ("in", {"in/election.ipynb": FIRST}, "No name in in is on the class list: election"),
        ("hw.ipynb", {"hw.ipynb": FIRST}, "Add --student NAME"),
        (".", {}, "contains the assignment itself"),
        ("hw1/students", {"hw1/students/hw.ipynb": FIRST}, "is a part of the assignment"),
        ("hw2", {"hw2/students/hw.ipynb": FIRST, "hw2/assignment.toml": ""}, "contains an assignment"),
    ],
)
def test_a_refused_download_is_not_kept(path, files, message):
    write(files)
    with pytest.raises(RaftLabError, match=message):
        add(path)
    assert kept() == []


def test_a_damaged_copy_can_be_replaced_as_the_message_says():
    write({"a.zip": zipped({"bo/hw.ipynb": FIRST})})
    add("a.zip")
    copy = kept()[0] / "a.zip"
    copy.write_bytes(b"PK")
    with pytest.raises(RaftLabError, match=r"First move .*a\.zip out"):
        add("a.zip")
    copy.unlink()
    assert answers(add("a.zip")) == [("first", "")]


def test_unchanged_notebooks_are_not_parsed_again(monkeypatch):
    output = {"text": "✓ Right " + Record("request-vote", "first", share=0.5).html()}
    write({"a.zip": zipped({"bo/hw.ipynb": notebook([cell("a", "1") | {"outputs": [output]}]), "bo/a.txt": "x"})})
    first = add("a.zip")
    assert first.by_student["Ben Ott"][0].notebooks[0].cells[0].records
    [saved] = Path("hw1/.saved/read").iterdir()
    saved.write_bytes(saved.read_bytes()[:30])
    assert add().by_student == first.by_student
    monkeypatch.delattr(cache, "read_submission")
    again = add()
    assert (repr(again.by_student), again.skipped) == (repr(first.by_student), first.skipped)


def test_every_skipped_file_is_named_but_the_remarks_stay_short():
    link = zipfile.ZipInfo("link.ipynb")
    link.external_attr = stat.S_IFLNK << 16
    own = zipped({"hw.ipynb": FIRST, "hw.pdf": "%PDF", link: "hw.ipynb", ".draft.ipynb": FIRST, ".DS_Store": ""})
    plots = {f"cr/plot{number}.png": "" for number in range(9)}
    write({"a.zip": zipped({"bo/a.zip": zipped({"b.zip": own}), "cr/hw.ipynb": FIRST, "list.xlsx": ""} | plots)})
    found = add("a.zip")
    assert {file.file: file.reason for file in found.skipped if file.student != "Cleo Ray"} == {
        "list.xlsx": Reason.OF_NOBODY,
        "a.zip/b.zip/hw.pdf": Reason.NO_NOTEBOOK,
        "a.zip/b.zip/link.ipynb": Reason.LINK,
        "a.zip/b.zip/.draft.ipynb": Reason.HIDDEN,
    }
    assert found.remarks[2].endswith("plot3.png (Cleo Ray) and 5 more.")
    assert "Cleo Ray,plot8.png" in found.skipped_table()


def test_student_and_instructor_learn_which_files_a_program_does_not_get(monkeypatch):
    monkeypatch.setattr(program_files, "MAX_BYTES_BESIDE", 100)
    own = zipped({"src/raft.py": "1", "src/log.py": "2", "src/table.bin": "3" * 101, "util.py": "4"})
    write({"a.zip": zipped({"ottben_11_99_hw.zip": own})})
    found = add("a.zip", programs=["raft.py"])
    assert {Path(file.file).name: file.reason for file in found.skipped} == {
        "table.bin": Reason.TOO_LARGE,
        "util.py": Reason.NOT_BESIDE,
    }
    [hand_in] = found.by_student["Ben Ott"]
    assert hand_in.notebooks[0].complaint().startswith("hw.zip/src/table.bin could not be read: a program and")


@pytest.mark.parametrize("layout", ["{}/hw.ipynb", "{}.ipynb", "{}/raft.py", "{}_raft.py", "{}_11_99_hw.ipynb"])
def test_a_misspelled_student_gets_no_classmates_work(layout):
    write({f"in/{layout.format('ben')}": FIRST, f"in/{layout.format('cleo')}": SECOND})
    programs = ["raft.py"] if layout.endswith(".py") else []
    with pytest.raises(RaftLabError, match="Did you mean ben"):
        submission_of("in", "bne", programs)
    own = repr(submission_of("in", "ben", programs))
    assert "first" in own
    assert "second" not in own
    assert submission_of("in", "me", programs).notebooks


@pytest.mark.parametrize("name", ["raft.py", "ben_raft.py", "bo_raft.py", "ottben_11_99_raft.py"])
def test_a_mailed_program_may_begin_with_any_name_of_its_student(name):
    write({name: "1"})
    [hand_in] = add(name, student="11", programs=["raft.py"]).by_student["Ben Ott"]
    assert hand_in.notebooks[0].files[0] == ("raft.py", b"1")


def test_a_students_own_files_may_have_any_names():
    write({"in/election.ipynb": FIRST, "in/helpers.py": "x = 1"})
    assert len(submission_of("in", "ben").notebooks) == 2


def test_a_student_gets_no_work_that_may_be_a_classmates():
    write({"in/ben.py": "x = 1", "in/cleo.py": "x = 2"})
    for name in ("ben", "bne"):
        with pytest.raises(RaftLabError, match="seems to contain the work of several students"):
            submission_of("in", name)


@pytest.mark.parametrize("asked", ["ben", "OTT", "Ott, Ben", "11", "BO@uni.edu", "ottben_11"])
def test_a_student_is_found_by_any_name(asked):
    assert find_student(asked, Roster(Path("class.csv"))) == "Ben Ott"


@pytest.mark.parametrize(
    ("asked", "message"),
    [
        ("bne", r'No student is called "bne". Did you mean Ben Ott \(bo@uni.edu\)\?'),
        ("cleo", r"Several .*: Cleo Ray \(cr@uni.edu\), Cleo Sun \(cs@uni.edu\)"),
        ("Zygmunt", r'No student is called "Zygmunt".$'),
    ],
)
def test_an_unclear_student_is_never_guessed(asked, message):
    with pytest.raises(RaftLabError, match=message):
        find_student(asked, Roster(Path("class.csv")))
