"""Sum up crashes and restarts, and what the servers forget in them."""

from collections.abc import Iterator, Sequence

from raft_lab.base.words import names
from raft_lab.sim import actions
from raft_lab.sim.narration.captions.choice import Caption
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.key_steps.logs import data_in_words
from raft_lab.sim.narration.key_steps.phrases import contents, sentences, they

_MAX_LOSSES = 3
_VERBS = {
    "crash": ("crashes", "crash"),
    "restart": ("restarts", "restart"),
    "both": ("crashes and restarts", "crash and restart"),
    "wipe": ("starts with an empty disk", "start with empty disks"),
}


def outage_caption(steps: Sequence[ServerStep], own: Caption) -> Caption:
    """Tell a row of crashes and restarts. `own` is the caption of the last one."""
    by_fate: dict[str, list[str]] = {}
    for name in dict.fromkeys(step.name for step in steps):
        by_fate.setdefault(_fate([step for step in steps if step.name == name]), []).append(name)
    headline = ", and ".join(they(servers, *_VERBS[fate]) for fate, servers in by_fate.items())
    is_in_turn = len(by_fate.get("both", ())) > 1 and all(len(step.done.world.crashed) <= 1 for step in steps)
    headline += ", one at a time." if is_in_turn else "."
    leaders = [step for step in steps if step.old.is_leader]
    led = f"{leaders[-1].name} was the leader of term {leaders[-1].old.current_term}." if leaders else ""
    losses = [loss for loss in map(_loss, steps) if loss][-_MAX_LOSSES:]
    is_alone = len({step.name for step in steps}) == 1
    usual = own.reason if is_alone else "A crash empties the memory, and leaves only what is on disk."
    return Caption(headline, sentences([led, *(losses or [usual]), _rebuilt(steps)]))


def _fate(steps: Sequence[ServerStep]) -> str:
    if isinstance(steps[-1].action, actions.Crash):
        return "crash"
    if any(isinstance(step.action, actions.Wipe) for step in steps):
        return "wipe"
    return "both" if len(steps) > 1 else "restart"


def _loss(step: ServerStep) -> str:
    lost = list(_forgotten(step))
    verb = "loses its disk, and with it" if isinstance(step.action, actions.Wipe) else "forgets"
    return f"{step.name} {verb} {names(lost)}." if lost else ""


def _forgotten(step: ServerStep) -> Iterator[str]:
    """Yield what a server loses of the state that is meant to survive a crash."""
    old, new = step.old, step.new
    if new.current_term < old.current_term:
        yield f"its term ({old.current_term})"
    if old.voted_for and new.voted_for is None:
        yield f"its vote for {'itself' if old.voted_for == step.name else old.voted_for}"
    if step.diff.deleted:
        yield contents(old.log, step.diff.deleted, step.before)


def _rebuilt(steps: Sequence[ServerStep]) -> str:
    """Say what the restarted servers have loaded from the last one's snapshot, if it has one."""
    snapshot = steps[-1].new.log.snapshot
    restarts = [
        step for step in steps if isinstance(step.action, actions.Restart) and step.new.log.snapshot == snapshot
    ]
    servers = {step.name for step in restarts if step.new.machine == snapshot.machine}
    data = data_in_words(snapshot.machine.data, steps[-1].before)
    if not (servers and snapshot.last_included_index and data):
        return ""
    return f"{they(servers, 'loads', 'load')} the snapshot, which has {data}."
