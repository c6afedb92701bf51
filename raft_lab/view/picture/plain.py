"""A cluster as plain text."""

from collections.abc import Iterator

from raft_lab.base.showing import shortened
from raft_lab.base.words import inflected
from raft_lab.raft import State
from raft_lab.raft.derived_classes import HANDLERS_OF
from raft_lab.sim import Step
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.view.lab.encoding.badge import YOUR_CODE, badge_of
from raft_lab.view.lab.encoding.relatives import name_of_relative

_ENTRIES_IN_TEXT = 6  # how many of the latest entries of a log the text shows
_VIOLATIONS_IN_TEXT = 6


def text(cluster: BaseCluster) -> str:
    """Describe the current step in a few lines of text."""
    now = cluster.now
    lines = [f"Step {now.id}, {now.schedule.now_us / 1000:.1f} ms. {now.sentence}"]
    if relative := label_of_relative(now):
        lines.append(f"  {relative}")
    elif cluster.modified:
        lines.append(f"  {label_of(cluster.modified)}")
    for state in cluster.world.servers.values():
        role = cluster.world.role(state.id)
        vote = f"vote {state.voted_for}" if state.voted_for else "no vote"
        lines.append(f"  {state.id:<4}{role:<10} term {state.current_term:<3} {vote:<9} log {_log_text(state)}")
    violations = dict.fromkeys(str(violation) for _, violation in cluster.violations)  # many steps repeat the same ones
    notes = [*_network_notes(cluster), *shortened(list(violations), _VIOLATIONS_IN_TEXT)]
    lines.append("  " + "; ".join(notes))
    return "\n".join(lines)


def _log_text(state: State) -> str:
    """Return a server's latest entries as `index:command(term)`, with a tick after each committed one."""
    log = state.log
    first_shown = max(log.first_index, log.last_index - _ENTRIES_IN_TEXT + 1)
    words = ["…"] if first_shown > log.first_index else []
    for index, entry in enumerate(log.after(first_shown - 1), first_shown):
        tick = "✓" if index <= state.commit_index else ""
        words.append(f"{index}:{entry.value}({entry.term}){tick}")
    return "  ".join(words) or "empty"


def _network_notes(cluster: BaseCluster) -> Iterator[str]:
    count = len(cluster.schedule.flights)
    yield f"{count} {inflected(count, 'message')} in flight"
    if cuts := sorted(cluster.world.cuts):
        yield "links cut: " + ", ".join(f"{src}→{dst}" for src, dst in cuts)
    if latencies := sorted(cluster.schedule.latencies.items()):
        yield "latency: " + ", ".join(f"{src}→{dst} {us / 1000:g} ms" for (src, dst), us in latencies)


def label_of_relative(step: Step) -> str:
    """Return the name of a relative of Raft, and how the servers differ from it. For Raft itself, return ""."""
    name = name_of_relative(step.world)
    changes = badge_of(step) if name else ""
    return f"{name} ({changes})" if changes else name


def label_of(modified: str) -> str:
    """Say how the servers differ from ours. A student's own handlers may be Raft, so they are no modification."""
    if modified.startswith(YOUR_CODE):
        return f"running {modified}"
    return f"running the {modified}" if modified.startswith(HANDLERS_OF) else f"modified Raft: {modified}"
