"""Hand the answers of one judge's bank to another judge, and shorten the capstone's check."""

import inspect
import tomllib
from contextlib import AbstractContextManager
from pathlib import Path
from unittest.mock import patch

from check.changes import CHANGES
from course.pages import page_of
from raft_lab import Server
from raft_lab.check.directed_runs.directed_run import CRASH, FOLLOWER, LEADER
from raft_lab.course import YOUR_RAFT
from raft_lab.course.capstone import exercise
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.partner import Partner
from raft_lab.course.capstone.search import FoundMistake, MistakeSearch
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.one_page import raft

HERE = Path(__file__).parent
PAGE_EDITS = {name: change for name, change in CHANGES.items() if "edits" in change}
for _file in sorted(HERE.glob("pages/unsafe_*.toml")):
    PAGE_EDITS |= tomllib.loads(_file.read_text(encoding="utf-8"))


def our_page_with(edits: list[list[str]]) -> type:
    """Return Raft on one page with these replacements, each a pair of an old and a new text."""
    source = inspect.getsource(raft)
    for old, new in edits:
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    return page_of(source)


def only_runs(*names: str) -> AbstractContextManager:
    """Let the capstone's check play only those of its runs whose functions have these names. By default, all play."""

    def search(page, runs):
        chosen = [run for run in runs if not names or getattr(run.play, "func", run.play).__name__ in names]
        assert chosen, names
        return MistakeSearch(page, chosen)

    return patch.object(exercise, "MistakeSearch", search)


def verdict_in(page: type, *runs: str) -> CapstoneVerdict:
    """Check a page in the runs that are known to show its mistake. The whole check takes seconds."""
    with only_runs(*runs):
        return YOUR_RAFT.check(page)


class _HastySearch(MistakeSearch):
    def first_mistake(self, written: int) -> FoundMistake | None:
        return self._any_mistake(written, written) or super().first_mistake(written)


def first_verdict(page: type) -> CapstoneVerdict:
    """Check a page, but do not look behind its first mistake for one in an earlier stage."""
    with patch.object(exercise, "MistakeSearch", _HastySearch):
        return YOUR_RAFT.check(page)


class _Subclass(PageAnswer):
    """Lets a subclass of `Server` take the place of a page."""

    def server(self, stage: int, entries_per_message: int) -> type[Server]:
        members = {"max_entries_per_message": entries_per_message}
        if stage < LEADER:
            members |= {name: vars(Partner)[name] for name in ("on_heartbeat_timeout", "on_append_entries_reply")}
        return type(self._page.__name__, (self._page,), members)

    def own_fields(self, functions: tuple[str, ...] | None = None) -> tuple[str, ...]:
        return ()

    def fields_of_entries(self) -> tuple[str, ...]:
        return ()


def mistake_in_stories(server: type[Server]) -> str:
    """Return the kind of the first mistake that the capstone's runs show in a subclass of `Server`, or ''."""
    search = MistakeSearch(_Subclass(server), exercise.all_directed_runs(0))
    if found := search._any_mistake(CRASH, CRASH):
        return found.broken.mistake.name
    # Unlike a page, a subclass keeps a part of its own leader beside the engine's, so that mix may stall.
    found = search._any_mistake(FOLLOWER, CRASH)
    return found.broken.mistake.name if found and found.broken.mistake.kind.is_unsafe else ""
