"""Give each step of a finished run to Raft's own handler, too, and note on the step where the results differ.

Every such step gets a note, because a harmless difference can come before the harmful one. No note names a cause: the
comparison of one step cannot prove that.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import fields, replace
from itertools import product
from typing import Any

from raft_lab.check.compare.case import Case, Contrast, compare_values
from raft_lab.check.compare.claims import CLAIMS
from raft_lab.check.compare.situations.situation import situation_of
from raft_lab.raft import Outcome, State, messages as rpc
from raft_lab.raft.own_messages import USUAL_KINDS, is_own
from raft_lab.sim import Step, Transition, step_notes
from raft_lab.sim.narration.key_steps.causes import usual_effect
from raft_lab.sim.traits import ServerTraits

_ABOUT_REPLIES = ("vote", "answer")  # claims that mean nothing for a message of the class's own
_ABOUT_COMMITS = ("commit", "state machine")
_NOT_ON_A_PAGE = ("reads", "notes", "other fields")  # claims about fields that a page does not have
_LEFT_OPEN: dict[type, tuple[str, ...]] = {  # fields in which the claims allow a choice
    rpc.AppendEntries: ("prev_log_index", "prev_log_term", "entries", "leader_commit", "reads"),
    rpc.AppendEntriesReply: ("conflict_index",),
}


def note_departures(run: Sequence[Step], *, reveals_raft: bool) -> None:
    """Note the steps in which a server differs from Raft. Only with `reveals_raft` do the notes say what Raft does."""
    # A choice that Raft leaves to a whole design is worth a note only if nothing else differs.
    for step, about, contrast in list(_departures(run, is_free=True)) or _departures(run, is_free=False):
        traits = ServerTraits(step.world.behaviour)
        if reveals_raft:
            mark = f"This step differs from {traits.algorithm}. {contrast.expected} {contrast.found}"
            step_notes.departures[step] = step_notes.Departure(about, mark, is_in_caption=True)
        elif step.action and not (contrast.is_habit or traits.is_relative):
            step_notes.departures[step] = step_notes.Departure(about, _deed(contrast, step.action.actor))


def differing_steps(run: Sequence[Step]) -> Iterator[tuple[Step, str]]:
    """Yield each step that differs from Raft's, with what the server does there. Harmless habits come last."""
    habits = []
    for step, _, contrast in list(_departures(run, is_free=True)) or _departures(run, is_free=False):
        found = step, _deed(contrast, step.action.actor if step.action else "").removeprefix("In this step, ")
        if contrast.is_habit:
            habits.append(found)
        else:
            yield found
    yield from habits


def broken_claims(step: Step, usual: Transition, effect: Transition, *, is_free: bool) -> dict[str, str]:
    """Return the claims that an effect of a step breaks, each with what the server does. Habits do not count.

    Args:
        step: the step.
        usual: what Raft does in its place.
        effect: what the step has done, or might have done.
        is_free: see `Case`.
    """
    name = step.action.actor if step.action else ""
    failures = ((about, each) for about, each in _failures(step, usual, effect, is_free) if not each.is_habit)
    return {about: _deed(contrast, name).removeprefix("In this step, ") for about, contrast in failures}


def _deed(contrast: Contrast, name: str) -> str:
    """Return only what the server does, as a sentence of its own."""
    deed = contrast.found.removeprefix("with your code, ").replace("your code", name).replace("your ", f"{name}'s ")
    return f"In this step, {deed}"


def _departures(run: Sequence[Step], is_free: bool) -> Iterator[tuple[Step, str, Contrast]]:
    """Yield each step that differs from Raft's, with the most important claim that fails in it."""
    for step in run:
        usual = usual_effect(step)
        if usual and (failed := next(_failures(step, usual, step.transition, is_free), None)):
            yield step, *failed


def _failures(step: Step, usual: Transition, effect: Transition, is_free: bool) -> Iterator[tuple[str, Contrast]]:
    """Yield the claims that fail with an effect of a step, the most important first."""
    if step.parent is None or step.action is None:
        return
    situation = situation_of(step.parent.world, step.action)
    expected, actual = _outcome(usual, step.action.actor), _outcome(effect, step.action.actor)
    if situation is None or expected == actual:
        return
    situation = replace(situation, state=_as_raft_sees_it(situation.state))
    case, of_raft = Case(situation, expected, actual, is_free), Case(situation, expected, expected, is_free)
    yield from _failures_in(case, of_raft, ServerTraits(step.world.behaviour))
    if contrast := _sent_sooner(expected, actual):
        yield "disk", contrast


def _outcome(effect: Transition, name: str) -> Outcome:
    sent = tuple(map(without_added_fields, effect.sent))
    return Outcome(_as_raft_sees_it(effect.world.servers[name]), sent, bool(effect.timer_reset), effect.answers)


def _as_raft_sees_it(state: State) -> State:
    return replace(state, waiting=tuple(map(without_added_fields, state.waiting)))


def without_added_fields(message: Any) -> Any:
    """Return Raft's message of the same name, if there is one. A class or a page may add fields to it."""
    kind = USUAL_KINDS.get(type(message).__name__, type(message))
    if kind is type(message):
        return message
    return kind(**{field.name: getattr(message, field.name) for field in fields(kind)})


def _failures_in(case: Case, of_raft: Case, traits: ServerTraits) -> Iterator[tuple[str, Contrast]]:
    left_out = _NOT_ON_A_PAGE if traits.is_page else _ABOUT_REPLIES if is_own(case.message) else ()
    claims = {**CLAIMS, "other fields": _other_fields}
    if _only_lags(case):  # that is harmless, so it must not hide another difference
        for about in _ABOUT_COMMITS:
            claims[about] = claims.pop(about)  # now it comes last
    for about, claim in claims.items():
        # An earlier mistake can leave a state that a claim cannot read, or in which even Raft's step fails it.
        with suppress(LookupError, StopIteration, AssertionError):
            if about not in left_out and (contrast := claim(case)) and not claim(of_raft):
                yield about, contrast


def _only_lags(case: Case) -> bool:
    """Return whether the class puts off committing or applying entries, but takes nothing back."""
    old, own, usual = case.before, case.actual.state, case.expected.state
    return old.last_applied <= own.last_applied < usual.last_applied and own.commit_index <= usual.commit_index


def _sent_sooner(expected: Outcome, actual: Outcome) -> Contrast | None:
    """Name a message that still waits for the disk in Raft. The claims do not see those of earlier steps."""
    for message in actual.messages:
        if message in expected.state.waiting and message not in expected.messages:
            what = f"{type(message).__name__} to {message.dst}"
            return Contrast(f"The {what} should still wait for the disk;", f"your code sends the {what} now.")
    return None


def _other_fields(case: Case) -> Contrast | None:
    """Compare the fields of messages that no claim covers, such as the entries in a vote of Paxos."""
    for usual, own in product(case.expected.messages, case.actual.messages):
        if (type(usual), usual.dst) != (type(own), own.dst) or own in case.expected.messages:
            continue
        releases_reads = isinstance(own, rpc.AppendEntries) and own.reads  # their answers rely on the other fields
        left_open = _LEFT_OPEN.get(type(own), ()) if case.is_free and not releases_reads else ()
        for name in (field.name for field in fields(own) if field.name not in left_open):
            subject = f"The field {name} of the {type(own).__name__} to {own.dst}"
            if contrast := compare_values(subject, *(_in_words(getattr(m, name)) for m in (usual, own))):
                return contrast
    return None


def _in_words(value: object) -> str:
    return f"[{', '.join(map(str, value))}]" if isinstance(value, tuple) else str(value)
