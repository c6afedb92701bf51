"""Decide how much of our own code a trace may show. Some of it is the answer to a task of the course."""

import os
import sys
from collections.abc import Callable
from contextlib import suppress
from enum import StrEnum, auto
from pathlib import Path
from types import CodeType

from raft_lab.base.assigned import is_in_a_handout

NO_ANSWERS_VARIABLE = "RAFT_LAB_NO_ANSWERS"  # an instructor sets it for a hub
NO_ANSWERS_FILE = "no-answers.txt"  # a browser has no such variables, so the site has this file beside its lessons
_UNSET = ("", "0", "false", "no")

PAGE = "page"
"""Stands for all methods of Raft on one page."""
OF_THE_CAPSTONE = frozenset({PAGE, "become_leader", "on_heartbeat_timeout"})
"""The page, and the engine's methods that play those of its stages for which no other lesson asks."""
ANSWERS = OF_THE_CAPSTONE | frozenset(
    {
        *("on_election_timeout", "campaign", "observe_term", "steps_down", "replicate", "follow"),
        *("on_client_request", "send_append_entries", "replicate_new_entry", "_entries_message"),
        *("on_append_entries_reply", "note_match", "hear"),
        *("log_is_up_to_date", "on_request_vote", "may_vote_for", "on_request_vote_reply", "tally"),
        *("on_append_entries", "store_entries", "log_matches", "conflicts", "known_match"),
        *("refuse_entries", "retry_from", "advance_commit_index", "may_commit"),
        *("on_compact", "persist", "crashed", "on_install_snapshot", "keeps_tail", "has_quorum", "after_commit"),
        *("apply_in_session", "was_applied", "answer_reads", "is_confirmed", "may_take_read_index", "choose"),
    }
)
"""Our methods that students write themselves. A test compares this with the tasks."""


class Disclosure(StrEnum):
    """How one of our methods is shown."""

    OPEN = auto()
    FOLDED = auto()  # its lines appear only on request
    WITHHELD = auto()  # only its name and its effects


IN_A_LESSON: list[Callable[[str], Disclosure]] = []
"""The course adds a function that decides about one of the `ANSWERS` in the running notebook."""


def are_turned_off(lessons: Path) -> bool:
    """Return whether an instructor has turned off our answers, everywhere or for a folder of lessons."""
    is_set = os.environ.get(NO_ANSWERS_VARIABLE, "").strip().lower() not in _UNSET
    return is_set or os.path.exists(lessons / NO_ANSWERS_FILE)  # noqa: PTH110  raises no error


def disclosure_of(code: CodeType) -> Disclosure:
    """Return how to show one of our own functions, here and now."""
    name = PAGE if Path(code.co_filename).parts[-2:] == ("one_page", "raft.py") else code.co_name
    if name not in ANSWERS:
        return Disclosure.OPEN
    if any(are_turned_off(folder) or is_in_a_handout(folder) for folder in _folders_of_the_program()):
        return Disclosure.WITHHELD
    return next((decide(name) for decide in IN_A_LESSON), Disclosure.OPEN)


def _folders_of_the_program() -> list[Path]:
    """Return the current folder, and that of the running script, which may have been started from elsewhere."""
    script = getattr(sys.modules.get("__main__"), "__file__", None)
    folders = [Path(script).parent] if isinstance(script, str) else []
    with suppress(OSError):  # the current folder was deleted
        folders.append(Path.cwd())
    return folders
