"""The pictures of a game. A scene is a lab's frame after one hop, in which several messages have arrived together."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from raft_lab.game.level import Level
from raft_lab.game.play import Made
from raft_lab.game.story import orders_of
from raft_lab.raft import State
from raft_lab.raft.log import Command
from raft_lab.raft.messages import RequestVoteReply
from raft_lab.raft.state import Candidate
from raft_lab.sim import Step, actions
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.orders import ANY, FREE, SOLD, Order, owners
from raft_lab.sim.state_diff import StateDiff
from raft_lab.view.lab.encoding import frames
from raft_lab.view.payload import Json

_HALFWAY = {"sent_us": 0, "due_us": 2}  # the game has no clock: at the time 1, each message is in the middle of its way
_NO_TIMER = {"kind": "", "from_us": 0, "due_us": 0}


def still(level: Level, step: Step) -> Json:
    """Return the scene after a step, without anything that moves."""
    return {
        "frame": _frame(level, step),
        "step": {"verb": "start", "actor": "", "message": ""},
        "arrivals": [],
        "refusers": _refusers(step),
        "remarks": {name: _remark(level, state, step) for name, state in step.world.servers.items()},
        "disks": _disks(step) if _shows_disks(level) else {},
        "spells_out_lists": True,
    }


def film(level: Level, made: Made) -> list[Json]:
    """Return a scene for each hop of a move. A restart also gets one in which its server is down."""
    scenes = []
    for number, hop in enumerate(made.hops):
        crashes = [[step] for step in hop if isinstance(step.action, actions.Crash)]
        scenes += [{**_after_hop(level, steps), "hop": number} for steps in (*crashes, hop) if steps]
    return scenes or [still(level, made.end)]


def _after_hop(level: Level, hop: Sequence[Step]) -> Json:
    return {
        **still(level, hop[-1]),
        "step": _step_summary(max(reversed(hop), key=_importance)),
        "arrivals": [_step_summary(step) for step in hop if isinstance(step.action, actions.OnMessage)],
    }


def _step_summary(step: Step) -> Json:
    assert step.action is not None
    return {"verb": step.action.verb, "actor": step.action.actor, "message": frames.affected_flight_id(step)}


def _importance(step: Step) -> tuple[bool, bool, bool]:
    """Rank the steps of a hop. The picture shows the traces of only one: a torn slip, a fallen crown, or a loss."""
    assert step.parent is not None
    assert step.action is not None
    was, now = step.parent.world.servers.get(step.action.actor), step.world.servers.get(step.action.actor)
    is_loss = isinstance(step.action, actions.Drop)
    if was is None or now is None:
        return False, False, is_loss
    return not set(was.log) <= set(now.log), StateDiff(was, now).steps_down, is_loss


def _frame(level: Level, step: Step) -> Json:
    frame = frames.frame(step)
    frame["time_us"] = 1
    if not harms(step.world):  # a broken invariant would look like a win
        frame.pop("disaster", None)
    for name, server in frame["servers"].items():
        _simplify_server(server, level, is_raft=not has_backup(step.world.behaviour))
        if level.is_for_visitors:
            _number_orders(server, step.world.servers[name], level)
        elif "disaster" in frame:
            _feature_first_order(server, frame["disaster"]["victims"])
    if not frame["cuts"]:
        _add_peaceful_thoughts(frame["servers"])
    for message in frame["messages"].values():
        message |= _HALFWAY
        if level.is_for_visitors and "cargo" in message:
            message["label"] = "I lead now" if message["cargo"]["main"]["kind"] == "no-op" else "news"
    shown = frame.get("clients", {})
    frame["clients"] = {
        order.customer: {**_customer(level, shown[order.customer], order, step), "rank": rank}
        for rank, order in enumerate(level.board.customers)
        if order.customer in shown
    }
    return frame


def _simplify_server(server: Json, level: Level, is_raft: bool) -> None:
    """Take from a lab's server what the game has no use for, or what `_remark` says better."""
    server["timer"] = _NO_TIMER
    server.pop("durable_index", None)  # a lab would say "writes to disk", but these disks wait until they must
    if is_raft:  # the card would show a sale that the log has lost
        server.pop("latest", None)
        server.pop("machine", None)
    if level.is_for_visitors:
        server.pop("reads", None)
    for entry in server["log"].values():
        if entry["kind"] == "command" and "customer" not in entry:
            entry["kind"] = "session"  # a card shows only commands


def _add_peaceful_thoughts(servers: Json) -> None:
    """Let a primary and its backup say what their jobs are, as long as nothing has gone wrong."""
    names = {server["role"]: name for name, server in servers.items() if not server["crashed"]}
    if set(names) == {"primary", "backup"}:
        primary, backup = names["primary"], names["backup"]
        servers[primary].setdefault("thought", [f"I can reach {backup}.", "I sell the tickets."])
        servers[backup].setdefault("thought", [f"I can reach {primary}.", "I stand by."])


def _number_orders(server: Json, state: State, level: Level) -> None:
    """Show the numbers of orders that could be paid twice, and put a repeated order beside its first try."""
    customers = {order.customer for order in level.board.customers if order.seat == ANY}
    orders = {int(index): entry for index, entry in server["log"].items() if "customer" in entry}
    for index, entry in orders.items():
        command = state.log.entry(index).value
        if entry["customer"] in customers and isinstance(command, Command) and command.client:
            entry |= {"number": command.seq, "lines": [entry["customer"], f"order #{command.seq}"]}
    tries = [(entry["customer"], entry.get("number")) for entry in orders.values()]
    if len(tries) == 2 and tries[0] == tries[1] and tries[0][1] is not None:
        server["featured"] = list(orders)


def _feature_first_order(server: Json, victims: list[str]) -> None:
    """Let a card show the first order of a cheated customer, which later orders would hide."""
    indexes = [int(index) for index, entry in server["log"].items() if entry.get("customer") in victims]
    if indexes:
        server["featured"] = [min(indexes)]


def _shows_disks(level: Level) -> bool:
    return level.is_for_visitors and "slow disk" in level.board.rules


def _disks(step: Step) -> dict[str, list[str]]:
    """Return the customers whose orders each server has on its disk."""
    return {name: _orders_on_disk(state, step) for name, state in step.world.servers.items()}


def _orders_on_disk(state: State, step: Step) -> list[str]:
    return orders_of(replace(state, log=state.on_disk.log), step.world)


def _customer(level: Level, client: Json, order: Order, step: Step) -> Json:
    """Return a lab's client with what only the board knows: what the customer is going to ask for."""
    customer = dict(client)
    if client["state"] == "idle":
        customer |= {"request": str(order), "words": _wish(order)}
    elif order.kind == "ask" and client["answer"] in (FREE, SOLD):
        customer["words"] = f"hears “{client['answer']}”"
    are_disks_behind = any(state.on_disk.log != state.log for state in step.world.servers.values())
    counts = client.get("copies", {}).get("counts", [])
    is_short = any(count["have"] < count["need"] for count in counts)
    is_in_vain = is_short and (client["state"] == "served" or _is_decided(client, step))
    # Such counts would mislead: they are about disks while cards show memory, and "needs 2" suggests a wait.
    if client["state"] == "refused" or are_disks_behind or is_in_vain:
        customer.pop("copies", None)
    if level.is_for_visitors and "copies" in customer:
        customer["copies"] = {**client["copies"], "why": ""}  # the reasons speak of entries and commits
    return customer


def _is_decided(client: Json, step: Step) -> bool:
    """Return whether more copies would not help a customer: the order is gone, or its place in the log is committed."""
    is_gone = all(count["have"] == 0 for count in client["copies"]["counts"])
    return is_gone or 0 < client["index"] <= step.world.servers[client["server"]].commit_index


def _wish(order: Order) -> str:
    if order.kind == "ask":
        return f"checks seat {order.seat}"
    return "wants any seat" if order.seat == ANY else f"wants seat {order.seat}"


def _remark(level: Level, state: State, step: Step) -> str:
    """Say what a card does not show. It has room for only the latest order, or for a candidate's votes."""
    orders = Counter(orders_of(state, step.world))
    if orders - Counter(_orders_on_disk(state, step)):
        return "not on disk yet"
    if not level.is_for_visitors:  # these levels show whole logs
        return ""
    if state.is_leader and not orders and owners(state.machine.data):  # it will answer "sold out"
        return "but recalls a sale"
    if list(orders.values()) == [2]:
        return f"{next(iter(orders))}’s order, twice"
    if orders.total() <= 1 and not isinstance(state.role, Candidate):
        return ""
    names = [name if count == 1 else f"{name} × {count}" for name, count in orders.items()]
    return f"orders: {', '.join(names)}" if names else "no orders"


def _refusers(step: Step) -> dict[str, list[str]]:
    """Return the servers whose refusals each candidate has received in its present term."""
    terms = {
        name: state.current_term for name, state in step.world.servers.items() if isinstance(state.role, Candidate)
    }
    refusers: dict[str, list[str]] = {name: [] for name in terms}
    for earlier in step.path() if terms else ():
        match earlier.action:
            case actions.Deliver(RequestVoteReply(vote_granted=False) as reply) if terms.get(reply.dst) == reply.term:
                refusers[reply.dst].append(reply.src)
    return refusers
