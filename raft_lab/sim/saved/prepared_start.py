"""A prepared first state as one word, for runs that do not begin with a new cluster.

The word is a digit for its version, followed by the JSON of values.py, compressed and in Base64. It contains the world,
and the schedule unless that follows from the seed. It contains no class: the line names that.
"""

import base64
import json
import zlib
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.files import Unreadable
from raft_lab.raft import Server, base
from raft_lab.sim.arguments import server_names
from raft_lab.sim.fitting import why_unfit
from raft_lab.sim.saved.limits import Limits
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.values import decode, encode
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.timing import Timing
from raft_lab.sim.world import World

_VERSION = "1"
_LAST_LETTERS = b"-."  # of Base64; its usual ones, and "_", have a meaning in lines or in Markdown

# Compression can refer to this text, which makes a usual word half as long. Any change to it breaks all old links.
_USUAL_TEXT = (
    b'{"is":"Schedule","seed":0,"timing":{"is":"Timing","election_timeout_us":[150000,300000],"heartbeat_us":50000,'
    b'"latency_us":[5000,15000],"loss":0.0,"duplication":0.0,"disk_us":[1000,5000],"speeds":[],"answer_us":null},'
    b'"now_us":0,"flights":[{"is":"Flight","serial":1,"message":,"sent_us":0,"due_us":,"held":false,"lost":false,'
    b'"twin":false}],"timers":[[["S1","heartbeat"],{"is":"Timer","from_us":0,"due_us":50000}],[["S2","election"],'
    b'"drawn":[["election S2",1],["latency S1>S2",1]],"serials":2}'
    b'{"is":"RequestVote","last_log_index":1,"last_log_term":1,"disrupt":false}"vote_granted":true'
    b'{"is":"AppendEntriesReply","success":true,"conflict_index":0,"conflict_term":0,{"is":"InstallSnapshot",'
    b'{"is":"Candidate","votes":{"is":"Ticket","seat":"14","customer":"Cleo"}"buy 7 Mia""buy 15 Dan""set x 1"'
    b'"visits":[["Ben",[{"is":"Visit","order":{"is":"Order","kind":"buy","seat":"14","customer":"Ben"},"server":"S1",'
    b'"status":"waiting","answer":null,"index":2,"term":1,"read":"","client":"","seq":0,"opening":0,'
    b'"after_sale":false}]]],"openings":[],"earlier_orders":[]}},"network":[[{"is":"AppendEntries","src":"S1",'
    b'"dst":"S2","term":1,"prev_log_index":1,"prev_log_term":1,"entries":[],"leader_commit":1,"round":0,"sent_at":0},1]'
    b'"commit_terms":[1],"machines":[{"is":"Machine","data":{"map":[]},"sessions":[],"clock_us":0}],'
    b'"leader_of":[[1,"S1"]],"votes":[[["S1",1],"S1"],[["S2",1],"S1"],[["S3",1],"S1"],[["S4",1],"S1"],[["S5",1],"S1"]],'
    b'"reads":[],"customers":{"is":"Customers","visits":[],"openings":[],"earlier_orders":[]}},"network":[],'
    b'"crashed":[],"cuts":[]}]"voters":["S1","S2","S3","S4","S5"],"old":[],"learners":[]},'
    b'{"is":"Entry","term":1,"value":{"is":"Command","op":"buy 14 Ben","client":"","seq":0,"time_us":0}}]},'
    b'"role":{"is":"Follower","leader_id":"S1","in_touch":false},"disk":null,"waiting":[],"extra":{"map":[]}}]],'
    b'"ghosts":{"is":"Ghosts","committed":{"snapshot":'
    b'[{"is":"World","servers":[["S1",{"is":"State","id":"S1","current_term":1,"voted_for":"S1","log":{"snapshot":'
    b'{"is":"Snapshot","configuration":{"is":"Configuration","voters":["S1","S2","S3"],"old":[],"learners":[]},'
    b'"last_included_index":0,"last_included_term":0,"machine":{"is":"Machine","data":{"map":[]},"sessions":[],'
    b'"clock_us":0}},"entries":[{"is":"Entry","term":1,"value":{"is":"Noop"}}]},"commit_index":1,"last_applied":1,'
    b'"machine":{"is":"Machine","data":{"map":[]},"sessions":[],"clock_us":0},"role":{"is":"Leader","progress":[["S2",'
    b'{"is":"Progress","next_index":2,"match_index":1,"acked_round":0,"acked_at":-4611686018427387904,"rounds":0,'
    b'"round_end":1}]],"round":0,"reads":[],"in_touch":[],"transferee":null,"asked_over":false},"disk":null,'
    b'"waiting":[],"extra":{"map":[]}}],["S2",{"is":"State","id":"S2","current_term":1,"voted_for":"S1","log":'
)


class PreparedStart(NamedTuple):
    """A world and its schedule, from which `Cluster.resume` continues."""

    world: World
    schedule: Schedule


def pack(world: World, schedule: Schedule) -> str:
    """Return a state as a word. Raise a `TraceError` if it has a value that cannot be saved."""
    packer = zlib.compressobj(level=9, zdict=_USUAL_TEXT)
    packed = packer.compress(_compact(_as_json(world, schedule))) + packer.flush()
    return _VERSION + base64.b64encode(packed, _LAST_LETTERS).decode().rstrip("=")


def check_size(world: World, schedule: Schedule, limits: Limits) -> None:
    """Raise `Unreadable` if a reader with these limits would refuse to begin in this state."""
    data = _as_json(world, schedule)
    limits.check_start(data)
    if len(_compact(data)) > limits.max_start_bytes:
        raise Unreadable(f"its first state has more than {limits.max_start_bytes} bytes")


def _compact(data: list[Any]) -> bytes:
    return json.dumps(data, separators=(",", ":")).encode()


def _as_json(world: World, schedule: Schedule) -> list[Any]:
    """Return the JSON in a word. Three maps keep their order, which decides between things that are due together."""
    own = None if is_all_ours(base(world.behaviour)) else Encoder()  # the links of our own classes keep their spelling
    data = [encode(world, own) | {"servers": _in_order(world.servers, own), "network": _in_order(world.network, own)}]
    if schedule != Schedule.begin(world, schedule.seed, schedule.timing):
        data.append(encode(schedule, own) | {"timers": _in_order(schedule.timers, own)})
    return data


def _in_order(items: Mapping[Any, Any], own: Encoder | None) -> list[Any]:
    return [[encode(key, own), encode(item, own)] for key, item in items.items()]


def unpack(word: str, server: type[Server], seed: int, timing: Timing, limits: Limits) -> PreparedStart:
    """Return the state in a word of `pack`, with the class, the seed and the timing that its line names.

    Raises:
        Unreadable: the word is damaged, has a newer version, or exceeds a limit. The errors of `decode` also pass.
    """
    data = json.loads(_inflated(word, limits.max_start_bytes))
    limits.check_start(data)
    world = replace(decode(data[0], World), behaviour=server)
    _check_world(world, limits)
    if why := why_unfit(server, world):
        raise Unreadable(why)
    if len(data) == 1:
        return PreparedStart(world, Schedule.begin(world, seed, timing))
    schedule = replace(decode(data[1], Schedule), seed=seed, timing=timing)
    if Counter(flight.message for flight in schedule.flights) != dict(world.network):
        raise Unreadable("its first state has two different lists of messages")
    return PreparedStart(world, schedule)


def _inflated(word: str, max_bytes: int) -> bytes:
    """Return the JSON in a word. Stop at `max_bytes`, because a short word can unpack to a thousand times its size."""
    version, letters = word[:1], word[1:]
    if version != _VERSION:
        raise Unreadable(f"its first state has version {version!r}, and this raft_lab reads {_VERSION}")
    unpacker = zlib.decompressobj(zdict=_USUAL_TEXT)
    try:
        missing = -len(letters) % 4  # Base64 needs groups of four letters, and a link leaves out the padding
        padding = "=" * missing
        text = unpacker.decompress(base64.b64decode(letters + padding, _LAST_LETTERS, validate=True), max_bytes + 1)
    except (zlib.error, ValueError):
        raise Unreadable("its first state is damaged") from None
    if len(text) > max_bytes:
        raise Unreadable(f"its first state has more than {max_bytes} bytes")
    if not unpacker.eof:
        raise Unreadable("its first state is damaged")
    return text


def _check_world(world: World, limits: Limits) -> None:
    """Refuse a world that is too large, or that speaks of servers which it does not have."""
    names = set(server_names(tuple(world.servers)))
    if any(copies < 1 for copies in world.network.values()) or sum(world.network.values()) > limits.max_messages:
        raise Unreadable(f"it has more than {limits.max_messages} messages in flight")
    mentioned = {*world.crashed, *world.paused, *(message.src for message in world.network)}
    mentioned.update(name for link in world.cuts for name in link)
    if mentioned - names or any(state.id != name for name, state in world.servers.items()):
        raise Unreadable("its first state names a server that it does not have")
