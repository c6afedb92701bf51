"""Give each episode its caption."""

from collections.abc import Sequence

from raft_lab.base.words import names
from raft_lab.raft import Candidate, Noop, messages as rpc
from raft_lab.sim import step_notes
from raft_lab.sim.narration.captions.choice import Caption, with_curly_apostrophes
from raft_lab.sim.narration.captions.conditions import running_leaders
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.key_steps import clients, logs
from raft_lab.sim.narration.key_steps.causes import departs_from_raft
from raft_lab.sim.narration.key_steps.elections import election_caption, other_leader
from raft_lab.sim.narration.key_steps.episodes import Episode, Kind, at_server
from raft_lab.sim.narration.key_steps.outages import outage_caption
from raft_lab.sim.narration.key_steps.phrases import numbered, sentences, they
from raft_lab.sim.narration.key_steps.turns import circumstances
from raft_lab.sim.narration.narrator import narrate
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

_MAX_CANDIDATES = 3


def caption_for(episode: Episode, so_far: Sequence[Step]) -> Caption:
    """Return the caption of an episode. `so_far` has the steps of the run up to the one at which the picture stops."""
    own = _own_caption(episode.last)
    steps = [step for step in map(at_server, episode.steps) if step]
    if not steps:
        return own
    last = steps[-1]
    noted = filter(None, map(step_notes.departures.get, episode.steps if episode.is_turn else [episode.last]))
    departure = next(noted, None)  # it need not be the last step: a restart follows a crash that has lost too much
    if not _shows_all_of_raft(last.before):
        is_new_leader = last.traits.is_relative and last.diff.starts_leading_term
        rival = other_leader(last.new, so_far[-1].world) if is_new_leader else ""
        reason = with_curly_apostrophes(departure.words) if departure else own.reason
        return Caption(own.headline, sentences([reason, rival]))
    differs = departure is not None or (episode.is_turn and departs_from_raft(episode.last))
    is_request = isinstance(last.message, rpc.RequestVote | rpc.AppendEntries)
    # A sum of several steps would hide what this one server does.
    summary = None if differs and is_request else _summary(episode.kind, steps, own, so_far)
    headline, reason = summary or own
    context = circumstances(last) if episode.is_turn else ()
    if departure is None:
        parts = [reason, *context]
    elif departure.is_in_caption:
        parts = [*context, departure.words]
    else:  # the usual reason for a request assumes a correct receiver
        parts = [*context, departure.words] if is_request else [reason, *context, departure.words]
    return Caption(with_curly_apostrophes(headline), sentences(map(with_curly_apostrophes, parts)))


def _own_caption(step: Step) -> Caption:
    assert step.parent is not None
    assert step.action is not None
    sentence = narrate(step.parent.world, step.action, step.transition, step, tells_conditions=False)
    return Caption(sentence.headline, sentence.reason)


def _shows_all_of_raft(world: World) -> bool:
    """Return whether the states are Raft's, and complete. Otherwise only a step's own caption is known to be true."""
    traits = ServerTraits(world.behaviour)
    return not (traits.is_relative or traits.program or traits.is_read_from_logs or has_backup(world.behaviour))


def _summary(kind: Kind, steps: Sequence[ServerStep], own: Caption, so_far: Sequence[Step]) -> Caption | None:
    """Return a caption for all these steps, or None if the last one's `own` is the best."""
    last = steps[-1]
    if isinstance(last.message, rpc.InstallSnapshot) and last.diff.changes_log:
        return logs.installation_caption(last, last.message.snapshot, own)
    match kind:
        case Kind.ELECTION:
            return election_caption(last, so_far)
        case Kind.REQUEST:
            return clients.request_caption(steps, own)
        case Kind.COPYING:
            return logs.copying_caption(steps)
        case Kind.COMMIT | Kind.ANSWER:
            return clients.answer_caption(last, own)
        case Kind.ERASURE:
            return logs.erasure_caption(steps, own)
        case Kind.OUTAGE:
            return outage_caption(steps, own)
        case Kind.COMPACTION:
            return logs.compaction_caption(steps)
    return None


def opening_caption(step: Step) -> Caption:
    """Describe the situation in which a run begins: who leads, who is down, and how the logs differ."""
    world = step.world
    if not _shows_all_of_raft(world) or all(state.current_term == 0 for state in world.servers.values()):
        return Caption(step.sentence.headline, step.sentence.reason)
    leaders = [f"{leader.id} leads term {leader.current_term}" for leader in running_leaders(world)]
    states = world.servers.values()
    candidates = [state for state in states if isinstance(state.role, Candidate)][:_MAX_CANDIDATES]
    parts = [
        *(f"{state.id} is a candidate in term {state.current_term}." for state in candidates),
        f"{they(world.crashed, 'is', 'are')} down." if world.crashed else "",
        "Some links are cut." if world.cuts else "",
        logs.logs_in_words(world),
        _what_is_committed(world),
    ]
    return Caption(f"At first, {names(leaders) or 'there is no leader'}.", sentences(parts))


def _what_is_committed(world: World) -> str:
    log = world.ghosts.committed
    if log.last_index == 0:
        return "Nothing is committed yet."
    if [(index, entry.value) for index, entry in log] == [(1, Noop())]:
        return "Only entry 1 is committed, the no-op with which a leader begins."
    return f"The cluster has committed {numbered(range(1, log.last_index + 1))}."
