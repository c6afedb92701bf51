"""Lead the reader through the real control plane. A move counts as done however the reader has got there."""

from typing import NamedTuple

from raft_lab import Command, Entry
from raft_lab.kv import Put, Txn
from raft_lab.sim import World
from raft_lab.tools.serve.control_plane.running import SCHEDULERS, ControlPlane
from raft_lab.view.payload import Json

SEAT = "seat-14"
CREATE = f"create configmap {SEAT} --from-literal=owner=Ben"
READ = f"get configmap {SEAT} -o yaml"
MAX_FOUND = 3  # how many entries a search shows
_SEAT_KEY = f"/registry/configmaps/default/{SEAT}".encode()
_MOVES = 4


class Move(NamedTuple):
    """What the strip above the picture says.

    Attributes:
        number: which of the moves this is. One more than the last stands for the end.
        words: the instruction. Stars mark its most important words.
        label: the words on the button, or '' if the reader can only wait.
        request: what the button asks of the panel.
    """

    number: int
    words: str
    label: str = ""
    request: Json | None = None

    def as_json(self) -> Json:
        """Return the fields for the script."""
        progress = "the end" if self.number > _MOVES else f"move {self.number} of {_MOVES}"
        return {**self._asdict(), "progress": progress}


class Story:
    """Notes what has happened to a control plane.

    Attributes:
        has_found_a_write: whether a search of the logs has found something.
    """

    def __init__(self, control_plane: ControlPlane) -> None:
        self.has_found_a_write = False
        self._plane = control_plane
        self._has_written = False
        self._raft_leader = control_plane.cluster.leader
        self._crashed_term = 0  # of the latest leader of Raft that has crashed
        self._has_new_raft_leader = False
        self._schedulers_that_led = set(control_plane.leading_schedulers())

    def next_move(self) -> Move:
        """Look at the control plane, and return what to do now."""
        cluster = self._plane.cluster
        with cluster.lock:
            world, leader = cluster.world, cluster.leader
        leading = self._plane.leading_schedulers()
        self._note(world, leader, leading)

        if len(world.servers) - len(world.crashed) < 2:
            server = min(world.crashed)
            words = "*Raft has no majority*, so Kubernetes can change nothing, and no scheduler can renew its Lease."
            return Move(self._number, words, f"Restart {server}", {"do": "restart", "name": server})
        if leader is None:
            return Move(self._number, "*Raft has no leader.* Kubernetes must wait until it has elected one.")
        match self._number:
            case 1:
                words = "Kubernetes is up. Sell seat 14 to Ben: *let kubectl store that in a ConfigMap.*"
                return Move(1, words, "Run kubectl", {"do": "kubectl", "text": CREATE})
            case 2:
                words = "Kubernetes has no database of its own. *So Ben’s seat must be in Raft’s log.*"
                return Move(2, words, "Find it", {"do": "find", "text": SEAT})
            case 3:
                words = f"There it is. *Now crash Raft’s leader, {leader}.* Does the leading scheduler lose its job?"
                return Move(3, words, f"Crash {leader}", {"do": "crash", "name": leader})
            case 4:
                return self._move_for_schedulers(leader, leading)
        words = "*Both leaders have been replaced.* Is Ben’s seat still there? Then try any other command."
        return Move(5, words, "Ask kubectl", {"do": "kubectl", "text": READ})

    def _note(self, world: World, leader: str | None, leading: list[str]) -> None:
        self._has_written |= any(state.machine.data.at(0).get(_SEAT_KEY) for state in world.servers.values())
        if self._raft_leader in world.crashed:
            self._crashed_term = world.servers[self._raft_leader].current_term
        self._raft_leader = leader
        self._has_new_raft_leader |= leader is not None and 0 < self._crashed_term < world.servers[leader].current_term
        self._schedulers_that_led.update(leading)

    @property
    def _number(self) -> int:
        has_taken_over = len(self._schedulers_that_led) == len(SCHEDULERS)
        done = (self._has_written, self.has_found_a_write, self._has_new_raft_leader, has_taken_over, False)
        return done.index(False) + 1

    def _move_for_schedulers(self, raft_leader: str, leading: list[str]) -> Move:
        [successor] = set(SCHEDULERS) - self._schedulers_that_led or {SCHEDULERS[0]}
        if self._plane.state_of(successor) != "on standby":
            words = f"*{successor} is not running*, so it cannot take over."
            return Move(4, words, f"Start {successor}", {"do": "start", "name": successor})
        if leading:
            words = f"{raft_leader} leads Raft now, and *{leading[0]} still leads the schedulers*. What if it dies?"
            return Move(4, words, f"Kill {leading[0]}", {"do": "kill", "name": leading[0]})
        return Move(4, f"Nobody renews the Lease now. *{successor} waits until it has seen no renewal for 15 s.*")


def find_writes(world: World, words: str) -> list[tuple[int, Entry]]:
    """Return the latest entries, in any log, that put a key or a value with these words."""
    wanted = words.lower().encode(errors="replace")
    found: dict[tuple[int, int], Entry] = {}
    for state in world.servers.values():
        for index, entry in state.log:
            put = put_in(entry)
            if put and (wanted in put.key.lower() or wanted in put.value.lower()):
                found[index, entry.term] = entry
    return [(index, found[index, term]) for index, term in sorted(found)[-MAX_FOUND:]]


def put_in(entry: Entry) -> Put | None:
    """Return the put in an entry. The API server wraps each in a transaction."""
    match entry.value:
        case Command(op=(Put() as put) | Txn(success=(Put() as put, *_))):
            return put
    return None
