"""Answer `cluster.why`."""

import re
from typing import TYPE_CHECKING

from raft_lab.base.errors import RaftLabError
from raft_lab.raft.state import OWN_FIELDS
from raft_lab.sim import step_notes
from raft_lab.sim.why.endings import why_broken, why_stuck
from raft_lab.sim.why.hop import Hop
from raft_lab.sim.why.in_a_run import why_wrong
from raft_lab.sim.why.origins import has_field, why_field

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

_OF_EVERY_SERVER = ("current_term", "voted_for", "log", "commit_index", "last_applied", "role", "leader_id", "votes")
_OF_A_PEER = ("next_index", "match_index")
_FIELD = re.compile(r"(?P<name>\w+)(\[(?P<part>[\w -]+)\](\.\w+)?)?")
_EXAMPLE = "cluster.why('S2', 'commit_index')"


def asked_why(now: "Step", server: str, field: str) -> Hop:
    """Check what a user has asked, and return the hop."""
    if server == field == "":
        return why_it_went_wrong(now)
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
    if not any(has_field(step.world.servers[server], key) for step in now.path() if server in step.world.servers):
        return Hop(now, f"{server} has no `{key}`, and it had none in any earlier step that the run still has")
    return why_field(now, server, key)


def why_it_went_wrong(now: "Step") -> Hop:
    """Return the student's decision behind the run up to a step, or else the line that broke or stalled it."""
    if cause := why_wrong(now):
        return cause
    run = now.path()
    if broken := next((step for step in run if step.violations), None):
        return why_broken(broken, broken.violations[0])
    finding = step_notes.findings.get(run[0], step_notes.Finding())
    if finding.stall and (hop := why_stuck(now)):
        return hop
    raise RaftLabError(
        f"no invariant is broken up to this step, and no line of yours is known to differ from Raft. "
        f"To ask about a field, write {_EXAMPLE}"
    )
