"""Group the steps of a run into episodes: the things that a person would name when they retell it."""

from collections.abc import Container, Hashable, Sequence
from enum import Enum, auto
from typing import NamedTuple

from raft_lab.raft import Candidate, messages as rpc
from raft_lab.raft.state import Applied, ReadDone
from raft_lab.sim import actions
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.tape import Step


class Kind(Enum):
    """What happens in an episode."""

    ELECTION = auto()
    REQUEST = auto()
    COPYING = auto()
    COMMIT = auto()
    ANSWER = auto()
    ERASURE = auto()
    OUTAGE = auto()  # crashes and restarts
    COMPACTION = auto()
    CHANGE = auto()  # of the network, the members or the rules, or a snapshot that replaces a log
    DETAIL = auto()  # worth telling only in a short run


class Episode(NamedTuple):
    """Steps that one caption tells.

    Attributes:
        kind: what happens.
        subject: what its steps have in common, such as a candidate and its term. With None, a step stays alone.
        steps: these steps, in order. Others may have happened between them.
        is_turn: whether the run goes wrong in it; see `causes.turns_of`.
    """

    kind: Kind
    subject: Hashable
    steps: list[Step]
    is_turn: bool = False

    @property
    def last(self) -> Step:
        """The step at which the picture stops."""
        return self.steps[-1]


_CHANGES = (
    *(actions.Partition, actions.Heal, actions.Cut, actions.Mend, actions.Pause, actions.Wake, actions.Stall),
    *(actions.Reconfigure, actions.TransferLeadership),
)


def at_server(step: Step) -> ServerStep | None:
    """Return what a step does to the server that acts in it, or None if no server acts."""
    if step.parent is None or step.action is None or step.action.actor not in step.parent.world.servers:
        return None
    return ServerStep(step.parent.world, step.action, step.transition)


def episodes_of(run: Sequence[Step], turns: Container[Step] = ()) -> list[Episode]:
    """Return the episodes in the order in which they end. A message that is among the `turns` gets one of its own."""
    episodes: list[Episode] = []
    for step in run:
        kind, subject = _topic_of(step)
        if step in turns and kind not in (Kind.OUTAGE, Kind.COMPACTION):
            kind, subject = kind or Kind.DETAIL, None
        if kind is None:
            continue
        position = _position_of_unfinished(episodes, kind, subject)
        begun = Episode(kind, subject, []) if position is None else episodes.pop(position)
        episodes.append(Episode(kind, subject, [*begun.steps, step], begun.is_turn or step in turns))
    return episodes


def _position_of_unfinished(episodes: list[Episode], kind: Kind, subject: Hashable) -> int | None:
    """Return which episode a step continues. Only details can come between its steps, and rivals in an election."""
    if subject is None:
        return None
    for position in reversed(range(len(episodes))):
        episode = episodes[position]
        if (episode.kind, episode.subject) == (kind, subject):
            return position
        if episode.kind is not Kind.DETAIL and not (episode.kind is kind is Kind.ELECTION):
            break
    return None


def _topic_of(step: Step) -> tuple[Kind | None, Hashable]:
    """Return the kind and the subject of a step's episode. Routine, such as a heartbeat, has none."""
    if isinstance(step.action, _CHANGES):
        return Kind.CHANGE, None
    if isinstance(step.action, actions.Crash | actions.Restart):
        return Kind.OUTAGE, "any server"
    if isinstance(step.action, actions.Compact):
        return Kind.COMPACTION, "any server"
    if isinstance(step.action, actions.Duplicate | actions.Boot):
        return Kind.DETAIL, None
    acting = at_server(step)
    if acting is None:
        return None, None
    if election := election_of(acting):
        return Kind.ELECTION, election
    return _topic_at_leader(acting) if acting.new.is_leader else _topic_at_follower(acting)


def election_of(step: ServerStep) -> tuple[str, int] | None:
    """Return the candidate and the term of the undecided election in which a step takes part, or None."""
    if step.diff.starts_election or step.diff.starts_leading_term:
        return step.name, step.new.current_term
    message = step.message
    if not isinstance(message, rpc.RequestVote | rpc.RequestVoteReply):
        return None
    candidate = step.before.servers.get(message.src if isinstance(message, rpc.RequestVote) else message.dst)
    if candidate and isinstance(candidate.role, Candidate) and candidate.current_term == message.term:
        return candidate.id, message.term
    return None


def _topic_at_leader(step: ServerStep) -> tuple[Kind | None, Hashable]:
    if any(isinstance(answer, Applied | ReadDone) for answer in step.done.answers):
        return Kind.ANSWER, None
    if step.diff.committed:
        return Kind.COMMIT, None
    if isinstance(step.action, actions.Propose) and step.diff.appended:
        return Kind.REQUEST, step.name
    return (Kind.REQUEST if isinstance(step.action, actions.Read | actions.Propose) else None), None


def _topic_at_follower(step: ServerStep) -> tuple[Kind | None, Hashable]:
    diff, message = step.diff, step.message
    if any(isinstance(answer, ReadDone) for answer in step.done.answers):
        return Kind.ANSWER, None
    if isinstance(message, rpc.InstallSnapshot) and diff.changes_log:
        return Kind.CHANGE, None
    if diff.deleted:
        return Kind.ERASURE, (diff.deleted, step.old.log.last_term)
    if diff.appended and message:
        return Kind.COPYING, (message.src, message.term)
    if isinstance(step.action, actions.Read | actions.Propose):
        return Kind.REQUEST, None
    refuses_entries = any(isinstance(m, rpc.AppendEntriesReply) and not m.success for m in step.outgoing())
    return (Kind.DETAIL if diff.steps_down or refuses_entries else None), None
