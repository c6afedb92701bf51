"""Real worksheets from Moodle: its dates count, an upload destroys nothing, and groups get their feedback."""

import os
import zipfile
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.term_files import NOTEBOOK, RIGHT, lines_of, raft_lab, succeed, waiting
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.arithmetic.lateness import Deadlines
from raft_lab.tools.grading.assignment.arithmetic.remarks import remarks_before_grading
from raft_lab.tools.grading.assignment.publishing.changed_on_platform import PlatformGrades
from raft_lab.tools.grading.assignment.settings.settings import Late, Settings
from raft_lab.tools.grading.classroom.deadlines import MOODLES_TIME
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

EXPORTS = Path(__file__).with_name("exports")
WORKSHEET = EXPORTS / "moodle-4.5.csv"
DECEMBER_10 = Settings(deadline=datetime.fromisoformat("2026-12-10T12:00-05:00"), late=Late(percent_per_day=10))
with_the_command = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers need Linux or macOS")]


def edited(name, target, old="", new=""):
    text = (EXPORTS / name).read_text(encoding="utf-8")
    assert old in text
    target.write_text(text.replace(old, new), encoding="utf-8")
    return target


def hand_in_of(first_name, worksheet=WORKSHEET):
    [time] = Roster(worksheet).cells(f"{first_name} Student", MOODLES_TIME)
    return Submission(f"{first_name} Student", (Notebook(NOTEBOOK, (), handed_in=time),))


def lateness_of(first_name, settings=DECEMBER_10, worksheet=WORKSHEET):
    return Deadlines(settings, Roster(worksheet), []).lateness(hand_in_of(first_name, worksheet))


DAYS_LATE = {
    **dict.fromkeys(["Ontime", "Ext", "Extgraded", "Uover", "Gover", "Overext"], 0),
    **dict.fromkeys(["Late", "Extlate", "Extlategraded", "Uoverlate"], 2),
    "Goverlate": 1,
}


@pytest.mark.slow
def test_late_days_begin_where_moodle_says():
    assert {name: lateness_of(name).days_late for name in DAYS_LATE} == DAYS_LATE
    assert not any(lateness_of(name).unclear_date for name in DAYS_LATE)


def test_the_instructors_own_date_wins_even_if_it_is_earlier():
    settings = replace(
        DECEMBER_10, extensions={"ext@example.invalid": datetime.fromisoformat("2026-12-11T12:00-05:00")}
    )
    remarks = remarks_before_grading([], settings, Roster(WORKSHEET), OURS)

    assert lateness_of("Ext", settings).days_late == 1
    assert "Your own dates count for these students, although Moodle's are later: Ext Student" in remarks[-1]


def test_moodles_date_for_the_class_does_not_replace_the_deadline():
    settings = replace(DECEMBER_10, deadline=datetime.fromisoformat("2026-12-08T12:00-05:00"))
    doubt = Deadlines(settings, Roster(WORKSHEET), []).doubt_about(hand_in_of("Ontime"), False, False)

    assert (lateness_of("Ontime", settings).days_late, lateness_of("Uover", settings).days_late) == (1, 0)
    assert [lateness.days_late for lateness in doubt.possibilities] == [0, 1]


@pytest.mark.parametrize(
    ("student", "old", "new", "words"),
    [
        ("Ext", "Tuesday, 15 December 2026", "mardi 15 décembre 2026", "mardi 15 décembre"),
        ("Ext", "Extension granted until:", "More time, up to", "More time"),
        ("Uover", "Sunday, 13 December 2026", "1/2/2027", "1/2/2027"),
        ("Late", "Friday, 11 December 2026", "11/12/2026", "11/12/2026"),
        ("Nodue", "", "", "no due date"),
    ],
)
def test_a_date_that_cannot_be_read_costs_nothing_and_is_named(tmp_path, student, old, new, words):
    lateness = lateness_of(student, worksheet=edited("moodle-4.5.csv", tmp_path / "class.csv", old, new))
    assert not lateness.is_late
    assert words in lateness.unclear_date


def test_a_group_is_found_under_the_name_that_moodle_gives_its_folder():
    roster = Roster(EXPORTS / "moodle-4.5-groups.csv")
    folders = {"under score_4": "Cy", "ab_5": "Dee", "Smith, Jones_27": "Eve", "Ramp;D x_7": "Gus"}  # 27 is also Ann's

    assert {name: roster.owners(name) for name in folders} == {
        name: [f"{one} Student"] for name, one in folders.items()
    }
    assert all(map(roster.is_group_with_number, folders))
    assert roster.owners("A name that the group no longer has_27") == []


EXPORTS_AND_GRADES = {  # each step has the grade in the export, or None before the student hands in, and ours
    "our own grade is replaced": ([("", "50"), ("50.00", "70")], False),
    "so is one that Moodle rounds": ([("", "72.22"), ("", "80"), ("72", "80")], False),
    "and a zero for missing work": ([None, ("", "90"), ("0.00", "90")], False),
    "one from before the first import stays": ([("30.00", "50"), ("30.00", "50")], True),
    "so does one in words": ([("complete", "50")], True),
    "a zero for cheating stays": ([("", "90"), ("0.00", "90")], True),
    "a raised grade outlasts an appeal": ([("", "80"), ("95.00", "80"), ("95.00", "85")], True),
    "a restored grade stays": ([("", "100"), ("100.00", "0"), ("0.00", "0"), ("100.00", "0")], True),
    "an older export hides nothing": ([("75.00", "0"), ("", "0")], True),
    "even if it has our grade": ([("", "50"), ("86.00", "50"), ("50.00", "50")], True),
    "a grade that equalled ours stays": ([("0.00", "0"), ("0.00", "50")], True),
    "a known grade is no rounding of ours": ([("7", "7"), ("7", "7.4")], True),
    "halves are rounded up": ([("", "7.5"), ("7", "7.5")], True),
}


@pytest.mark.parametrize(("steps", "is_kept"), EXPORTS_AND_GRADES.values(), ids=EXPORTS_AND_GRADES)
def test_an_import_replaces_only_grades_that_the_instructor_has_not_changed(tmp_path, steps, is_kept):
    for step in steps:
        shown, ours = step or ("", "")
        platform = PlatformGrades(tmp_path, renamed={})
        platform.see({"Ada": shown}, without_work=[] if step else ["Ada"])
        kept = platform.endangered_by("Ada", ours)
        platform.file.write_text(platform.text_after({"Ada": ours} if step and not kept else {}), encoding="utf-8")
    assert bool(kept) == is_kept


def graded(worksheet, *senders):
    """Grade a right answer from each sender in hw/, and return what the command prints."""
    succeed("assign", "hw", "--exercises=may-write", "--deadline=2026-12-20T23:59-05:00", "--roster", worksheet)
    with zipfile.ZipFile("all.zip", "w") as archive:
        for sender in senders:
            answer = notebook([cell(GRADED["may-write"].cell, RIGHT["may-write"])])
            archive.writestr(f"{sender}_assignsubmission_file/{NOTEBOOK}", answer)
    return succeed("grade", "hw", "all.zip", "--roster", worksheet)


def uploaded_grades():
    return {line["Identifier"].split()[-1]: line["Grade"] for line in lines_of(Path("hw/gradebook.csv"))}


def feedback():
    with zipfile.ZipFile("hw/feedback.zip") as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


class TestTheCommand:
    pytestmark = with_the_command
    SENDERS = ("On Time_6", "Is Late_11", "With Extension_4", "With Override_10")

    @pytest.fixture(autouse=True)
    def _own_folder(self, tmp_path, monkeypatch):
        monkeypatch.chdir(tmp_path)

    def test_extensions_count_and_a_second_upload_keeps_what_was_changed_in_moodle(self):
        said = graded(EXPORTS / "moodle-4.3.csv", *self.SENDERS)

        assert uploaded_grades() == {"6": "100", "11": "0", "4": "100", "10": "100"}
        assert list(lines_of(Path("hw/gradebook.csv"))[0]) == ["Identifier", "Grade", "Last modified (grade)"]
        assert "rename" not in said

        said = succeed("correct", "hw", "On Time", "may-write", 1.5)
        assert "first export the class list again" in said
        assert "Allow updating" not in said

        # Moodle now has our first grades, except that the instructor has given the late student 86 there.
        newer = edited("moodle-4.3.csv", Path("newer.csv"), ',,,100.00,Yes,"Monday', ',,86.00,100.00,Yes,"Monday')
        newer.write_text(newer.read_text("utf-8").replace(",,,100.00", ",,100.00,100.00"), encoding="utf-8")
        said = succeed("grade", "hw", "--roster", newer)

        assert uploaded_grades() == {"6": "50", "4": "100", "10": "100"}
        assert waiting("hw") == {"Is Late": ["platform"]}
        assert "86.00" in said
        succeed("grade", "hw", "--leave-out", "platform")
        assert succeed("grade", "hw").startswith(
            "Nothing has changed.\nAs you have decided, the import leaves out Is Late"
        )

        assert "the import leaves out Is Late" in succeed("correct", "hw", "Is Late", "may-write", 1)
        assert "11" not in uploaded_grades()

    def test_an_unreadable_extension_waits_until_the_instructor_gives_the_date(self):
        worksheet = edited("moodle-4.3.csv", Path("class.csv"), "until: Wednesday, 23 December", "until: 23 Dezember")

        said = graded(worksheet, "With Extension_4")
        assert waiting("hw") == {"With Extension": ["time"]}
        assert "“23 Dezember 2026, 11:59 PM” cannot be read" in said

        settings = Path("hw/assignment.toml")
        settings.write_text(f'{settings.read_text("utf-8")}\n[extensions]\n"s11@example.com" = 2026-12-21\n', "utf-8")
        succeed("grade", "hw")
        assert uploaded_grades() == {"4": "0"}

    def test_a_list_without_the_extensions_is_refused(self):
        graded(EXPORTS / "moodle-4.3.csv", "With Extension_4")
        names = [line["Full name"] for line in lines_of(EXPORTS / "moodle-4.3.csv")]
        Path("plain.csv").write_text("\n".join(["Name", *names]), encoding="utf-8")

        assert "would lose their extensions" in raft_lab("grade", "hw", "--roster", "plain.csv").text

    def test_a_group_gets_one_page_unless_it_would_show_a_members_own_points(self):
        graded(EXPORTS / "moodle-4.3-groups.csv", "Team 1_1")

        [(name, page)] = feedback().items()
        assert name == "Team 1_1_assignsubmission_file/report.html"
        assert "<h1>Team 1: 3 of 3 points</h1>" in page
        assert '<p class="assignment">Homework</p>' in page

        said = succeed("correct", "hw", "Member Two", "may-write", 0, "Did not take part")
        assert feedback() == {}
        assert "Send them their reports from hw/reports: Member One, Member Two." in said

        succeed("grade", "hw", "--roster", edited("moodle-4.3-groups.csv", Path("new.csv"), "Team 1", "Dragons"))
        assert feedback() == {}  # Moodle would give a page with Member Two's number to the group with that number
