"""Choose the slower tests that CI runs. `suites.py` leaves the others to the night; README.md has the rule.

Names are relative to `tests/`. Each stands for all tests whose names begin with it.
"""

from typing import NamedTuple


class SideSubject(NamedTuple):
    """A subject of which CI runs only the quick tests, and one whole use."""

    tests: tuple[str, ...]
    whole_use: tuple[str, ...]


SIDE_SUBJECTS = {
    "the site": SideSubject(
        ("website/",),
        (
            "website/test_live_pages.py::test_the_first_picture_needs_at_most_250_kilobytes",
            "website/test_work.py::test_the_download_earns_the_points_that_the_page_shows",
        ),
    ),
    "served clients": SideSubject(
        ("serve/", "browser/test_served_pages.py", "manual/test_real_clients_page.py::test_kubernetes_can_store"),
        ("manual/test_real_clients_page.py::test_the_commands_for_etcd_work",),
    ),
    "real Kubernetes": SideSubject(
        ("serve/test_control_plane.py", "serve/test_seat_14_story.py", "browser/test_panel_of_kubernetes.py"),
        ("serve/test_seat_14_story.py::test_without_one_line_real_kubernetes_sells_the_seat_twice",),
    ),
    "other browsers": SideSubject(
        ("browser/test_engines.py",), ("browser/test_engines.py::test_a_lecturer_clicks_and_drags_in_full_screen",)
    ),
    "phones": SideSubject(
        ("browser/test_phone.py", "view/test_lessons_on_a_phone.py"),
        ("browser/test_phone.py::test_a_lesson_gets_the_width_of_a_phone_and_its_first_part_can_be_read",),
    ),
    "faults of a real etcd": SideSubject(
        ("kv/test_failover.py", "kv/test_faults_against_etcd.py"),
        ("kv/test_failover.py::test_the_next_member_is_asked_when_the_one_in_use_is_killed",),
    ),
    "logs": SideSubject(
        ("replay/",), ("replay/test_etcd_variants.py::test_complete_logs_show_that_a_member_has_lost_data",)
    ),
    "leases": SideSubject(("lease/",), ("lease/test_lease_story.py::test_real_logs_give_the_time_and_the_errors",)),
    "programs": SideSubject(("programs/",), ("programs/test_levels.py::test_a_correct_program_passes",)),
    "nbgrader": SideSubject(
        ("grading/test_nbgrader.py",),
        ("grading/test_nbgrader.py::test_a_class_is_graded_from_its_release_to_the_feedback",),
    ),
    "quizzes": SideSubject(
        ("grading/test_quiz", "course/test_quiz_cell.py", "browser/test_quiz.py"),
        ("grading/test_quiz.py::test_the_results_reach_the_table_the_reports_and_the_gradebook",),
    ),
}
"""Dask is not listed, because it has only one test."""

PROTECTED = (
    # Points, and the sandbox
    "grading/",
    # Masking
    "replay/test_masking.py",
    # Saved data
    "compatibility/",
    "serve/test_data_dir.py",
    "serve/test_damaged_folder.py",
    "website/test_loading.py",
)
"""CI runs all cases of these tests, unless a side subject names them more precisely."""

VARIANTS = ("seed", "seeds", "first_seed", "size", "width", "height", "window", "theme", "scheme", "is_dark")
"""If cases of a slower test differ only in parameters with these names, CI runs one of them."""

_WHOLE_USES = tuple(name for subject in SIDE_SUBJECTS.values() for name in subject.whole_use)
_AT_THE_SIDE = tuple(name for subject in SIDE_SUBJECTS.values() for name in subject.tests)


def is_protected(test: str) -> bool:
    return _longest_start(test, PROTECTED) > _longest_start(test, _AT_THE_SIDE)


def is_left_to_the_night(test: str) -> bool:
    """Return whether a slower test belongs to a side subject, and is not its whole use."""
    return test.startswith(_AT_THE_SIDE) and not test.startswith(_WHOLE_USES) and not is_protected(test)


def _longest_start(test: str, names: tuple[str, ...]) -> int:
    return max((len(name) for name in names if test.startswith(name)), default=0)
