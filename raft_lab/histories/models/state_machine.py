"""The model of the state machine that the lab's own servers replicate."""

from collections.abc import Mapping
from dataclasses import replace
from itertools import chain
from typing import Any

from raft_lab.base.values import ABSENT
from raft_lab.histories.models.model import SAME, Model, deterministic_model, value_left_by
from raft_lab.histories.operation import Operation
from raft_lab.histories.shop_operations import KINDS, QUESTION, order_in
from raft_lab.raft import Configuration, Log, Server, Snapshot, State
from raft_lab.sim.shop.orders import ANY, key_of, look
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.traits import ServerTraits

READS_OF_ALL_DATA = ("read all", "read all (lease)", "read all (local)")

# Saved histories contain these names.
STANDARD = "standard"
SHOP = "shop"
SEVERAL = "several classes"  # a swap has changed `apply` after the first request


def name_of_machine(server: type[Server]) -> str:
    """Return the name under which a history remembers the state machine of a class; see `History.machine`."""
    if server.apply is Server.apply:
        return STANDARD
    return SHOP if server.apply is Shop.apply else f"class {server.__name__}"


def machine(server: type[Server] = Server, start: Any = None) -> Model:
    """Return the state machine of a class of servers.

    Its operations are `set`, `add` and `get` with a key, `command` with any other command as its argument, and
    `read all`, which returns all data. A `Shop` also has its customers' orders and questions.

    Args:
        server: the class whose `apply` executes the commands. If it overrides `apply`, any command may touch any key.
        start: the data before the first operation. By default, this is the history's `start`, or else
            `server.first_data`.
    """
    # `apply` is a method, so it needs a server. This one belongs to no cluster.
    executor = server(State("", 0, None, Log(Snapshot(Configuration(frozenset())))))
    has_own_commands = server.apply is not Server.apply
    is_plain_shop = server.apply is Shop.apply
    shop_kinds = KINDS.values() if ServerTraits(server).sells_tickets else ()

    def apply(data: Any, operation: Operation) -> tuple[Any, Any]:
        if operation.kind in READS_OF_ALL_DATA:
            return data, data
        if operation.kind == QUESTION:
            return data, look(data, operation.key)
        return executor._run_program(data, _command(operation))

    def apply_with_nan(data: Any, operation: Operation) -> tuple[Any, Any]:
        """A user's program may compute NaN, which does not even equal itself."""
        next_data, result = apply(data, operation)
        if result != operation.result and "nan" in (text := repr(result)) and text == repr(operation.result):
            return next_data, operation.result
        return next_data, result

    def keys(operation: Operation) -> tuple[Any, ...] | None:
        if is_plain_shop and operation.kind in shop_kinds and operation.key != ANY:
            seat = key_of(operation.key)  # a ticket also counts the other seats of its customer
            return (seat,) if operation.kind == QUESTION else (seat, ("customer", operation.client))
        if has_own_commands or operation.kind in READS_OF_ALL_DATA:
            return None
        if operation.kind == "command":  # the standard state machine ignores commands that it does not know
            return ()
        return (operation.key,)

    def reads(operation: Operation) -> bool:
        if operation.kind in (*READS_OF_ALL_DATA, QUESTION):
            return True
        return not has_own_commands and operation.kind in ("get", "command")

    def effect(operation: Operation) -> Any:
        if operation.kind != "set":
            return value_left_by(operation)
        _, stored = apply(Server.first_data, operation)  # it stores text, and ignores a `set` without a value
        return SAME if stored is None else stored

    model = deterministic_model(
        "state machine",
        kinds=["set", "add", "get", "command", *READS_OF_ALL_DATA, *shop_kinds],
        initial=ServerTraits(server).first_data if start is None else start,
        apply=apply_with_nan if ServerTraits(server).has_own_program else apply,
        keys=keys,
        reads=reads,
        effect=None if has_own_commands else effect,
    )
    return replace(
        model,
        overwrites=not has_own_commands,
        request=lambda operation: repr(_command(operation)),  # as text, because `apply` can tell 1 from True
        differing_key=_differing_key if is_plain_shop or not has_own_commands else None,
        validate=None,  # `apply` decides what a command returns
        takes_start=start is None,
        exact_states=ServerTraits(server).has_own_program,
    )


def _differing_key(data: Any, read: Operation) -> Any:
    """Return the first key in which the data differs from what a read of all data has returned."""
    seen = read.result if isinstance(read.result, Mapping) else {}
    return next((key for key in chain(seen, data) if data.get(key, ABSENT) != seen.get(key, ABSENT)), None)


def _command(operation: Operation) -> Any:
    """Return the command that the client proposed, such as "set x 1"."""
    if operation.kind == "command":
        return operation.argument
    if order := order_in(operation):
        return str(order)
    return " ".join(str(word) for word in (operation.kind, operation.key, operation.argument) if word is not None)
