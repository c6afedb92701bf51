"""Say what is known about marked lines. No sentence calls a line wrong, or tells a value that would repair it."""

from collections.abc import Iterable, Sequence

from raft_lab.base.words import names
from raft_lab.sim.why.cause import BADGES
from raft_lab.sim.why.comparing import ANSWERS, SENT, TIMER, Comparison, Part, in_order
from raft_lab.sim.why.suspects import Suspect
from raft_lab.sim.why.switches import How, Switch

NOT_REPEATED = "The lab has not tried other decisions, because to repeat this code might change your data."
HAS_CHANGED = "The lab has not tried other decisions, because this code now does something else."
_MAX_PARTS = 2
_MAX_CODE_CHARS = 60  # in one sentence


def what_happened(comparison: Comparison) -> str:
    """Return how a step differs from Raft's, as a part of a sentence."""
    if comparison.deed:
        return f"unlike in Raft, {comparison.deed.removesuffix('.')}"
    return f"{comparison.server} differs from Raft in {_parts_in_words(comparison.own.parts, comparison)}"


def about_lines(group: Sequence[Suspect], comparison: Comparison) -> str:
    """Return the sentence on some lines with the same standing."""
    first, badges = group[0], list(BADGES[: len(group)])
    if first.repair is None:
        if first.is_idle:
            return f"Nothing uses the result of {_either(badges)}, and no field changes there."
        if first.distance is None:
            return f"{names(badges)} also ran in this step."
        return f"What differs from Raft depends on {names(badges)}."
    switches = [each.repair.switch for each in group if each.repair]
    verb = "could" if any(each.how is How.REPLACE for each in switches) else "would"
    if first.repair.is_whole:
        return f"If {_changes(switches)}, {comparison.server} {verb} have followed Raft’s rules here."
    left = {part._replace(place=0, field="") for part in first.repair.left.parts}
    if repaired := [part for part in comparison.own.parts if part._replace(place=0, field="") not in left]:
        parts = _parts_in_words(repaired, comparison)
        return f"If {_changes(switches)}, {comparison.server} {verb} have agreed with Raft in {parts}, but not in all."
    return f"If {_changes(switches)}, {comparison.server} {verb} have differed less from Raft."


def about_a_method(name: str, undone: Sequence[Part], comparison: Comparison) -> str:
    """Return the sentences on a method in which no line stands out."""
    if not undone:
        return f"`{name}` ran in this step. Is a test or another line missing there?"
    part, server = undone[0], comparison.server
    if part.name == SENT:
        deed = f"sends {part.recipient} {'another' if part.place else 'its'} {part.kind} here, and {server} does not"
    elif part.name == TIMER:
        deed = f"restarts the election timer here, and {server} does not"
    elif part.name == ANSWERS:
        deed = f"answers a client here, and {server} does not"
    else:
        deed = f"changes `{part.name}` here, but {server}’s stays as it was"
    return f"Raft {deed}. Is a line missing in `{name}`?"


def _changes(switches: Sequence[Switch]) -> str:
    """Return some switches as alternatives. If their code is long, only their badges name them."""
    codes = ["" if each.how is How.SKIP else each.site.text for each in switches]
    has_room = sum(map(len, codes)) <= _MAX_CODE_CHARS and not any("`" in code for code in codes)
    noun = "a value" if any(each.how is How.REPLACE for each in switches) else "a condition"
    subjects = [_subject(each, badge, "" if has_room else noun) for each, badge in zip(switches, BADGES, strict=False)]
    predicates = [_predicate(each, has_room) for each in switches]
    if len(set(predicates)) == 1:
        subjects[1:] = subjects[1:] if has_room else BADGES[1 : len(switches)]
        return f"{_either(subjects)} {predicates[0]}"
    return ", or ".join(f"{subject} {predicate}" for subject, predicate in zip(subjects, predicates, strict=True))


def _subject(switch: Switch, badge: str, noun: str) -> str:
    return badge if switch.how is How.SKIP else f"{noun or f'`{switch.site.text}`'} in {badge}"


def _predicate(switch: Switch, is_quoted: bool) -> str:
    if switch.how is How.FLIP and is_quoted:  # otherwise, a reader would take the truth for that of the whole line
        return f"had been {str(switch.truth).lower()}{'' if switch.turn is None else ' one more time'}"
    return "had not run" if switch.how is How.SKIP else "had been different"


def _either(words: Sequence[str]) -> str:
    return f"{', '.join(words[:-1])} or {words[-1]}" if len(words) > 1 else words[0]


def _parts_in_words(parts: Iterable[Part], comparison: Comparison) -> str:
    ordered = sorted(in_order(parts), key=comparison.follows_from_the_role)
    return names(list(dict.fromkeys(map(_part_in_words, ordered)))[:_MAX_PARTS])


def _part_in_words(part: Part) -> str:
    if part.name == SENT:
        return f"its {part.kind} to {part.recipient}"
    return {TIMER: "its election timer", ANSWERS: "its answers to clients"}.get(part.name, f"its `{part.name}`")
