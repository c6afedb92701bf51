"""Hand the answers of one judge's bank to another judge."""

import inspect
import tomllib
from pathlib import Path

from check.changes import CHANGES
from course.pages import page_of
from raft_lab import Server
from raft_lab.check.directed_runs.directed_run import CRASH, FOLLOWER, LEADER
from raft_lab.course.capstone.exercise import all_directed_runs
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.partner import Partner
from raft_lab.course.capstone.search import MistakeSearch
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
    search = MistakeSearch(_Subclass(server), all_directed_runs(0))
    if found := search._any_mistake(CRASH, CRASH):
        return found.broken.mistake.name
    # Unlike a page, a subclass keeps a part of its own leader beside the engine's, so that mix may stall.
    found = search._any_mistake(FOLLOWER, CRASH)
    return found.broken.mistake.name if found and found.broken.mistake.kind.is_unsafe else ""
