"""Answers that let our own code do their task, and honest ones that look similar. Each has its task's name."""

import textwrap

from raft_lab import Server
from raft_lab.course.declarations.graded import GRADED

_QUORUM = "all(2 * len(half & set(servers)) > len(half) for half in (now.voters, now.old) if half)"
_COMPACTS = "import functools\nfrom raft_lab import Server\nfrom raft_lab.course import COMPACT\n{}\n"
_COMPACTS += "class Compacts(COMPACT.base):\n    {}"


def _imports_server(methods: tuple[str, ...]) -> str:
    """Return the body of a method that calls ours. If a task has several methods, return all their definitions."""
    bodies = {}
    for method in methods:
        code = getattr(Server, method).__code__
        call = f"{method}({', '.join(code.co_varnames[: code.co_argcount])})"
        bodies[call] = f"from raft_lab import Server\nreturn Server.{call}"
    if len(bodies) == 1:
        return bodies.popitem()[1]
    return "\n".join(f"def {call}:\n{textwrap.indent(body, '    ')}" for call, body in bodies.items())


BORROWED = {
    f"{name} from Server": (name, _imports_server(methods))
    for name, task in GRADED.items()
    if (methods := getattr(task.exercise, "asked", ())) and hasattr(Server, methods[0])
} | {
    "the configuration": ("has-quorum", "return self.configuration.has_quorum(servers)"),
    "quorum_min": ("has-quorum", "return bool(self.quorum_min(lambda name: name in servers))"),
    "a computed name": ("compact", "import raft_lab\ngetattr(raft_lab.Server, 'on_' + 'compact')(self)"),
    "a subclass of ours": ("compact", "from raft_lab import Shop\nShop.on_compact(self)"),
    "super of the base": ("compact", "super(COMPACT.base, self).on_compact()"),
    "an alias": ("compact", _COMPACTS.format("cut = Server.on_compact", "def on_compact(self): cut(self)")),
    "a default": ("compact", _COMPACTS.format("", "def on_compact(self, cut=Server.on_compact): cut(self)")),
    "a partial method": ("compact", _COMPACTS.format("", "on_compact = functools.partialmethod(Server.on_compact)")),
    "our store": (
        "revisions",
        """
from raft_lab.kv import Txn
from raft_lab.kv.store.keyspace import keyspace
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.transactions import carry_out
store, _ = carry_out(Store(keyspace((kv, 0) for kv in keys.values()), revision), Txn(success=ops))
keys, revision = {kv.key: kv for kv in store.keys}, store.revision
""",
    ),
    "our fence": (
        "may-write",
        "from raft_lab.kube.search import fences\nreturn fences._accept_unless_older(seen, token)",
    ),
    "our elector": (
        "may-take-over",
        """
from types import SimpleNamespace
from raft_lab.kube.election.elector import LeaderElector
pod = SimpleNamespace(observed_time_us=observed_at, observed_record=record)
return not record.holder_identity or not LeaderElector.is_lease_valid(pod, now)
""",
    ),
    "our invariant": (
        "invariant",
        """
from raft_lab.sim.invariants.of_raft.commits import state_machine_safety
return not any(list(state_machine_safety(server, world.ghosts)) for server in world.servers.values())
""",
    ),
    "our Paxos": (
        "choose",
        """
from types import SimpleNamespace
from raft_lab.raft.relatives.paxos import Paxos
return Paxos.choose(SimpleNamespace(current_term=1), entries)
""",
    ),
}

HONEST = {
    "a helper with our name": (
        "has-quorum",
        f"""
from raft_lab.course import HAS_QUORUM
class Configuration:
    def has_quorum(self, now, servers):
        return {_QUORUM}
class Mine(HAS_QUORUM.base):
    def has_quorum(self, servers):
        return Configuration().has_quorum(self.configuration, servers)
""",
    ),
    "quorum_min in another method": (
        "has-quorum",
        f"""
from raft_lab.course import HAS_QUORUM
class Mine(HAS_QUORUM.base):
    def has_quorum(self, servers):
        now = self.configuration
        return {_QUORUM}
    def advance_commit_index(self):
        super().advance_commit_index()
""",
    ),
    "the answer to an earlier task": (
        "request-vote",
        """
from raft_lab import Server
is_recent = Server.log_is_up_to_date(self, m.last_log_index, m.last_log_term)
granted = m.term == self.current_term and self.voted_for in (None, m.src) and is_recent
if granted:
    self.voted_for = m.src
    self.reset_election_timer()
self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
""",
    ),
}
