"""Draw a random action of a given kind. `Mix.weights` says how often each kind is tried.

| kind | what happens |
|---|---|
| deliver | the oldest message arrives, or if the network reorders messages, any other |
| drop, duplicate | any message is lost or duplicated |
| lose | a message that cannot arrive anyway is lost |
| cut | one direction of a link breaks, or works again |
| partition, heal | the network splits in two, or becomes whole again |
| isolate | the leader is cut off; among five or more servers, perhaps with a follower |
| timeout, silence | a server's election timer runs out, or its minimum election timeout passes |
| campaign | like timeout, but only on a server that hears no leader |
| stall | time passes |
| heartbeat, check | the leader sends heartbeats, or checks whether it has a quorum |
| write | a slow disk finishes writing |
| crash, restart | any server crashes or restarts |
| ambush | a server crashes right after it has deleted entries |
| propose | a client sends a command to a leader, or to any server if there is none |
| order | the same, but only if there is a leader |
| request | a client sends a command to any server |
| session | a client with a session sends its command, perhaps again |
| retry | the same for a program, with the mix's commands; also after an answer, which may have been lost |
| read, lease | a client reads, without or with a lease |
| compact | a server takes a snapshot |
| transfer | an administrator asks the leader to hand over |
| boot | a new server starts |
| learner, joint, single | an administrator adds a learner, or changes voters by joint consensus, or changes one voter |
"""

import hashlib
import itertools
import struct
from collections.abc import Callable, Sequence
from typing import Any

from raft_lab.check.fuzz.generation import shoppers
from raft_lab.check.fuzz.mixes import USUAL_COMMANDS, RunSettings
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import Applied, State
from raft_lab.sim import Action, Transition, World, actions as act
from raft_lab.sim.recording import RecordedMessage
from raft_lab.sim.traits import ServerTraits

MAX_MESSAGES = 40  # if this many different messages are in flight, no action is drawn that sends new ones
MAX_SERVERS = 8
EARLY_ACTIONS = 60  # the key y is written only in this many first actions, so that snapshots must keep it

# The purposes for which `SeededRandom` has a number. Choices with different purposes are independent of each other.
KIND = 0  # the kind of action
WHO = 1  # the server that acts
WHOM = 2  # a second server
WHICH = 3  # a message, a group of servers or an amount
HOW = 4  # a variant of the action
EXTRA = 5  # one more decision, for the kinds that need it


class SeededRandom:
    """The random numbers for one action. They are the 32-bit words of one hash, one word for each purpose."""

    __slots__ = ("words",)

    def __init__(self, key: str) -> None:
        self.words: tuple[int, ...] = struct.unpack("<16I", hashlib.blake2b(key.encode()).digest())

    def share(self, purpose: int) -> float:
        """Return a number from 0 up to, but not including, 1."""
        return self.words[purpose] / 2**32

    def below(self, purpose: int, limit: int) -> int:
        """Return a whole number from 0 up to, but not including, `limit`."""
        return (self.words[purpose] * limit) >> 32

    def pick[T](self, purpose: int, among: Sequence[T]) -> T:
        """Return one of the items."""
        return among[(self.words[purpose] * len(among)) >> 32]

    def some[T](self, purpose: int, among: Sequence[T]) -> list[T]:
        """Return a subset of the items. One bit decides about each."""
        bits = self.words[purpose]
        return [item for position, item in enumerate(among) if (bits >> position) & 1]


class RandomActions:
    """Turns random numbers into actions that fit the present world of a run. It also plays the clients.

    Attributes:
        number: the number of the next action in the run.
        previous_world: the world before the latest action.
    """

    def __init__(self, stepper: Stepper, settings: RunSettings, commands: Sequence[str]) -> None:
        self.number = 0
        self.previous_world = stepper.world
        self._stepper = stepper
        self._settings = settings
        self._commands = commands
        self._latest_set = 0  # the number of the latest action for which a "set" was drawn
        self._next_seq = dict.fromkeys(("alice", "bob", "carol"), 0)  # for each client that has a session

    def draw(self, kind: str, rng: SeededRandom) -> Action | None:
        """Return an action of this kind, or None if there is nothing that it could happen to."""
        method = _METHODS.get(kind)
        return None if method is None else method(self, self._stepper.world, rng)

    def note_answers(self, done: Transition) -> None:
        """Count an action, and let the clients that got an answer go on to their next command."""
        self.number += 1
        for answer in done.answers:
            if isinstance(answer, Applied) and answer.command.client in self._next_seq:
                client = answer.command.client
                self._next_seq[client] = max(self._next_seq[client], answer.command.seq + 1)

    # The network

    def deliver(self, world: World, rng: SeededRandom) -> Action | None:
        if not world.network:
            return None
        messages = tuple(world.network)
        if rng.share(HOW) < self._settings.reordering:  # begin at a random message instead of the oldest
            first = rng.below(WHICH, len(messages))
            messages = messages[first:] + messages[:first]
        for message in messages:
            if world.blocked(message) is None:
                return act.Deliver(message)
        # No message can arrive. If they fill the network, drop one, so that new ones can be sent again.
        is_clogged = len(messages) >= MAX_MESSAGES
        return act.Drop(messages[0]) if is_clogged else None

    def drop(self, world: World, rng: SeededRandom) -> Action | None:
        return act.Drop(rng.pick(WHICH, tuple(world.network))) if world.network else None

    def duplicate(self, world: World, rng: SeededRandom) -> Action | None:
        if not world.network:
            return None
        message = rng.pick(WHICH, tuple(world.network))
        if isinstance(message, RecordedMessage):  # such as a forwarded request, which must not arrive twice
            return act.Drop(message)
        return act.Duplicate(message)

    def lose(self, world: World, rng: SeededRandom) -> Action | None:
        return next((act.Drop(message) for message in world.network if world.blocked(message)), None)

    def cut(self, world: World, rng: SeededRandom) -> Action | None:
        src = _any_server(world, rng)
        dst = _second_server(world, rng)
        if src == dst:
            return None
        return act.Mend(src, dst) if (src, dst) in world.cuts else act.Cut(src, dst)

    def partition(self, world: World, rng: SeededRandom) -> Action | None:
        side = frozenset(rng.some(WHICH, tuple(world.servers)))
        rest = frozenset(world.servers) - side
        return act.Partition((side, rest)) if side and rest else None

    def isolate(self, world: World, rng: SeededRandom) -> Action | None:
        leader = _leader_or_any(world, rng)
        if not leader.is_leader or len(world.servers) < 3:
            return None
        side = frozenset({leader.id})
        if len(world.servers) >= 5:
            side |= {_second_server(world, rng)}
        return act.Partition((side, frozenset(world.servers) - side))

    def heal(self, world: World, rng: SeededRandom) -> Action:
        return act.Heal()

    # Servers and their timers

    def timeout(self, world: World, rng: SeededRandom) -> Action | None:
        return self._when_due(act.Timeout(_any_server(world, rng)), world, rng)

    def silence(self, world: World, rng: SeededRandom) -> Action | None:
        return self._when_due(act.Silence(_any_server(world, rng)), world, rng)

    def _when_due(self, action: act.Timeout | act.Silence, world: World, rng: SeededRandom) -> Action | None:
        """Let a timer run out if its time has come. Otherwise, sometimes let the time pass until then."""
        wait_us = self._stepper.until_timeout_us(action.server)
        if wait_us <= 0:
            return action
        if action.refusal(world) is not None:  # waiting would not make it possible
            return None
        return act.Stall(wait_us) if rng.share(EXTRA) < 0.3 else None

    def campaign(self, world: World, rng: SeededRandom) -> Action | None:
        name = _any_server(world, rng)
        return None if _may_hear_a_leader(world, world.servers[name]) else act.Timeout(name)

    def stall(self, world: World, rng: SeededRandom) -> Action:
        """Let up to 8 ms pass, or in one of ten cases up to 66 ms."""
        long_us = 4 * rng.below(WHICH, 2**14)  # up to 66 ms
        short_us = long_us // 8
        is_long = rng.share(HOW) < 0.1
        return act.Stall(100 + (long_us if is_long else short_us))

    def heartbeat(self, world: World, rng: SeededRandom) -> Action:
        return act.Heartbeat(_leader_or_any(world, rng).id)

    def check(self, world: World, rng: SeededRandom) -> Action:
        return act.CheckQuorum(_leader_or_any(world, rng).id)

    def write(self, world: World, rng: SeededRandom) -> Action | None:
        writing = [state.id for state in world.servers.values() if state.disk is not None]
        return act.WriteDisk(rng.pick(WHO, writing)) if writing else None

    def crash(self, world: World, rng: SeededRandom) -> Action:
        return act.Crash(_any_server(world, rng))

    def ambush(self, world: World, rng: SeededRandom) -> Action | None:
        """Crash a server that has just deleted entries, to see whether the new end of its log is on disk."""
        state = world.servers[_any_server(world, rng)]
        old_log = self.previous_world.servers.get(state.id, state).log  # a server that has just booted was not there
        has_kept_its_entries = state.log.same_prefix(old_log, old_log.last_index)
        return None if has_kept_its_entries else act.Crash(state.id)

    def restart(self, world: World, rng: SeededRandom) -> Action | None:
        return act.Restart(rng.pick(WHO, sorted(world.crashed))) if world.crashed else None

    # Clients

    def propose(self, world: World, rng: SeededRandom) -> Action:
        return act.Propose(_leader_or_any(world, rng).id, self._new_command(world, rng))

    def order(self, world: World, rng: SeededRandom) -> Action | None:
        return self.propose(world, rng) if _leader_or_any(world, rng).is_leader else None

    def request(self, world: World, rng: SeededRandom) -> Action:
        return act.Propose(_any_server(world, rng), self._new_command(world, rng))

    def _new_command(self, world: World, rng: SeededRandom) -> Any:
        examples = ServerTraits(world.behaviour).example_commands
        if examples and self._commands == USUAL_COMMANDS:
            return rng.pick(HOW, examples)
        if world.is_shop and self._commands == USUAL_COMMANDS:
            return rng.pick(HOW, shoppers.orders(world.customers))
        key = "y" if self.number < EARLY_ACTIONS else "x"
        template = rng.pick(HOW, self._commands)
        command = template.format(number=self.number, digit=self.number % 10, key=key, latest=self._latest_set)
        if command.startswith("set"):
            self._latest_set = self.number
        return command

    def session(self, world: World, rng: SeededRandom) -> Action:
        """Let a client repeat its command, to any leader, until it has an answer. Command 0 opens its session."""
        client = rng.pick(HOW, tuple(self._next_seq))
        seq = self._next_seq[client]
        if client == "carol":
            seq += 1  # she forgets to open her session
        if seq > 1 and rng.share(EXTRA) < 0.2:
            seq -= 1  # an old request arrives late
        command = shoppers.order_in_session(client) if world.is_shop else f"add {client} {seq}"
        op = ServerTraits(world.behaviour).command_like(command if seq else "hello", seq)
        return act.Propose(_leader_or_any(world, rng).id, op, client, seq)

    def retry(self, world: World, rng: SeededRandom) -> Action:
        """Let a client send its latest request again, or an older one. Once it has a result, it may go on instead."""
        client = rng.pick(WHOM, ("alice", "bob"))
        server = _probably_leader(world, rng, chance=0.9)
        sent = self._stepper.clients.session_of(client)
        chance = rng.share(WHICH)
        may_go_on = not sent or sent[-1][1].result is not None
        if not sent or (may_go_on and chance < 0.5):
            return act.Propose(server, self._new_command(world, rng), client, len(sent) + 1)
        seq = len(sent) if chance < 0.8 else 1 + rng.below(HOW, len(sent))
        return act.Propose(server, sent[seq - 1][0], client, seq)

    def read(self, world: World, rng: SeededRandom) -> Action:
        how = "read-index" if rng.share(HOW) < 0.8 else "local"
        return act.Read(_probably_leader(world, rng, chance=0.8), self._name_of_read(world, rng), how)

    def lease(self, world: World, rng: SeededRandom) -> Action:
        return act.Read(_probably_leader(world, rng, chance=0.8), self._name_of_read(world, rng), "lease")

    def _name_of_read(self, world: World, rng: SeededRandom) -> str:
        return rng.pick(WHICH, shoppers.questions(world.customers)) if world.is_shop else f"r{self.number}"

    # Administrators

    def compact(self, world: World, rng: SeededRandom) -> Action:
        return act.Compact(_probably_leader(world, rng, chance=0.6))

    def transfer(self, world: World, rng: SeededRandom) -> Action:
        return act.TransferLeadership(_leader_or_any(world, rng).id, _second_server(world, rng))

    def boot(self, world: World, rng: SeededRandom) -> Action | None:
        if len(world.servers) >= MAX_SERVERS:
            return None
        if self._settings.timing is not None:  # the speeds of the clocks were drawn only for the first servers
            return None
        names = (f"S{number}" for number in itertools.count(1))
        return act.Boot(next(name for name in names if name not in world.servers))

    def learner(self, world: World, rng: SeededRandom) -> Action | None:
        leader = _leader_or_any(world, rng)
        current = leader.configuration
        outsiders = sorted(frozenset(world.servers) - current.voters - current.old - current.learners)
        if not outsiders:
            return None
        return act.Reconfigure(leader.id, current.voters, current.learners | {rng.pick(WHOM, outsiders)})

    def joint(self, world: World, rng: SeededRandom) -> Action | None:
        leader = _leader_or_any(world, rng)
        members = leader.configuration.voters | leader.configuration.learners
        voters = frozenset(rng.some(WHICH, sorted(members)))
        return act.Reconfigure(leader.id, voters, members - voters) if voters else None

    def single(self, world: World, rng: SeededRandom) -> Action | None:
        leader = _leader_or_any(world, rng)
        current = leader.configuration
        voters = current.voters ^ {_second_server(world, rng)}  # a voter is removed, and any other server is added
        return act.Reconfigure(leader.id, voters, current.learners - voters, single=True) if voters else None


_METHODS: dict[str, Callable[[RandomActions, World, SeededRandom], Action | None]] = {
    "deliver": RandomActions.deliver,
    "drop": RandomActions.drop,
    "duplicate": RandomActions.duplicate,
    "lose": RandomActions.lose,
    "cut": RandomActions.cut,
    "partition": RandomActions.partition,
    "isolate": RandomActions.isolate,
    "heal": RandomActions.heal,
    "timeout": RandomActions.timeout,
    "silence": RandomActions.silence,
    "campaign": RandomActions.campaign,
    "stall": RandomActions.stall,
    "heartbeat": RandomActions.heartbeat,
    "check": RandomActions.check,
    "write": RandomActions.write,
    "crash": RandomActions.crash,
    "ambush": RandomActions.ambush,
    "restart": RandomActions.restart,
    "propose": RandomActions.propose,
    "order": RandomActions.order,
    "request": RandomActions.request,
    "session": RandomActions.session,
    "retry": RandomActions.retry,
    "read": RandomActions.read,
    "lease": RandomActions.lease,
    "compact": RandomActions.compact,
    "transfer": RandomActions.transfer,
    "boot": RandomActions.boot,
    "learner": RandomActions.learner,
    "joint": RandomActions.joint,
    "single": RandomActions.single,
}


def _any_server(world: World, rng: SeededRandom) -> str:
    return rng.pick(WHO, tuple(world.servers))


def _second_server(world: World, rng: SeededRandom) -> str:
    """Return a server that is drawn independently of the first. It may be the same one."""
    return rng.pick(WHOM, tuple(world.servers))


def _leader_or_any(world: World, rng: SeededRandom) -> State:
    """Return a running server that believes it is the leader, or any server if there is none."""
    states = tuple(world.servers.values())
    leaders = [state for state in states if state.is_leader and state.id not in world.crashed]
    return rng.pick(WHO, leaders or states)


def _probably_leader(world: World, rng: SeededRandom, chance: float) -> str:
    return _leader_or_any(world, rng).id if rng.share(EXTRA) < chance else _any_server(world, rng)


def _may_hear_a_leader(world: World, server: State) -> bool:
    """Return whether a leader or a message may still reach this server, so that it would not time out yet."""
    for other in world.servers.values():
        is_current_leader = other.is_leader and other.current_term >= server.current_term
        if is_current_leader and (other.id, server.id) not in world.cuts:
            return True
    return not all(map(world.blocked, world.network))  # any message that can still arrive counts, wherever it goes
