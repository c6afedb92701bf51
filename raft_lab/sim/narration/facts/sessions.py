"""Facts about clients' sessions. Without them, a retry would look like a second command."""

from collections.abc import Iterator

from raft_lab.raft import Command
from raft_lab.sim.actions import Propose
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Fact


def place_in_session(step: ServerStep, request: Propose) -> Iterator[Fact]:
    """Say what an accepted command is to its session, unless it is simply the next one."""
    if not request.client:
        return
    latest = _latest_number(step, request.client)
    if latest is None and request.seq == 0:
        yield step.fact("is_first_in_session", client=request.client)
    elif latest == request.seq:
        yield step.fact("is_same_request", client=request.client, seq=request.seq)
    elif latest is not None and latest > request.seq:
        yield step.fact("is_older_request", client=request.client, seq=request.seq, latest=latest)


def _latest_number(step: ServerStep, client: str) -> int | None:
    """Return the highest number of a client that the server has in its log or has applied, or that is committed."""
    old, ghosts = step.old, step.before.ghosts
    waiting = (entry.value for entry in old.log.after(max(old.last_applied, old.log.first_index - 1)))
    numbers = [value.seq for value in waiting if isinstance(value, Command) and value.client == client]
    machines = (old.machine, ghosts.machine(ghosts.committed.last_index))
    numbers += [machine.sessions[client].seq for machine in machines if client in machine.sessions]
    return max(numbers, default=None)
