"""Encode the steps of a tape as JSON for the browser.

A frame is the whole state after a step. A patch is what a step changed in the frame before it; see `merge_patch`. In a
patch, null deletes a key, so frames contain no null. Only the first step has a frame, so the others are only as large
as their changes. Long texts are cut; the browser asks for the rest.

Encoding takes longer than running, so the lab of a long run begins shortly before its current step. It gets earlier
steps when it asks for them; see `static/run/earlier_steps.js`.
"""

import base64
import itertools
import json
import zlib
from collections.abc import Callable
from typing import NamedTuple
from weakref import WeakKeyDictionary

from raft_lab.raft import Command, State
from raft_lab.sim import World, actions
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.sim.cluster.history import step_code
from raft_lab.sim.saved import links, share
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.step_notes import mark_of
from raft_lab.sim.switches.names import switches
from raft_lab.sim.tape import Step, Tape
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.violations import promised_by
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.encoding.answers import encode_client_traffic
from raft_lab.view.lab.encoding.badge import badge_of
from raft_lab.view.lab.encoding.caption import caption_in_lab
from raft_lab.view.lab.encoding.clients import encode_layer
from raft_lab.view.lab.encoding.marks import marked_customer, marks
from raft_lab.view.lab.encoding.messages import encode_flight, flight_id
from raft_lab.view.lab.encoding.relatives import encode_relative
from raft_lab.view.lab.encoding.servers import due_times, encode_log, encode_server, log_patch, shows_own_data
from raft_lab.view.lab.encoding.stores import encode_store, holds_store
from raft_lab.view.payload import Json, cut, merge_patch

CHUNK = 256  # how many steps are compressed together
MAX_STEPS_AT_ONCE = 512  # if the browser has missed more steps than this, it gets only the latest ones
MAX_ENTRIES = 500  # how many of the latest entries of each log the first frame shows
MAX_WHOLE_RUN_STEPS = 2500  # a lab opens with all steps of a run that has at most this many
NEARBY_STEPS = 100  # the lab of a longer run opens with this many before and after its current step
NO_PARENT = -1  # the parent of the first step that the browser gets


class Recording:
    """The tape of a cluster as the browser gets it. Each step is encoded only once.

    Args:
        cluster: the cluster whose tape it is.
        can_add_later: whether the browser can ask for more, so that most steps of a long run can be left out at first.
        outcome_at: in a tour, returns what the reader has achieved at a step, or "".

    Attributes:
        first: the number of the oldest step. It grows when a live cluster deletes old steps. `reach_back` lowers it.
    """

    def __init__(
        self, cluster: BaseCluster, *, can_add_later: bool = False, outcome_at: Callable[[Step], str] | None = None
    ) -> None:
        self._cluster = cluster
        self._outcome_at = outcome_at
        self._tape = cluster.tape
        self._origin = cluster.origin  # the line of Python that makes the cluster at step `first`
        self._steps: list[Json] = []
        self._stores: dict[int, Json] = {}  # the encoded key-value store, by step number
        self.first = self._tape.first
        self._is_partial = can_add_later and cluster.driver is None and len(self._tape.steps) > MAX_WHOLE_RUN_STEPS
        if self._is_partial:
            self.first = self._root_for(cluster.now.id - NEARBY_STEPS, len(self._tape))
        self._has_left_out_steps = self.first > self._tape.first  # as opposed to steps that are gone for good

    def steps(self, beyond_now: int | None = None) -> list[Json]:
        """Return the steps from `first` on, and encode those that are new.

        Args:
            beyond_now: how many steps after the current one are enough, if the run is long. By default, all are needed.
        """
        end = len(self._tape)
        self._forget_before(self._first_worth_sending(end))
        if self._has_left_out_steps:
            self._reach_current_and_new_steps()
        if self._is_partial and beyond_now is not None:
            end = min(end, self._cluster.now.id + beyond_now + 1)
        self._steps += self._encoded_range(self.first + len(self._steps), end)
        return self._steps

    def reach_back(self, number: int) -> None:
        """Add the steps from this one on that were left out, as far as the tape still has them."""
        self.steps()
        if self._has_left_out_steps and number < self.first:
            self._begin_at(number)

    def _reach_current_and_new_steps(self) -> None:
        """Begin earlier if the cluster has gone back to a step that was left out, or has branched off there."""
        new_steps = self._tape.steps[self.first + max(1, len(self._steps)) - self._tape.first :]
        oldest_needed = min([self._cluster.now.id, *(step.parent.id for step in new_steps if step.parent)])
        if oldest_needed < self.first:
            self._begin_at(oldest_needed - NEARBY_STEPS)

    def _begin_at(self, number: int) -> None:
        former_first = self.first
        self.first = self._root_for(number, former_first + 1)
        self._has_left_out_steps = self.first > self._tape.first
        self._origin = self._cluster.origin
        self._steps[:1] = self._encoded_range(self.first, former_first + 1, kept_store=former_first)

    def _root_for(self, number: int, end: int) -> int:
        """Return the latest step, up to `number`, from which all later steps before `end` descend."""
        root = max(number, self._tape.first)
        later = end - 1
        while later > root:
            if parent := self._tape[later].parent:
                root = min(root, parent.id)
            later -= 1
        return root

    def _encoded_range(self, start: int, end: int, kept_store: int | None = None) -> list[Json]:
        """Encode some steps of the tape. The store of the step `kept_store` stays, because patches build on it."""
        steps = []
        for number in range(start, end):
            step = self.encoded(self._tape[number], self._stores.get(number) if number == kept_store else None)
            steps.append(self._as_beginning(step) if number == self.first else step)
        return steps

    def _first_worth_sending(self, end: int) -> int:
        """Return the number of the oldest step to send. If a live cluster is far ahead, skip whole chunks."""
        is_live = self._cluster.driver is not None
        missed = end - (self.first + len(self._steps))
        if not is_live or missed <= MAX_STEPS_AT_ONCE:
            return self._tape.first
        start_of_chunk = (end - MAX_STEPS_AT_ONCE) // CHUNK * CHUNK
        return max(self._tape.first, start_of_chunk)

    def _forget_before(self, first: int) -> None:
        if first <= self.first:
            return
        self._steps = self._steps[first - self.first :]
        self._stores = {number: store for number, store in self._stores.items() if number >= first}
        self._origin = self._cluster.origin
        self.first = first
        self._has_left_out_steps = False
        if self._steps:
            self._steps[0] = self._as_beginning(self._steps[0])

    def _as_beginning(self, step: Json) -> Json:
        """Return a step with its whole frame and without its parent, as the first step that the browser gets."""
        number = step["id"]
        whole_frame = step.get("frame") or frame(self._tape[number], with_whole_logs=self._has_left_out_steps)
        if store := self._stores.get(number):
            whole_frame["store"] = store
        beginning = {**step, "parent": NO_PARENT, "frame": whole_frame}
        beginning.pop("patch", None)
        if self._has_left_out_steps:
            start, *others = self._tape[number].path()[:-1]
            return beginning | {"leftOut": [_recipe(start) | self._recipe_of_start(start.id), *map(_recipe, others)]}
        return beginning | self._recipe_of_start(number)

    def _recipe_of_start(self, number: int) -> Json:
        """Return how the recipe of a step differs if no step before it is known."""
        if number > 0:  # a share line must begin at step 0
            return {"code": self._origin, "share": ""}
        return {"code": self._origin}

    def encoded(self, step: Step, store: Json | None = None) -> Json:
        """Encode a step, which need not be on the tape yet, with this key-value store or else the cluster's, if any."""
        encoded = encode_step(step)
        if self._outcome_at and (outcome := self._outcome_at(step)):
            encoded["outcome"] = outcome
        if not holds_store(step.world):
            return encoded
        store = store or encode_store(self._cluster, step.world)
        if step.parent is None:
            self._stores[step.id] = store
            encoded["frame"]["store"] = store
            return encoded
        # Watches are not part of the world, so the changes are found by comparing with what the browser already has.
        before = self._stores.get(step.parent.id, {})
        if change := merge_patch(before, store):
            self._stores[step.id] = store
            encoded["patch"]["store"] = change
        else:
            self._stores[step.id] = before  # steps share an unchanged store, to save memory
        return encoded

    def whole(self, title: str, ahead: int = 0) -> Json:
        """Return the tape with its branches and `ahead` more steps, for a view that opens at the current step."""
        now = self._cluster.now
        steps = self.steps(beyond_now=None if ahead else NEARBY_STEPS)
        packed = _in_chunks([*steps, *map(self.encoded, self._cluster.foresee(ahead))])
        state = {"packed": packed, "cursor": now.id, "title": title, "names": names(self._tape)}
        if self.first + len(steps) < len(self._tape):
            state["total"] = len(self._tape)
        return state


def _in_chunks(steps: list[Json]) -> list[str]:
    return [compress(steps[start : start + CHUNK]) for start in range(0, len(steps), CHUNK)]


def compress(steps: list[Json]) -> str:
    """Return encoded steps, or other records, as one chunk of text, which the browser unpacks."""
    text = json.dumps(steps, ensure_ascii=False, separators=(",", ":"))
    return base64.b64encode(zlib.compress(text.encode())).decode()


def names(tape: Tape) -> Json:
    """Return the names that users gave to steps, by step number."""
    return {str(step): tape.names[step] for step in sorted(tape.names)}


def rule_book(world: World | None = None) -> list[Json]:
    """Return the texts of the rules that the servers of this world can switch. Without a world, return all."""
    if world is not None and ("swap" in world.lacks or has_backup(world.behaviour)):
        return []
    return [
        {
            "name": rule.name,
            "title": title,
            "lesson": lesson,
            "section": rule.section,
            "statement": rule.statement,
            "caveat": rule.caveat,
            "protects": rule.protects,
            "optional": rule.optional,
        }
        for rule, title, lesson in switches()
        if world is None or rule.applies_to(world.behaviour)
    ]


def packed_rule_book(world: World) -> str:
    """Return the `rule_book` as one chunk, or '' if it is empty. A saved notebook has it once for each lab."""
    rules = rule_book(world)
    return compress(rules) if rules else ""


# --- Steps ---
def encode_step(step: Step) -> Json:
    """Encode a step without its key-value store."""
    action = step.action
    sentence = step.sentence
    caption = caption_in_lab(step, sentence)
    recipe = _recipe(step)
    is_users_choice = bool(recipe["code"]) and not step.is_by_servers
    state = {"frame": frame(step)} if step.parent is None else {"patch": patch(step)}
    customer = marked_customer(step)
    return {
        "id": step.id,
        "parent": step.parent.id if step.parent else NO_PARENT,
        "verb": action.verb if action else "start",
        "actor": action.actor if action else "",
        "message": affected_flight_id(step),
        "timed": step.is_by_servers,
        "chosen": cut(_action_text(action)) if action and is_users_choice else "",
        "headline": caption.headline,
        "reason": caption.reason,
        "sentence": sentence.text,
        "rule": sentence.rule,
        "section": sentence.section,
        **recipe,
        "shareEnd": share.ending(step),
        "marks": marks(step),
        **({"isMarked": True} if mark_of(step) else {}),
        **({"customer": customer} if customer else {}),
        **encode_client_traffic(step),
        **state,
    }


def _recipe(step: Step) -> Json:
    """Return what a step adds to the code and to the share line that repeat the run."""
    recipe = {"code": step_code(step), "share": share.part(step)}
    if why_no_link := links.why_no_link(step):
        recipe["noLink"] = why_no_link
    return recipe


def affected_flight_id(step: Step) -> str:
    """Return the id of the copy of a message that this step delivered, dropped or held, or ""."""
    if step.parent is None or not isinstance(step.action, actions.OnMessage):
        return ""
    message = step.action.message
    flights_after = {flight.serial: flight for flight in step.schedule.flights}
    for flight in step.parent.schedule.flights:
        if flight.message == message and flights_after.get(flight.serial) != flight:
            return flight_id(flight)
    return flight_id(step.parent.schedule.first_flight(message))  # no copy has changed, as when one is duplicated


def _action_text(action: actions.Action) -> str:
    match action:
        case actions.Timeout(server):
            return f"{server}'s election timer runs out"
        case actions.Heartbeat(server):
            return f"{server} sends heartbeats"
        case actions.Deliver(message) | actions.Drop(message) | actions.Duplicate(message):
            happens = {"deliver": "arrives", "drop": "is lost", "duplicate": "is duplicated"}[action.verb]
            return f"{type(message).__name__} from {message.src} to {message.dst} {happens}"
    return str(action)


# --- Frames ---
def frame(step: Step, *, with_whole_logs: bool = False) -> Json:
    """Return the whole state after a step. By default, a long log has only its latest entries."""
    world, schedule = step.world, step.schedule
    servers = {}
    for name, state in world.servers.items():
        first_shown = state.log.first_index
        if not with_whole_logs:
            first_shown = max(first_shown, state.log.last_index - MAX_ENTRIES + 1)
        servers[name] = {**encode_server(state, step), "log": encode_log(state, step, first_shown)}
    whole = {
        **_cluster_fields(step),
        **encode_layer(step),
        "modified": badge_of(step),
        "servers": servers,
        "messages": {flight_id(flight): encode_flight(flight, world) for flight in schedule.flights},
        "invariants": _invariants(step),
    }
    if world.lacks:
        whole["lacks"] = sorted(world.lacks)
    return whole


def _command_to_offer(world: World) -> str:
    """Return a command that a user's program should understand: an example, or the latest one in the log, or ''."""
    log = _best_informed(world).log
    newest_first = (log.entry(index).value for index in range(log.last_index, log.first_index - 1, -1))
    latest = next((value.op for value in newest_first if isinstance(value, Command)), "")
    return str(ServerTraits(world.behaviour).command_like(latest, log.last_index - 1))


def _invariants(step: Step) -> dict[str, str]:
    """Return why each invariant that these servers promise was first broken, or "" if it never was."""
    return {invariant.name: "" for invariant in promised_by(step.world.behaviour)} | {**record_of(step).broken}


def _best_informed(world: World) -> State:
    """Return the newest leader. Without one, prefer the latest term, then a running server, and then the best log."""

    def rank(state: State) -> tuple[int, ...]:
        is_running = state.id not in world.crashed
        return state.is_leader, state.current_term, is_running, state.log.last_term, state.log.last_index

    return max(world.servers.values(), key=rank)


def _cluster_fields(step: Step) -> Json:
    """Return the parts of a frame that are about the cluster as a whole. They are quick to compute."""
    world = step.world
    configuration = _best_informed(world).configuration
    return {
        "time_us": step.schedule.now_us,
        "quorum": {
            "voters": sorted(configuration.voters),
            "old": sorted(configuration.old),
            "learners": sorted(configuration.learners),
        },
        "next": _next_event_text(step),
        "rules": {rule.name: rule.holds(world.behaviour) for rule, _, _ in switches()},
        "cuts": {f"{src}>{dst}": True for src, dst in sorted(world.cuts)},
        "latencies": _latencies_ms(step),
        **encode_relative(world),
        **({"command": _command_to_offer(world)} if shows_own_data(world) else {}),
    }


def _next_event_text(step: Step) -> str:
    due = step.schedule.next(step.world)
    if due is None:
        return ""
    due_us, action = due
    return f"{_action_text(action)}, at {due_us / 1000:.1f} ms"


def _latencies_ms(step: Step) -> dict[str, float]:
    """Return the latencies of links whose latency was set, or that are slow because they join distant regions."""
    schedule = step.schedule
    latencies_us = dict(schedule.latencies)
    if schedule.timing.regions:
        _, longest_usual_us = schedule.timing.latency_us
        for link in itertools.permutations(step.world.servers, 2):
            latency_us = schedule.latency_us(*link)
            if latency_us and latency_us > longest_usual_us:
                latencies_us.setdefault(link, latency_us)
    return {f"{src}>{dst}": us / 1000 for (src, dst), us in sorted(latencies_us.items())}


# --- Patches ---
class _Encoded(NamedTuple):
    """The parts of a step's frame that the patch of the next step is compared with."""

    cluster_fields: Json
    servers: dict[str, Json]  # without their logs, and only those that an earlier patch has needed


_latest_encoded: WeakKeyDictionary[Step, _Encoded] = WeakKeyDictionary()  # only for the last step of each branch


def patch(step: Step) -> Json:
    """Return what a step changed in the frame of its parent. For speed, encode only what can have changed."""
    parent = step.parent
    assert parent is not None
    before = _latest_encoded.pop(parent, None) or _Encoded(_cluster_fields(parent), {})
    after = _Encoded(_cluster_fields(step), dict(before.servers))
    changes = merge_patch(before.cluster_fields, after.cluster_fields)
    layer_before, layer = encode_layer(parent), encode_layer(step)
    if layer is not layer_before:
        changes |= merge_patch(layer_before, layer)
    if isinstance(step.action, actions.Swap):
        changes["modified"] = badge_of(step)
    if servers := _servers_patch(parent, step, after.servers):
        changes["servers"] = servers
    if messages := _messages_patch(parent, step):
        changes["messages"] = messages
    if step.violations or isinstance(step.action, actions.Swap):
        changes["invariants"] = merge_patch(_invariants(parent), _invariants(step))
    _latest_encoded[step] = after
    return changes


def _same_servers_run(old: World, new: World) -> bool:
    return old.crashed == new.crashed and old.paused == new.paused


def _servers_patch(parent: Step, step: Step, encoded: dict[str, Json]) -> Json:
    """Return the patch of all servers. `encoded` has some of them as they were before, and is brought up to date."""
    world, schedule = step.world, step.schedule
    # What a server can do, and what it concludes from silence, also depends on the rules, the links and the others.
    same_network = _same_servers_run(parent.world, world) and world.cuts == parent.world.cuts
    same_knowledge = record_of(step).unknown == record_of(parent).unknown
    same_surroundings = same_network and same_knowledge and world.behaviour is parent.world.behaviour
    changes = {}
    for name, state in world.servers.items():
        old = parent.world.servers.get(name)
        if old is None:  # it has just joined
            log = encode_log(state, step, state.log.first_index)
            changes[name] = {**encode_server(state, step), "log": log}
            continue
        is_untouched = state is old and due_times(name, schedule) == due_times(name, parent.schedule)
        if is_untouched and same_surroundings:
            continue
        before = encoded.get(name) or encode_server(old, parent)
        encoded[name] = encode_server(state, step)
        change = merge_patch(before, encoded[name])
        if log := log_patch(name, parent, step):
            change["log"] = log
        if change:
            changes[name] = change
    return changes


def _messages_patch(parent: Step, step: Step) -> Json:
    world = step.world
    links_changed = world.cuts != parent.world.cuts or not _same_servers_run(parent.world, world)
    has_other_words = world.behaviour is not parent.world.behaviour
    old_flights = {flight.serial: flight for flight in parent.schedule.flights}
    flights = {flight.serial: flight for flight in step.schedule.flights}
    changes: Json = {flight_id(old): None for old in old_flights.values() if old.serial not in flights}
    for flight in flights.values():
        old = old_flights.get(flight.serial)
        if old is None:
            changes[flight_id(flight)] = encode_flight(flight, world)
        elif links_changed or has_other_words or flight != old:
            changes[flight_id(flight)] = merge_patch(encode_flight(old, parent.world), encode_flight(flight, world))
    return changes
