"""Answer `cluster.why`."""

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from raft_lab.base.errors import RaftLabError
from raft_lab.raft.state import OWN_FIELDS
from raft_lab.sim.why.endings import why_broken
from raft_lab.sim.why.hop import Hop
from raft_lab.sim.why.origins import why_field

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step, Violation

_OF_EVERY_SERVER = ("current_term", "voted_for", "log", "commit_index", "last_applied", "role", "leader_id", "votes")
_OF_A_PEER = ("next_index", "match_index")
_FIELD = re.compile(r"(?P<name>\w+)(\[(?P<part>[\w -]+)\](\.\w+)?)?")
_EXAMPLE = "cluster.why('S2', 'commit_index')"


def asked_why(now: "Step", violations: "Sequence[tuple[Step, Violation]]", server: str, field: str) -> Hop:
    """Check what a user has asked, and return the hop."""
    if server == field == "":
        if not violations:
            raise RaftLabError(f"no invariant is broken up to this step. To ask about a field, write {_EXAMPLE}")
        return why_broken(*violations[0])
    if not (isinstance(server, str) and isinstance(field, str) and server and field):
        raise RaftLabError(f"give the names of a server and of one of its fields, as in {_EXAMPLE}")
    extra = now.world.server(server).extra
    own = [*(name for name in extra if name != OWN_FIELDS), *dict(extra.get(OWN_FIELDS, ()))]
    names = dict.fromkeys([*_OF_EVERY_SERVER, *_OF_A_PEER, *own])
    key = re.sub(r"^self\.|['\"]", "", field)
    found = _FIELD.fullmatch(key)
    if found is None or found["name"] not in names:
        raise RaftLabError(f"{server} has no field {field!r:.100} to ask about; its fields are {', '.join(names)}")
    if (part := found["part"]) is not None:
        if found["name"] in _OF_A_PEER:
            now.world.server(part)
        elif found["name"] in _OF_EVERY_SERVER and not (found["name"] == "log" and key[4:-1].isdecimal()):
            raise RaftLabError(f"{field!r:.100} names no part of a field, such as 'log[3]' or 'next_index[S2]'")
    return why_field(now, server, key)
