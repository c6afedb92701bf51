"""Lead the reader through the real control plane. A move counts as done however the reader has got there."""

from typing import NamedTuple

from raft_lab import State
from raft_lab.sim import World
from raft_lab.tools.serve.control_plane.running import SCHEDULERS, ControlPlane
from raft_lab.tools.serve.control_plane.search import Write
from raft_lab.view.payload import Json

SEAT = "seat-14"
CREATE = f"create configmap {SEAT} --from-literal=owner=Ben"
READ = f"get configmap {SEAT} -o yaml"
_SEAT_KEY = f"/registry/configmaps/default/{SEAT}"
_MOVES = 4


class Move(NamedTuple):
    """What the strip above the picture says.

    Attributes:
        words: the instruction. Stars mark its most important words.
        label: the words on the button, or '' if the reader can only wait.
        request: what the button asks of the panel.
    """

    words: str
    label: str = ""
    request: Json | None = None


_WAITING_FOR_THE_LEASE = Move("No scheduler leads. *One takes the Lease when it has seen no renewal for 15 s.*")


class Story:
    """Notes what has happened to a control plane, and says what to do next.

    Attributes:
        has_asked: whether the latest command of kubectl has read Ben's seat.
    """

    def __init__(self, control_plane: ControlPlane) -> None:
        self._plane = control_plane
        self._has_written = False
        self._has_found_it = False
        self.has_asked = False
        self._raft_leader = control_plane.cluster.leader
        self._crashed_term = 0  # of the latest leader of Raft that has crashed
        self._has_elected_again = False
        self._schedulers_that_led = set(control_plane.leading_schedulers())

    def strip(self, world: World, leader: str | None, found: list[Write]) -> Json:
        """Note the state of Raft and the result of the reader's search. Return the next move, for the script."""
        leading = self._plane.leading_schedulers()
        self._note(world, leader, found, leading)
        has_taken_over = len(self._schedulers_that_led) == len(SCHEDULERS)
        number = (self._has_written, self._has_found_it, self._has_elected_again, has_taken_over, False).index(False)
        move = self._obstacle(world, leader) or self._move(number, world.servers[str(leader)], leading)
        return {**move._asdict(), "progress": f"move {number + 1} of {_MOVES}" if number < _MOVES else "the end"}

    def _note(self, world: World, leader: str | None, found: list[Write], leading: list[str]) -> None:
        self._has_written |= any(map(_has_the_seat, world.servers.values()))
        self._has_found_it |= any(write.key == _SEAT_KEY for write in found)
        if self._raft_leader in world.crashed:
            self._crashed_term = world.servers[self._raft_leader].current_term
        self._raft_leader = leader
        self._has_elected_again |= leader is not None and 0 < self._crashed_term < world.servers[leader].current_term
        self._schedulers_that_led.update(leading)

    def _obstacle(self, world: World, leader: str | None) -> Move | None:
        """Return what keeps Kubernetes from working well, if anything does."""
        if self._plane.live.paused:
            return Move("*Raft’s clock is paused*, but the clock of Kubernetes runs on.", "Resume", {"do": "resume"})
        if 2 * len(world.crashed) > len(world.servers):
            server = min(world.crashed)
            words = "*Raft has no majority*, so Kubernetes can change nothing, and no scheduler can renew its Lease."
            return Move(words, f"Restart {server}", {"do": "restart", "name": server})
        if world.cuts:
            words = (
                "*Cables are cut.* The API server keeps asking all three servers, so it can stall even with a majority."
            )
            return Move(words, "Mend the cables", {"do": "heal"})
        if leader is None:
            return Move("*Raft has no leader.* Kubernetes must wait until it has elected one.")
        if self._plane.violation():
            words = "*Raft has broken a promise*, so Kubernetes may have lost data. Who has seat 14 now?"
            return Move(words, "Ask kubectl", {"do": "kubectl", "text": READ})
        if all(self._plane.state_of(name) in ("killed", "exited") for name in SCHEDULERS):
            return _start(SCHEDULERS[0], "*No scheduler is running.* One that cannot renew its Lease exits by itself.")
        return None

    def _move(self, number: int, raft_leader: State, leading: list[str]) -> Move:
        match number:
            case 0:
                words = "*Store Ben’s seat in Kubernetes,* in a small record called a ConfigMap."
                return Move(words, "Run kubectl", {"do": "kubectl", "text": CREATE})
            case 1:
                words = "Kubernetes has no database of its own. *So your write must be in Raft’s log.*"
                return Move(words, "Find it", {"do": "find", "text": SEAT})
            case 2:
                question = f" Does {leading[0]} lose its job?" if leading else ""
                words = f"Your write is an entry like any other. *Now crash Raft’s leader, {raft_leader.id}.*{question}"
                return Move(words, f"Crash {raft_leader.id}", {"do": "crash", "name": raft_leader.id})
            case 3:
                return self._takeover(leading)
        if not leading:
            return _WAITING_FOR_THE_LEASE
        if self.has_asked and _has_the_seat(raft_leader):
            return Move("*Seat 14 is still sold.* Kubernetes has survived the death of both leaders.")
        if self.has_asked:
            return Move("Seat 14 is not in Kubernetes now.", "Store it again", {"do": "kubectl", "text": CREATE})
        words = "*Raft and the schedulers have each lost a leader, and elected one.* Who has seat 14 now?"
        return Move(words, "Ask kubectl", {"do": "kubectl", "text": READ})

    def _takeover(self, leading: list[str]) -> Move:
        successor = min(set(SCHEDULERS) - self._schedulers_that_led)
        if self._plane.state_of(successor) in ("killed", "exited"):
            return _start(successor, f"*{successor} is not running*, so it cannot take over.")
        if leading:
            words = (
                f"Raft has elected a leader again, and *{leading[0]} leads the schedulers*. What if {leading[0]} dies?"
            )
            return Move(words, f"Kill {leading[0]}", {"do": "kill", "name": leading[0]})
        return _WAITING_FOR_THE_LEASE


def _has_the_seat(server: State) -> bool:
    return server.machine.data.at(0).get(_SEAT_KEY.encode()) is not None


def _start(scheduler: str, words: str) -> Move:
    return Move(words, f"Start {scheduler}", {"do": "start", "name": scheduler})
