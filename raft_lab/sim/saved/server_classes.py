"""How a saved run names the class with its servers' handlers, and how that class is found again."""

import re
from collections.abc import Iterable, Sequence

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.files import Unreadable
from raft_lab.raft import Server, base
from raft_lab.raft.derived_classes import without_quorums
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.saved.class_table import SERVERS, load_class
from raft_lab.sim.saved.own_values import is_value_class
from raft_lab.sim.switches.switching import with_quorums
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits

ServerClasses = dict[str, type[Server]]  # the classes that a saved run may use, by name

# The sizes are part of the name, so an older raft_lab refuses such a run, and does not replay it with majorities.
_WITH_QUORUMS = re.compile(r"(?P<name>.+)-elect-(?P<elect>[0-9]{1,2})-commit-(?P<commit>[0-9]{1,2})")


def saved_name(server: Behaviour) -> str:
    """Return the name by which saved runs know a class. A user's class may be called like one of ours."""
    unsized = without_quorums(base(server))
    if unsized is not base(server):
        quorums = ServerTraits(server).quorums
        return f"{saved_name(unsized)}-elect-{quorums.elect}-commit-{quorums.commit}"
    name = behaviour_name(server)
    is_users_class = isinstance(server, type) and not is_all_ours(base(server))
    if is_users_class and name in ("Server", *SERVERS):
        return f"your {name}"
    if is_users_class or not isinstance(server, type):
        return name
    return str(vars(base(server)).get("saved_as", name))  # several classes of ours can show the same name


def name_without_quorums(name: str) -> str:
    """Return "Shop" for the saved name "Shop-elect-3-commit-2". Return any name without sizes as it is."""
    sized = _WITH_QUORUMS.fullmatch(name)
    return sized["name"] if sized else name


def server_classes_in(steps: Iterable[Step]) -> list[type]:
    """Return the classes of servers that these steps use."""
    behaviours = {id(step.world.behaviour): step.world.behaviour for step in steps}
    return [base(behaviour) for behaviour in behaviours.values() if isinstance(behaviour, type)]


def servers_by_name(servers: Sequence[type]) -> ServerClasses:
    """Return the classes whose handlers a saved run can use: `Server` and those that were given.

    Raises:
        ValueError: one of `servers` is neither a subclass of `Server` nor a class of values.
    """
    known = {"Server": Server}
    for server in servers:
        if not (isinstance(server, type) and issubclass(server, Server)):
            if is_value_class(server):
                continue
            raise ValueError(f"only subclasses of Server can replay a run, not {server!r}"[:200])
        unsized = without_quorums(base(server))
        given = server if unsized is base(server) else unsized  # the run itself says which sizes it needs
        known[behaviour_name(given)] = given
        known[saved_name(given)] = given
    return known


def server_named(name: str, known: ServerClasses) -> type[Server]:
    """Return the class of this name: one of `known`, or one of ours, which is then added to `known`.

    Raises:
        Unreadable: the user must supply this class.
    """
    if sized := _WITH_QUORUMS.fullmatch(name):
        return with_quorums(_plain_server(sized["name"], known), elect=int(sized["elect"]), commit=int(sized["commit"]))
    return _plain_server(name, known)


def _plain_server(name: str, known: ServerClasses) -> type[Server]:
    if name in known:
        return known[name]
    if name in SERVERS:
        known[name] = load_class(name)
    elif name.startswith("program("):  # never run a command that a file names
        known[name] = load_class("Program").of(None, name)
    else:
        class_name = name.removeprefix("your ")
        calls = f"Cluster.load(path, {class_name}) or Cluster.from_share(text, {class_name})"
        raise Unreadable(f"it needs the handlers of {name}: give that class, {calls}")
    return known[name]
