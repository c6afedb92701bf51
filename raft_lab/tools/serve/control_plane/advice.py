"""Say what keeps Kubernetes from working, and offer the button that helps."""

from typing import NamedTuple

from raft_lab import Leader, State
from raft_lab.base.words import counted
from raft_lab.sim import World
from raft_lab.tools.serve.control_plane.running import SCHEDULERS, ControlPlane
from raft_lab.tools.serve.control_plane.seat import matching_index
from raft_lab.view.payload import Json

_USUAL_LAG = 10  # this many entries can be on their way to a healthy follower
_USUAL_BACKLOG = 30  # and this many can wait to be applied while Kubernetes is busy


class Move(NamedTuple):
    """What the strip above the picture says.

    Attributes:
        words: the instruction. Stars mark its most important words.
        label: the words on the button, or '' if there is none.
        request: what the button asks of the panel.
        is_ending: whether the story is over.
    """

    words: str
    label: str = ""
    request: Json | None = None
    is_ending: bool = False


def advice_on_raft(plane: ControlPlane, world: World, leader: State | None) -> Move | None:
    """Return what Raft needs before the story can go on, if anything."""
    if plane.live.paused:
        return Move("*Raft’s clock is paused*, but the clock of Kubernetes runs on.", "Resume", {"do": "resume"})
    if 2 * len(world.crashed) > len(world.servers):
        return restart(
            world, "*Raft has no majority*, so Kubernetes can change nothing. It needs two of the three servers."
        )
    if world.cuts:
        words = "*Cables are cut.* The API server keeps asking all three servers, so it can stall even with a majority."
        return Move(words, "Mend the cables", {"do": "heal"})
    if world.paused:
        server = min(world.paused)
        return Move(f"*{server} is paused.*", f"Resume {server}", {"do": "resume", "name": server})
    if leader is None:
        return Move("*Raft has no leader.* Kubernetes must wait until it has elected one.")
    for name, follower in world.servers.items():
        if name not in world.crashed and (words := _catching_up(follower, leader)):
            would_help = any(world.servers[down].log.last_index > follower.log.last_index for down in world.crashed)
            return restart(world, words) if would_help else Move(words)
    return _rebuilding(world)


def _rebuilding(world: World) -> Move | None:
    """Say how far the slowest server has got with applying its log. A right page may apply only one entry a step."""
    running = [state for state in world.servers.values() if state.id not in world.crashed]
    slowest = min(running, key=lambda state: state.last_applied)
    if slowest.log.last_index - slowest.last_applied <= _USUAL_BACKLOG:
        return None
    progress = f"It has applied {slowest.last_applied} of {slowest.log.last_index} entries."
    return Move(f"*{slowest.id} is building its data from its log.* {progress} Kubernetes may have to wait.")


def restart(world: World, words: str) -> Move:
    """Offer to restart the crashed server with the newest log. It has the least to catch up on."""
    logs = {name: world.servers[name].log for name in sorted(world.crashed)}
    server = max(logs, key=lambda name: (logs[name].last_term, logs[name].last_index))
    return Move(words, f"Restart {server}", {"do": "restart", "name": server})


def _catching_up(follower: State, leader: State) -> str:
    matching = matching_index(follower.log, leader.log)
    if leader.log.last_index - matching <= _USUAL_LAG:
        return ""
    words = f"*{follower.id} is catching up.* It has {matching} of {leader.log.last_index} entries."
    progress = leader.role.progress.get(follower.id) if isinstance(leader.role, Leader) else None
    if progress and progress.match_index == 0 and progress.next_index > matching + 1:
        distance = counted(progress.next_index - matching - 1, "entry", "entries")
        return f"{words} {leader.id} must still go back {distance} to where their logs match."
    return words


def advice_on_schedulers(plane: ControlPlane) -> Move | None:
    """Return what the schedulers need, if anything. A reader may leave one of them killed."""
    states = {name: plane.state_of(name) for name in SCHEDULERS}
    for name, state in states.items():
        if state == "exited":
            return _start(name, f"*{name} has exited.* A scheduler does that when it cannot renew its Lease in time.")
    if set(states.values()) == {"killed"}:
        return _start(SCHEDULERS[0], "*No scheduler is running.*")
    if "leads" not in states.values():
        return Move("*No scheduler leads.* A waiting scheduler takes over after the Lease has been unchanged for 15 s.")
    return None


def _start(scheduler: str, words: str) -> Move:
    return Move(words, f"Start {scheduler}", {"do": "start", "name": scheduler})
