"""The badge in a lab's band, which says how the servers differ from Raft."""

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.words import names
from raft_lab.raft.derived_classes import BORROWING, HANDLERS_OF, WITHOUT
from raft_lab.sim import Step
from raft_lab.sim.switches.names import clause_name
from raft_lab.sim.tape import UNTIL_STEP
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.encoding.relatives import name_of_relative

YOUR_CODE = "your code"
_MOST_UNCOUNTED = 2  # borrowed methods. A lab may cut off a longer list, so its number comes first.

# Readers meet these faults before they learn the names of the rules that prevent them.
_PLAIN_WORDS = {
    WITHOUT + "a tail must fit the snapshot": "a follower keeps any entries after a snapshot",
    WITHOUT + "refuse older terms": "a follower obeys an old leader",
    WITHOUT + "read-index round": "a leader answers from memory",
    WITHOUT + "session de-duplication": "a retry counts as a new request",
}


def badge_of(step: Step) -> str:
    """Return `step.modified` in the reader's words. The name of a relative has a badge of its own."""
    is_relative = bool(name_of_relative(step.world))
    traits = ServerTraits(step.world.behaviour)
    if not is_relative and not traits.is_page and traits.declared_promises is not None:
        return ""  # such servers do not claim to be Raft
    modified = _without_name_of_relative(step) if is_relative else step.modified
    if traits.is_own_raft:
        modified = _in_words_for_the_author(modified, traits)
    parts = modified.split(", ")
    if parts[0].startswith(HANDLERS_OF) and is_the_readers(step.world.behaviour):
        parts[0] = YOUR_CODE
    elif parts[0].startswith(HANDLERS_OF) and traits.is_page:
        parts[0] = "Raft on one page"
    return ", ".join(_PLAIN_WORDS.get(part) or _with_name_of_clause(part) for part in parts)


def _in_words_for_the_author(modified: str, traits: ServerTraits) -> str:
    """Return the words for a student's own Raft. Before the first task, it has no code of theirs."""
    borrowed = traits.server.borrowed
    if len(borrowed) > _MOST_UNCOUNTED:
        modified = modified.replace(
            BORROWING + names(borrowed), f"with {len(borrowed)} of our methods: {names(borrowed)}"
        )
    if traits.is_unfinished and not traits.server.written:
        _, _, others = modified.partition(", ")
        return ", ".join(filter(None, ["an unfinished Raft", others]))
    return modified


def _with_name_of_clause(part: str) -> str:
    """Call a switch that strikes out a clause by that clause's name, even if it has an older one."""
    change, until, last_step = part.partition(UNTIL_STEP)
    clause = clause_name(change.removeprefix(WITHOUT)) if change.startswith(WITHOUT) else ""
    return f"{WITHOUT}“{clause}”{until}{last_step}" if clause else part


def _without_name_of_relative(step: Step) -> str:
    """Return how the servers differ from our own version of their algorithm, now and at earlier steps."""
    behaviour = step.world.behaviour
    own_names = {ServerTraits(behaviour).known_as, *str(ServerTraits(behaviour).quorums).split(", ")}
    periods = []
    for period in step.modified.split("; "):
        changes, until, last_step = period.partition(UNTIL_STEP)
        if others := [change for change in changes.split(", ") if change not in own_names]:
            periods.append(", ".join(others) + until + last_step)
    return "; ".join(periods)


def is_the_readers(behaviour: object) -> bool:
    """Return whether the reader wrote a class. In the grader, a class with a `sandbox` stands in for the reader's."""
    return isinstance(behaviour, type) and (ServerTraits(behaviour).is_sandboxed or not is_all_ours(behaviour))
