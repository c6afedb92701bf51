"""How a saved run names the class with its servers' handlers, and how that class is found again."""

from collections.abc import Sequence

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.files import Unreadable
from raft_lab.raft import Server, base
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.saved.our_classes import SERVERS, absent_program, our_server

ServerClasses = dict[str, type[Server]]  # the classes that a saved run may use, by name


def saved_name(server: Behaviour) -> str:
    """Return the name by which saved runs know a class. A user's class may be called like one of ours."""
    name = behaviour_name(server)
    is_users_class = isinstance(server, type) and not is_all_ours(base(server))
    if is_users_class and name in ("Server", *SERVERS):
        return f"your {name}"
    if is_users_class or not isinstance(server, type):
        return name
    return str(vars(base(server)).get("saved_as", name))  # several classes of ours can show the same name


def servers_by_name(servers: Sequence[type[Server]]) -> ServerClasses:
    """Return the classes whose handlers a saved run can use: `Server` and those that were given.

    Raises:
        ValueError: one of `servers` is not a subclass of `Server`.
    """
    known = {"Server": Server}
    for server in servers:
        if not (isinstance(server, type) and issubclass(server, Server)):
            raise ValueError(f"only subclasses of Server can replay a run, not {server!r}"[:200])
        known[behaviour_name(server)] = server
        known[saved_name(server)] = server
    return known


def server_named(name: str, known: ServerClasses) -> type[Server]:
    """Return the class of this name: one of `known`, or one of ours, which is then added to `known`.

    Raises:
        Unreadable: the user must supply this class.
    """
    if name in known:
        return known[name]
    if name in SERVERS:
        known[name] = our_server(name)
    elif name.startswith("program("):  # never run a command that a file names
        known[name] = absent_program(name)
    else:
        class_name = name.split()[-1]  # without "your"
        calls = f"Cluster.load(path, {class_name}) or Cluster.from_share(text, {class_name})"
        raise Unreadable(f"it needs the handlers of {name}: give that class, {calls}")
    return known[name]
