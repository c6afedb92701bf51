"""The rules of Raft, and how a server behaves when one is turned off, or an optional one is turned on.

Each rule is a small method of `Server`, and its switch replaces that method. `rules.toml` describes the rules in words.
To add a rule, add it to both files. The lab's menu, `Cluster(rules=…)`, saved runs and random runs then know it.
"""

import tomllib
from dataclasses import replace
from pkgutil import get_data
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.raft.membership import Configuration
from raft_lab.raft.server import Server
from raft_lab.raft.state import State


class Rule(Value):
    """One rule."""

    name: str
    section: str  # "§5.2", "Figure 2" or "dissertation 9.6"; for rules that only etcd has, the closest section
    protects: str  # the invariant in sim/invariants.py that can break without it, or '' if there is none
    statement: str  # the rule in one or two sentences
    methods: dict[str, Any]  # the methods that replace a server's own when the rule is switched
    optional: bool = False  # whether it is off by default

    def holds(self, server: Any) -> bool:
        """Return whether this rule is on in `server`. Only switches count, not methods that a class overrides."""
        if self.optional:
            return self.name in getattr(server, "rules_on", ())
        return self.name not in getattr(server, "rules_off", ())

    def __hash__(self) -> int:
        return hash(self.name)


def _always(*_: Any) -> bool:
    return True


def _never(*_: Any) -> bool:
    return False


def _forgets_its_vote(cls: type[Server], state: State) -> State:
    left: State = Server.crashed.__func__(cls, state)  # type: ignore[attr-defined]
    return replace(left, voted_for=None)


def _joined(server: Server) -> Configuration:
    now = server.configuration
    return Configuration(now.voters | now.old)


_SWITCHES: dict[str, dict[Any, Any]] = {  # for each rule, the methods that its switch replaces, and their replacements
    "election restriction": {Server.log_is_up_to_date: _always},
    "later term before longer log": {Server.log_is_up_to_date: lambda self, index, _: index >= self.log.last_index},
    "one vote per term": {Server.may_vote_for: _always},
    "durable vote": {Server.crashed: classmethod(_forgets_its_vote)},
    "step down on a higher term": {Server.steps_down: _never},
    "log consistency check": {Server.log_matches: lambda self, index, _: index <= self.log.last_index},
    "truncate only at a conflict": {Server.conflicts: _always},
    "current-term commit": {Server.may_commit: _always},
    "a tail must fit the snapshot": {
        Server.keeps_tail: lambda self, snapshot: snapshot.last_included_index <= self.log.last_index
    },
    "separate majorities": {
        Server.has_quorum: lambda self, servers: _joined(self).has_quorum(servers),
        Server.quorum_min: lambda self, value: _joined(self).quorum_min(value),
    },
    "one change at a time": {Server.last_change_is_done: _always},
    "own-term commit before a single-server change": {Server.may_change_one: _always},
    "own-term commit before a read": {Server.may_take_read_index: _always},
    "read-index round": {Server.is_confirmed: _always},
    "session de-duplication": {Server.was_applied: _never},
    "disk before answer": {Server.waits_for_disk: _never},
    # optional rules
    "pre-vote": {Server.asks_before_campaigning: _always},
    "leader stickiness": {Server.is_sticky: _always},
    "check-quorum": {Server.checks_quorum: _always},
    "one entry a message": {Server._entries_to_send: lambda self, prev: self.log.after(prev, 1)},
    "slow disk": {Server.writes_at_once: _never},
    "batching": {Server.sends_at_once: lambda self, peer: self.match_index(peer) >= self.log.last_index - 1},
    "commit notice": {Server.announces_commits: _always},
    "follower reads": {Server.passes_reads_on: _always},
}

_WORDS = tomllib.loads((get_data(__name__, "rules.toml") or b"").decode())["rules"]
RULES = tuple(Rule(methods={old.__name__: new for old, new in _SWITCHES[row["name"]].items()}, **row) for row in _WORDS)
_BY_NAME = {rule.name: rule for rule in RULES}


def rule(name: str) -> Rule:
    """Return the rule with this name. If there is none, raise a `RaftLabError`."""
    if not isinstance(name, str):
        raise RaftLabError(f"give each rule by its name, such as 'pre-vote', not as {name!r:.100}")
    if name not in _BY_NAME:
        raise RaftLabError(f"there is no rule {name!r}; the rules are: {', '.join(_BY_NAME)}")
    return _BY_NAME[name]
