"""An extra task counts only if it is named, but assignments of version 1 keep their tasks."""

import pytest

from grading.term_files import read_settings, succeed, write_assignment
from raft_lab.tools.grading import known_names
from raft_lab.tools.grading.assignment.commands.old_folders import convert_old_files
from raft_lab.tools.grading.register import ADDED_IN_2_1, OURS

USUAL = {"commit-rule", "figure-8", "append-entries"}


@pytest.mark.parametrize(
    ("settings", "tasks"),
    [
        ({"lessons": ["02"], "extra_tasks": False}, USUAL),
        ({"lessons": ["02"]}, {*USUAL, "back-up"}),
        ({"lessons": ["02"], "exercises": ["back-up"], "extra_tasks": False}, {*USUAL, "back-up"}),
        ({"exercises": ["back-up"]}, {"back-up"}),
        ({"lessons": ["02"], "version": "1.9"}, {*USUAL, "back-up"}),
        ({"lessons": ["02"], "exercises": ["back-up"], "version": "1.9"}, {"back-up"}),
        ({"version": "1.1"}, {*OURS.default_tasks, "back-up"} - ADDED_IN_2_1),
    ],
)
def test_which_tasks_count(tmp_path, settings, tasks):
    assert set(read_settings(write_assignment(tmp_path, **settings)).max_points(OURS)) == tasks


def test_no_extra_task_counts_by_default():
    assert "back-up" not in known_names(None)


@pytest.mark.slow
def test_a_new_assignment_has_no_extra_task(tmp_path):
    succeed("assign", tmp_path / "hw", "--lessons", "02", "--seed", 0)
    assert set(read_settings(tmp_path / "hw").max_points(OURS)) == {*USUAL, "send-entries", "append-reply"}


def test_a_folder_keeps_its_tasks_when_it_is_converted(tmp_path):
    (tmp_path / "assignment.toml").write_bytes('title = "Übung"\nversion = "1.9"\nseed = 0\n'.encode("cp1252"))
    assert convert_old_files(tmp_path, encoding="")
    assert "back-up" in read_settings(tmp_path).max_points(OURS)
