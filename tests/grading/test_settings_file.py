"""assignment.toml means the same whichever editor saved it, and a slip in it stops the command at its line."""

import re
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import pytest

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.settings.settings import THIS_VERSION, Correction, Late, Settings
from raft_lab.tools.grading.assignment.settings.settings_file import MAX_SETTINGS_BYTES, read_text, settings_in
from raft_lab.tools.grading.assignment.settings.settings_text import text_of, with_correction, with_setting
from raft_lab.tools.grading.classroom.dates import in_words, read_deadline
from raft_lab.tools.grading.register import OURS

FILE = Path("assignment.toml")
TEXT = f"""\
title = "Übung 1"
lessons = ["01"]
version = "{THIS_VERSION}"
seed = 738104562
deadline = 2026-10-05T23:59:00-05:00
group_work = false
[points]
tally = 1.5
[late]
percent_per_day = 10
[extensions]
"cleo@uni.edu" = 2026-10-08T23:59:00-05:00
[[corrections]]
student = "ben"
task = "up-to-date"
points = 1
reason = "He said “oops” – twice"
"""
DUE = datetime.fromisoformat("2026-10-05T23:59-05:00")
BENS = Correction("ben", "up-to-date", 1, "He said “oops” – twice")
PLAIN = Settings("Übung 1", ("01",), seed=738104562, deadline=DUE)
SETTINGS = replace(
    PLAIN,
    points=FrozenMap(tally=1.5),
    late=Late(percent_per_day=10),
    extensions=FrozenMap({"cleo@uni.edu": DUE.replace(day=8)}),
    corrections=(BENS,),
)


def edited(old: str, new: str) -> Settings:
    assert old in TEXT
    return settings_in(TEXT.replace(old, new), FILE)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_a_file_from_windows_means_the_same(tmp_path, encoding):
    (tmp_path / FILE).write_text(TEXT, encoding=encoding, newline="\r\n")
    assert settings_in(read_text(tmp_path), FILE) == SETTINGS


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ('["01"]', "[1]"),
        ('["01"]', '"01"'),
        ("2026-10-05T23:59:00-05:00", '"2026-10-06T04:59Z"'),
        ("2026-10-08T23:59:00-05:00", "2026-10-08"),
        ("2026-10-08T23:59:00-05:00", '"8 Oct 2026 11:59 pm"'),
    ],
)
def test_another_spelling_means_the_same(old, new):
    assert edited(old, new) == SETTINGS


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("deadline", "dedline", "line 5: .* did you mean 'deadline'"),
        ("group_work", "roster", "line 6: .* did you mean 'class_list'"),
        ("[late]", "[Late]", "line 9: .* did you mean 'late'"),
        ("percent_per_day", "percent-per-day", "line 10: .* did you mean 'percent_per_day'"),
        ("tally", "taly", "line 8: .* did you mean 'tally'"),
        ("up-to-date", "uptodate", "line 15: .* did you mean 'up-to-date'"),
        ('["01"]', '["99"]', "line 2: there is no lesson '99'"),
        ("tally = 1.5", 'counts = "latest"', "line 8: .* Move this line to the top"),
        ("[late]", "# [late]", r"line 10: percent_per_day belongs below the line \[late\]"),
        ("[points]", "# [points]", r"line 8: tally belongs below the line \[points\]"),
        ("[extensions]", "# [extensions]", r"line 12: .* belongs below the line \[extensions\]"),
        ("[[corrections]]", "[corrections]", "line 13: .* double brackets"),
        ("points = 1\n", "", "line 13: this correction needs a line points"),
        ("seed = 738104562", "", "the line with the seed is missing"),
        ("deadline", "# deadline", "line 9: 'late' needs a line deadline"),
        (f'"{THIS_VERSION}"', '"0.9"', f'line 3: .* write version = "{THIS_VERSION}"'),
        ("05T23:59:00-05:00", "05T23:59:00", "line 5: the deadline needs a time zone.* deadline = 2026-10-05T23:59:00"),
        ("= 1.5", "= nan", "line 8: tally must be a number"),
        ("= 1.5", "= -1", "line 8: tally must be a number"),
        ("= 10", "= 0.1", "line 10: .* 10 for 10%"),
        ("false", '"false"', "line 6: group_work must be true or false"),
        ('"cleo@uni.edu"', "c.lee", "line 11: .* put it in quotes"),
        ("group_work = false", 'counts = "last"', 'line 6: counts must be "best" or "latest"'),
        ("group_work = false", r'own_tasks = "own\tasks.py"', "line 6: own_tasks must be a path with /"),
        ("group_work = false", 'class_list = "lost.csv"', "line 6: there is no file lost.csv"),
        ("group_work = false", 'program = "raft.py"', "line 2: 'lessons' does not apply to a program"),
        ("group_work = false", "seed = 1", "is not valid TOML: .*line 6"),
        ('"Übung 1"', "“Übung 1”", "is not valid TOML: .*line 1"),
    ],
)
def test_a_slip_is_named_with_its_line(old, new, message):
    with pytest.raises(RaftLabError, match=message):
        edited(old, new)


@pytest.mark.parametrize(
    ("name", "text", "message"),
    [
        ("assignment.toml.txt", TEXT, "an editor has added .txt"),
        ("assignment.toml", "#" * (MAX_SETTINGS_BYTES + 1), "larger than 1 MiB"),
    ],
    ids=["Notepad", "huge"],
)
def test_a_file_that_was_saved_wrongly_is_refused(tmp_path, name, text, message):
    (tmp_path / FILE).write_text(TEXT, encoding="utf-8")
    (tmp_path / name).write_text(text, encoding="utf-8")
    with pytest.raises(RaftLabError, match=message):
        settings_in(read_text(tmp_path), FILE)


def test_minutes_of_grace_alone_do_not_let_all_late_files_count():
    assert edited("percent_per_day = 10", "grace_minutes = 5").late == Late(grace_minutes=5, last_day=0)


def test_a_weight_of_0_leaves_a_task_out():
    assert edited("tally = 1.5", "tally = 0\nrequest-vote = 6").max_points(OURS) == {"up-to-date": 2, "request-vote": 6}


@pytest.mark.parametrize(
    "settings",
    [
        SETTINGS,
        replace(PLAIN, late=Late(), title='a "b"\\ # c\n[d]'),
        replace(PLAIN, lessons=(), program=("raft.py", "raft"), levels=(1, 2), partial_credit=True, seed=0),
    ],
)
def test_written_settings_are_read_back(settings):
    assert settings_in(text_of(settings), FILE) == settings


def test_each_example_works_without_its_comment_signs(tmp_path):
    (tmp_path / "class.csv").touch()
    settings = replace(PLAIN, class_list="class.csv")
    text = text_of(settings, settings.max_points(OURS))
    changed = []
    for example in re.findall(r"(?m)^# \[.*\n(?:#.*\n)+|^# \w+ = .*\n", text):
        read = settings_in(text.replace(example, re.sub("(?m)^#", "", example)), tmp_path / FILE)
        changed += [key for key in Settings.__slots__ if getattr(read, key) != getattr(settings, key)]
    assert changed == ["counts", "group_work", "unknown_times_are_on_time", "points", "late", "extensions"]


def test_a_new_correction_is_added_below_the_instructors_text():
    dans = Correction("dan", "tally", 0, 'a "reason"\nseed = 1', answers="1a2b")
    text = with_correction(TEXT, dans)
    assert text.startswith(TEXT)
    assert settings_in(text, FILE) == replace(SETTINGS, corrections=(BENS, dans))


def test_a_second_correction_replaces_the_first_and_keeps_comments():
    second = Correction("ben@uni.edu", "up-to-date", 1.5, answers="1a2b")
    text = with_correction(TEXT + "\n# Ask Dan.\n", second, replaces=[BENS])
    assert "# Ask Dan." in text
    assert settings_in(text, FILE) == replace(SETTINGS, corrections=(second,))


def test_a_correction_joins_a_list_that_is_written_in_one_line():
    text = with_correction("corrections = []\n" + text_of(PLAIN), BENS)
    assert settings_in(text, FILE).corrections == (BENS,)


@pytest.mark.parametrize("text", [TEXT, text_of(SETTINGS), f'counts = "best"\n{TEXT}'], ids=["new", "example", "set"])
def test_a_changed_setting_stays_above_the_tables(text):
    assert settings_in(with_setting(text, "counts", "latest"), FILE) == replace(SETTINGS, counts="latest")


@pytest.mark.parametrize(("zone", "words"), [("Z", "UTC"), ("+05:30", "UTC+5:30"), ("-10:00", "UTC-10")])
def test_a_deadline_keeps_its_zone(zone, words):
    assert in_words(read_deadline(f"2026-10-05T23:59{zone}")) == f"Monday, 5 October 2026, at 23:59 ({words})"
