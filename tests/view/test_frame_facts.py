"""Every fact in the frames of random runs is compared with a second, simple account of the run."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass
from functools import cache
from typing import Any

import pytest

from raft_lab import Shop, without
from raft_lab.course.lessons.replication.checks import figure_8
from raft_lab.raft import Command, Entry, Leader, Log
from raft_lab.raft.state import Accepted, Applied, ReadDone, Rejected
from raft_lab.sim import Step, World, actions
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.encoding import frames
from sim.told import S1
from view.random_runs import random_runs
from view.test_lab import merged

pytestmark = pytest.mark.slow


@dataclass
class Asked:
    """A request, and all that became of it."""

    step: Step
    action: Any
    customer: str = ""
    seat: str = ""
    index: int = 0
    entry: Entry | None = None
    is_rejected: bool = False
    is_connected: bool = True
    was_committed: bool = False
    answered_at: Step | None = None
    reply: Any = None

    @property
    def waits(self) -> bool:
        return not self.is_rejected and self.answered_at is None

    def is_about(self, entry: Entry | None) -> bool:
        """Return whether an entry at the request's index is its own. Paxos gives it new terms."""
        if entry is None or self.entry is None:
            return False
        if ServerTraits(self.step.world.behaviour).rewrites_terms:
            return entry.value == self.entry.value
        return entry == self.entry

    def newest_term(self, world: World) -> int:
        terms = [state.log.term(self.index) for state in world.servers.values() if in_log(self, state.log)]
        return max(terms, default=self.entry.term if self.entry else 0)

    @property
    def sold_seat(self) -> str:
        if self.answered_at is None or not self.customer:
            return ""
        return self.seat if self.reply == self.customer else str(getattr(self.reply, "seat", ""))


class Diary:
    """All requests of a run. It forgets nothing."""

    def __init__(self) -> None:
        self.requests: list[Asked] = []
        self.compacted: dict[int, dict[int, Entry]] = {}  # the entries in each snapshot, by the snapshot's id

    def note(self, step: Step) -> None:
        action = step.action
        if isinstance(action, actions.Compact):
            old, new = step.parent.world.servers[action.server].log, step.world.servers[action.server].log
            entries = self.all_entries(old)
            self.compacted[id(new.snapshot)] = {index: entries[index] for index in range(1, new.first_index)}
        if isinstance(action, actions.Propose | actions.Read):
            new = self.request_at(step)
            for asked in self.requests:  # a customer of a Shop waits at one server at a time
                if step.world.is_shop and asked.customer == new.customer and asked.action.server != action.server:
                    asked.is_connected = False
            self.requests.append(new)
        for asked in self.requests:
            if isinstance(action, actions.Crash) and action.server == asked.action.server:
                asked.is_connected = False
            for state in step.world.servers.values():
                asked.was_committed |= asked.index <= state.commit_index and in_log(asked, state.log)
        for answer in step.transition.answers:
            listeners = (asked for asked in self.requests if asked.waits and asked.is_connected)
            for asked in listeners:
                if asked.action.server == action.actor and is_answer(asked, answer):
                    asked.answered_at, asked.reply = step, getattr(answer, "reply", None)
                    break

    def request_at(self, step: Step) -> Asked:
        asked, reply = Asked(step, step.action), step.transition.reply
        text = step.action.op if isinstance(step.action, actions.Propose) else step.action.id
        match text.split()[:3]:
            case ["set", key, name] if key.startswith("seat"):
                asked.customer, asked.seat = name, key.removeprefix("seat")
            case ["buy" | "show" | "ask", seat, name]:
                asked.customer, asked.seat = name, seat
        asked.is_rejected = isinstance(reply, Rejected)
        if isinstance(reply, Accepted) and reply.index:
            asked.index, asked.entry = reply.index, step.world.servers[step.action.server].log.entry(reply.index)
        return asked

    def all_entries(self, log: Log) -> dict[int, Entry]:
        return self.compacted.get(id(log.snapshot), {}) | dict(log)

    def holders(self, asked: Asked, world: World) -> set[str]:
        disks = {name: self.all_entries(state.on_disk.log) for name, state in world.servers.items()}
        copies = {name: disk[asked.index] for name, disk in disks.items() if asked.is_about(disk.get(asked.index))}
        return {name for name, copy in copies.items() if asked.was_committed or copy.term == asked.newest_term(world)}

    def sales(self) -> list[Asked]:
        return [asked for asked in self.requests if asked.sold_seat]

    def candidates_for(self, name: str, client: dict[str, Any], world: World) -> list[Asked]:
        """Return the requests that a client in the picture may show."""
        return [
            asked
            for asked in self.requests
            if (asked.action.server, asked.index) == (client["server"], client["index"])
            and asked.newest_term(world) == client["term"]
            and (asked.customer or getattr(asked.action, "client", "")) in (name, "")
        ]


def is_answer(asked: Asked, answer: Any) -> bool:
    if isinstance(asked.action, actions.Read):
        return isinstance(answer, ReadDone) and answer.id == asked.action.id
    if not isinstance(answer, Applied) or answer.index != asked.index:
        return False
    return answer.command == asked.entry.value if asked.entry else answer.command.op == asked.action.op


def in_log(asked: Asked, log: Log) -> bool:
    return asked.is_about(dict(log).get(asked.index))


@dataclass
class Moment:
    """A step, what the browser has for it, and the requests so far."""

    step: Step
    sent: dict[str, Any]
    frame: dict[str, Any]
    before: dict[str, Any]
    diary: Diary

    @property
    def clients(self) -> dict[str, Any]:
        return self.frame.get("clients", {})


@cache
def runs() -> list[list[tuple[Step, dict[str, Any], dict[str, Any]]]]:
    """Return each step of each run, with what is sent for it, and with the frame that the browser makes of that."""
    unfolded = []
    for cluster in random_runs(steps=100):
        frame: dict[str, Any] = {}
        run = []
        for step in cluster.now.path():
            sent = frames.encode_step(step)
            frame = sent.get("frame") or merged(frame, sent["patch"])
            run.append((step, sent, frame))
        unfolded.append(run)
    return unfolded


def moments():
    for run in runs():
        diary, before = Diary(), {}
        for step, sent, frame in run:
            diary.note(step)
            yield Moment(step, sent, frame, before, diary)
            before = frame


def has_null(value: Any) -> bool:
    children = list(value.values()) if isinstance(value, dict) else value
    return value is None or (isinstance(children, list) and any(map(has_null, children)))


@pytest.mark.nightly
def test_the_runs_have_thousands_of_steps_with_every_state_and_mark():
    states = Counter(client["state"] for moment in moments() for client in moment.clients.values())
    marks = {mark for run in runs() for _, sent, _ in run for mark in sent["marks"]}
    stamps = {frame["disaster"]["stamp"] for run in runs() for _, _, frame in run if "disaster" in frame}
    assert sum(map(len, runs())) > 4000
    assert {"waiting", "at risk", "served", "refused", "lost"} <= states.keys()
    assert {"SOLD TWICE", "SALE ERASED", "COMMIT LOST"} <= stamps
    assert {"order", "ticket", "answer", "partition", "heal", "move", "violation"} <= marks


@pytest.mark.nightly
def test_patches_in_order_give_the_whole_frames():
    for run in runs():
        for step, _, frame in run:
            assert frame == frames.frame(step), step
        _, _, last = run[-1]
        assert not has_null(json.loads(json.dumps(last)))


def test_roles_crashes_cuts_and_logs_are_those_of_the_world():
    for run in runs():
        for step, _, frame in run:
            world = step.world
            assert set(frame["cuts"]) == {f"{src}>{dst}" for src, dst in world.cuts}
            for name, state in world.servers.items():
                server = frame["servers"][name]
                assert server["crashed"] == (name in world.crashed)
                if server["role"] not in ("copy", "primary", "backup"):
                    assert server["role"] == type(state.role).__name__.lower()
                shown = {int(index): (entry["term"], entry["text"]) for index, entry in server["log"].items()}
                assert shown == {index: (entry.term, str(entry.value)) for index, entry in state.log}
                outcomes = [int(index) for index, entry in server["log"].items() if "outcome" in entry]
                assert max(outcomes, default=0) <= server.get("commit_index_before_crash", state.last_applied)


def known_buyers(name: str, step: Step) -> set[str]:
    """Return the owners of seats in a server's state machine. For a crashed server, add all its earlier ones."""
    steps = step.path() if name in step.world.crashed else [step]
    states = [earlier.world.servers[name] for earlier in steps if name in earlier.world.servers]
    return {owner for state in states for owner in state.machine.data.values()}


def shown_as_committed(name: str, step: Step) -> int:
    """Return a server's commit index or, if it has crashed, the highest one that it ever had for its present log."""
    if name not in step.world.crashed:
        return step.world.servers[name].commit_index
    known, log = 0, None
    for earlier in step.path():
        if state := earlier.world.servers.get(name):
            known = max(min(known, kept(log, state.log, step.world)) if log is not None else 0, state.commit_index)
            log = state.log
    return known


def kept(old: Log, new: Log, world: World) -> int:
    """Return the index up to which a log still has the same entries or, in Paxos, the same commands."""
    if not ServerTraits(world.behaviour).rewrites_terms:
        return new.common_with(old)
    changed = [index for (index, was), (_, now) in zip(old, new, strict=False) if was.value != now.value]
    return changed[0] - 1 if changed else min(old.last_index, new.last_index)


def test_an_order_that_a_server_calls_sold_is_in_its_state_machine():
    for run in runs():
        for step, _, frame in run:
            for name, server in frame["servers"].items():
                buyers = {entry["customer"] for entry in server["log"].values() if entry.get("outcome") == "sold"}
                if step.world.is_shop and "disaster" not in frame:
                    assert buyers <= known_buyers(name, step), step


def test_a_ticket_appears_at_the_very_step_of_its_answer():
    for moment in moments():
        sales = moment.diary.sales()
        for name, client in moment.clients.items():
            sold = {sale.sold_seat for sale in sales if sale.customer == name}
            assert set(client["tickets"]) <= sold, moment.step
        sold_now = [sale for sale in sales if sale.answered_at is moment.step]
        assert ("ticket" in moment.sent["marks"]) == bool(sold_now), moment.step
        for sale in sales:
            client = moment.clients.get(sale.customer)
            if client and sale.sold_seat not in client["tickets"]:
                assert was_replaced(sale, moment), moment.step


def was_replaced(sale: Asked, moment: Moment) -> bool:
    """Return whether another customer's `set` for the seat may have come later."""
    rivals = [asked for asked in moment.diary.requests if asked.seat == sale.seat and asked.customer != sale.customer]
    if sale.entry is None:
        return sale.action.op.startswith("set") and any(rival.answered_at for rival in rivals)
    return sale.action.op.startswith("set") and any(
        rival.was_committed and rival.index > sale.index for rival in rivals
    )


def test_two_tickets_for_one_seat_are_a_disaster():
    for moment in moments():
        seats = Counter(seat for client in moment.clients.values() for seat in set(client["tickets"]))
        disaster = moment.frame.get("disaster", {})
        if max(seats.values(), default=0) > 1:
            assert disaster["stamp"] == "SOLD TWICE", moment.step
        if disaster.get("stamp") == "SOLD TWICE":
            buyers = {sale.customer for sale in moment.diary.sales() if sale.sold_seat == disaster["seat"]}
            assert len(set(disaster["victims"])) >= 2
            assert set(disaster["victims"]) <= buyers & moment.clients.keys()


def test_with_logs_there_is_a_disaster_exactly_from_the_first_broken_invariant_on():
    for moment in moments():
        if moment.frame["servers"]["S1"]["role"] != "copy":
            assert ("disaster" in moment.frame) == any(moment.frame["invariants"].values()), moment.step
        if moment.frame.get("disaster") != moment.before.get("disaster"):
            assert "violation" in moment.sent["marks"]


def fits_state(asked: Asked, client: dict[str, Any], world: World) -> bool:
    state = client["state"]
    if client["words"] == "has given up":
        return state == "lost" and asked.waits and not asked.is_connected
    if state in ("waiting", "at risk"):
        return asked.waits and (asked.is_connected or state == "at risk")
    if state == "served":
        return asked.answered_at is not None
    if state == "refused":
        return not asked.waits
    in_flight = any(asked.is_about(entry) for message in world.network for entry in getattr(message, "entries", ()))
    in_memory = any(in_log(asked, server.log) for server in world.servers.values())
    return asked.waits and not in_flight and not in_memory


def test_every_client_is_in_the_state_of_its_request():
    for moment in moments():
        assert len(moment.clients) <= 6
        for name, client in moment.clients.items():
            if client["state"] != "idle":
                candidates = moment.diary.candidates_for(name, client, moment.step.world)
                assert any(fits_state(asked, client, moment.step.world) for asked in candidates), moment.step
                assert bool(client["answer"]) == (client["state"] in ("served", "refused"))


def test_a_new_request_is_shown_at_once():
    for moment in moments():
        if isinstance(moment.step.action, actions.Propose) and moment.diary.requests[-1].waits:
            asked = moment.diary.requests[-1]
            shown = [(client["server"], client["index"]) for client in moment.clients.values()]
            assert (asked.action.server, asked.index) in shown, moment.step


def counted(copies: dict[str, Any], world: World) -> tuple[set[str], set[str]]:
    """Return the voters and the supporters among them, after checking that the numbers fit."""
    for count in copies["counts"]:
        marks = [member["counts"] for member in count["members"]]
        assert marks == sorted(marks, reverse=True)
        needed = ServerTraits(world.behaviour).quorums.commit or len(marks) // 2 + 1
        assert (count["have"], count["need"]) == (sum(marks), needed)
    members = [member for count in copies["counts"] for member in count["members"]]
    return {member["id"] for member in members}, {member["id"] for member in members if member["counts"]}


def test_counts_are_the_voters_that_have_the_entry_on_disk():
    joint_counts = 0
    for moment in moments():
        world = moment.step.world
        for name, client in moment.clients.items():
            if not client["index"] or (client["state"] == "lost" and client["words"] != "has given up"):
                continue
            asked = moment.diary.candidates_for(name, client, moment.step.world)[-1]
            voters, supporters = counted(client["copies"], moment.step.world)
            assert supporters == moment.diary.holders(asked, world) & voters, moment.step
            server = world.servers[client["server"]]
            leaders = [state.id for state in world.servers.values() if state.is_leader]
            if leaders == [server.id] and not asked.was_committed:
                assert voters == server.configuration.voters | server.configuration.old
                assert len(client["copies"]["counts"]) == 1 + server.configuration.is_joint
                joint_counts += server.configuration.is_joint
    assert joint_counts


def test_a_read_counts_the_servers_that_have_answered_its_round():
    for moment in moments():
        for client in moment.clients.values():
            if client["index"] or "copies" not in client or client["state"] != "waiting":
                continue
            voters, supporters = counted(client["copies"], moment.step.world)
            leaders = [state for state in moment.step.world.servers.values() if isinstance(state.role, Leader)]
            rounds = [
                {state.id, *(peer for peer, known in state.role.progress.items() if known.acked_round >= read.round)}
                for state in leaders
                for read in state.role.reads
            ]
            if moment.step.world.servers[client["server"]].is_leader:
                assert supporters in [confirmed & voters for confirmed in rounds], moment.step


def test_reasons_for_waiting_are_true():
    for moment in moments():
        world = moment.step.world
        for client in moment.clients.values():
            copies = client.get("copies", {})
            why = copies.get("why")
            if not why:
                has_majority = copies and all(count["have"] >= count["need"] for count in copies["counts"])
                assert not has_majority or client["state"] not in ("waiting", "at risk"), moment.step
                continue
            assert why.startswith("Committed") == copies["is_committed"]
            server = world.servers[client["server"]]
            assert len(why) <= 60
            assert client["state"] in ("waiting", "at risk") or client["words"] == "has given up"
            assert all(count["have"] >= count["need"] for count in client["copies"]["counts"])
            if "crashed" in why:
                assert any(step.action == actions.Crash(server.id) for step in moment.step.path())
            elif "paused" in why:
                assert server.id in world.paused
            elif "heard back" in why:
                counter = world.servers[why.split()[0]]
                assert counter is server or ServerTraits(world.behaviour).rewrites_terms
                assert counter.is_leader
                assert counter.commit_index < client["index"]
            elif "stopped leading" in why:
                assert not server.is_leader or server.current_term > client["term"]
            elif "may not commit" in why or "leads without it" in why:
                leaders = [state for state in world.servers.values() if state.is_leader]
                newest = max(leaders, key=lambda state: state.current_term)
                assert newest.current_term > client["term"]
                assert newest.log.matches(client["index"], client["term"]) == ("may not commit" in why)


@pytest.mark.parametrize(
    ("server", "why", "blames_the_rule"),
    [
        (Shop, "S1 may not commit it yet.", True),
        (without(Shop, "current-term commit"), "S1 has not heard back from enough servers yet.", False),
    ],
)
def test_a_rule_that_is_off_is_not_the_reason_for_waiting(server, why, blames_the_rule):
    cluster = figure_8.with_five_servers(server)
    cluster.step(4)  # S3 confirms Ben's order. S2 has it, too, but has not told S1 so in this term
    assert frames.frame(cluster.now)["clients"]["Ben"]["copies"]["why"] == why
    assert (cluster.now.sentence.reason == S1.majority_of_old_term(index=2).reason) == blames_the_rule


def test_a_crashed_server_shows_what_it_knew_to_be_committed():
    for moment in moments():
        for name, server in moment.frame["servers"].items():
            if server["role"] in ("primary", "backup"):  # they keep no log
                continue
            assert ("commit_index_before_crash" in server) == server["crashed"]
            if moment.step.action == actions.Crash(name):
                assert server["commit_index_before_crash"] == shown_as_committed(name, moment.step), moment.step


def test_a_broken_promise_of_figure_3_is_never_hidden_by_a_lesser_one():
    five = {"Election Safety", "Leader Append-Only", "Log Matching", "Leader Completeness", "State Machine Safety"}
    five |= {"Same Commands", "Leader Has the Commands"}  # these stand in for two of them in Paxos
    for moment in moments():
        if any(moment.frame["invariants"].get(name) for name in five):
            disaster = moment.frame["disaster"]
            assert disaster["invariant"] in five or disaster["seat"], moment.step


def test_cargo_is_what_a_message_carries():
    for run in runs():
        for step, _, frame in run:
            for flight in step.schedule.flights:
                cargo = frame["messages"][f"m{flight.serial}"].get("cargo")
                entries = getattr(flight.message, "entries", ())
                assert (cargo["count"] if cargo else 0) == len(entries)
                if cargo:
                    main = entries[cargo["main_index"] - cargo["first_index"]]
                    assert cargo["main"]["text"] == str(main.value)
                    assert isinstance(main.value, Command) or not any(isinstance(e.value, Command) for e in entries)
