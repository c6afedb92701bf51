"""Tell a page's mistake from the confusion that the engine causes when it plays stages that the page has written.

The engine keeps none of the page's own fields up to date, and must guess those of its messages. So a right page can
take a wrong step beside it. But an own field must not excuse every mistake, or one counter would hide them all.

The runs of the whole page show which fields the engine neglects, and which values those fields can have. A wrong step
is tried again with each of these values. If it always does the same, the mistake is the page's.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import fields, replace
from typing import Any, NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.base.values import FrozenMap
from raft_lab.check.directed_runs.directed_run import LEADER
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import event_of
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.stages import page_handles
from raft_lab.one_page import raft
from raft_lab.one_page.fields import OwnFields
from raft_lab.one_page.messages import EXTENDED
from raft_lab.raft import Message, Outcome, State
from raft_lab.raft.state import OWN_FIELDS
from raft_lab.sim.actions import Action, Crash, Deliver
from raft_lab.sim.behaviour import Behaviour

_INDEXES = {"next_index", "match_index"}


class OwnStep(NamedTuple):
    """A step in a run in which all written stages play."""

    old: State
    action: Action
    outcome: Outcome


class NeglectedFields:
    """The fields of a page's servers and messages that may be wrong because the engine plays.

    Args:
        page: the student's page.
        own_steps: the steps in the runs of all written stages.
        playing: how many of those stages play now.
    """

    def __init__(self, page: PageAnswer, own_steps: Collection[OwnStep], playing: int) -> None:
        self._own_steps = own_steps
        self._of_state: set[str] = set()
        self._of_messages: set[str] = set()
        self._of_entries: set[str] = set()
        self._needs_own_start = False  # whether its leader has indexes that the engine's candidate does not set
        for old, action, outcome in own_steps:
            before, after = _own_fields(old), _own_fields(outcome.state)
            unknown = _unknown_fields(action)
            self._of_messages |= unknown
            is_replaced = not page_handles(action, playing)
            if is_replaced and isinstance(action, Crash):
                self._of_state |= after.keys()  # the page saves them, but the engine does not
            elif is_replaced or unknown:
                self._of_state |= {name for name, _ in before.items() ^ after.items()}
            if playing == LEADER and outcome.state.is_leader and not _INDEXES.isdisjoint(after):
                self._needs_own_start = True
        if "log" in self._of_state:  # the lab's entries do not say everything about the page's
            self._of_state.remove("log")
            self._of_entries.update(page.fields_of_entries())

    def may_cause(self, wrong: ServerStep, used: Collection[str], is_unsafe: bool) -> bool:
        """Return whether these fields may be the reason for a wrong step.

        Args:
            wrong: the step.
            used: the added names that its code mentions.
            is_unsafe: whether it may do harm. Other mistakes, such as a refusal, are often the page's answer to a value
                that does not fit. No value from another run may fit either, so a mention of the field is enough.
        """
        if self._of_entries.intersection(used):
            return True
        is_mentioned = not (self._of_state | self._of_messages).isdisjoint(used)
        if not is_unsafe and (is_mentioned or self._needs_own_start):
            return True
        if isinstance(wrong.action, Crash):
            return False
        server = wrong.before.behaviour
        effect = _visible_effect(server, wrong.old, wrong.action)
        return any(_visible_effect(server, *variant) != effect for variant in self._with_other_values(wrong))

    def _with_other_values(self, wrong: ServerStep) -> Iterator[tuple[State, Action]]:
        """Yield a step's state and action, with the values that the fields had in the whole page's runs."""
        tried = set()
        kept = tuple((name, value) for name, value in _own_fields(wrong.old).items() if name not in self._of_state)
        for old, action, _ in self._own_steps:
            if type(old.role) is not type(wrong.old.role):
                continue
            of_state = _only(_own_fields(old), self._of_state)
            of_message = _only(_extra(action), self._of_messages) if _kind_of(action) == _kind_of(wrong.action) else ()
            if (of_state, of_message) not in tried:
                tried.add((of_state, of_message))
                state = replace(wrong.old, extra=FrozenMap({OWN_FIELDS: kept + of_state}))
                yield state, _with_fields(wrong.action, of_message)


def _own_fields(state: State) -> dict[str, Any]:
    return dict(state.extra.get(OWN_FIELDS, ()))


def _extra(action: Action) -> dict[str, Any]:
    """Return what the lab's fields do not say about the message that arrives, if one does."""
    return dict(getattr(action.message, "extra", ())) if isinstance(action, Deliver) else {}


def _unknown_fields(action: Action) -> set[str]:
    """Return the added fields of the message that arrives. The host can fill in its sender and its receiver."""
    if not isinstance(action, Deliver):
        return set()
    usual = getattr(raft, _kind_of(action))._fields
    addresses = (action.message.src, action.message.dst)
    return {name for name, value in _extra(action).items() if name not in usual and value not in addresses}


def _only(values: Mapping[str, Any], names: Collection[str]) -> OwnFields:
    return tuple((name, value) for name, value in values.items() if name in names)


def _kind_of(action: Action) -> str:
    return type(action.message if isinstance(action, Deliver) else action).__name__


def _usual_fields(m: Message) -> dict[str, Any]:
    return {field.name: getattr(m, field.name) for field in fields(m) if field.name != "extra"}


def _with_fields(action: Action, values: OwnFields) -> Action:
    if not (values and isinstance(action, Deliver)):
        return action
    extended = EXTENDED[_kind_of(action)]
    return Deliver(extended(**_usual_fields(action.message), extra=tuple((_extra(action) | dict(values)).items())))


def _visible_effect(server: Behaviour, state: State, action: Action) -> object:
    """Return what a step does, apart from the page's own fields. If it fails, return None."""
    try:
        outcome = server.step(state, event_of(action), 0)
    except HandlerError:
        return None
    sent = [_usual_fields(m) for m in outcome.messages]
    return replace(outcome.state, extra=FrozenMap()), sent, outcome.timer_reset, outcome.answers
