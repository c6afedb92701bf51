"""Links that were damaged, or made to do harm. Each comes with words of the message that it must get."""

import base64
import json
import zlib

from raft_lab import Shop
from raft_lab.sim import scenarios
from raft_lab.sim.saved import links, prepared_start
from raft_lab.sim.saved.values import encode


def with_start(data: object) -> str:
    """Return a line whose first state is this JSON, or these bytes."""
    text = data if isinstance(data, bytes) else json.dumps(data).encode()
    packer = zlib.compressobj(9, zdict=prepared_start._USUAL_TEXT)
    word = base64.b64encode(packer.compress(text) + packer.flush(), b"-.").decode().rstrip("=")
    return f"raft-lab:1;3;server=Shop;from=1{word}"


def forged(old: str, new: str) -> str:
    """Return a line that begins with an order in flight, after a change to the JSON of that state."""
    cluster = scenarios.led(3, Shop)
    cluster.propose("buy 14 Ben")
    text = json.dumps([encode(cluster.world)])
    assert old in text
    return with_start(text.replace(old, new).encode())


_GOOD = links.write(scenarios.sold_twice().now)

HOSTILE = {
    "a cut-off link": (_GOOD[:-20], "it was cut short"),
    "a changed letter": (_GOOD.replace("Cleo", "Cloe"), "a part of it was lost or changed"),
    "another text": ("hello", "does not begin with raft-lab:"),
    "a later version": ("raft-lab:9;3", "it has version 9"),
    "too many characters": ("raft-lab:1;3;" + "heal;" * 4000, "longer than 16000 characters"),
    "too many steps": ("raft-lab:1;3;step:6000;step:6000", "more than 10000 steps"),
    "steps in other digits": ("raft-lab:1;3;step:٩٩٩٩٩٩", "more than 10000 steps"),
    "a huge cluster": ("raft-lab:1;1000000000", "1 to 25 servers"),
    "a huge command": ("raft-lab:1;3;propose:S1:" + "x" * 5000, "longer than 4000 characters"),
    "a huge wait": ("raft-lab:1;3;stall:1000000000000000", "more than 24 hours"),
    "a huge timeout": (f"raft-lab:1;3;election_timeout_us=1-{'9' * 400}", "longer than 24 hours"),
    "a clock that stands still": ("raft-lab:1;3;speeds=S1:1e-300", "a speed below"),
    "a huge term": (f"raft-lab:1;3;logs=S1:{'9' * 400}.x", "too large a number"),
    "a flood of messages": (
        "raft-lab:1;25;election_timeout_us=1-2;latency_us=9000000-9000000;step:9000",
        "more than 700 messages",
    ),
    "a class of one's own": ("raft-lab:1;3;server=Mine", "a link never contains code"),
    "a swap to a module": ("raft-lab:1;3;swap:server~os.system", "a link never contains code"),
    "a program": ("raft-lab:1;3;server=program%28ls%29", "a link never contains code"),
    "a method of the pods": (
        "raft-lab:1;3;server=KVServer;instruct:e:elect:%7B%22is%22%3A%22Arguments%22%2C%22by_place%22%3A%7B%22tuple%22"
        "%3A%5B%7B%22map%22%3A%5B%5D%7D%5D%7D%7D;instruct:e:save:run",
        "pods cannot 'save'",
    ),
    "a compression bomb": (with_start(b" " * 10_000_000), "more than 200000 bytes"),
    "a start that is not compressed": ("raft-lab:1;3;from=1AAAA", "its first state is damaged"),
    "a start of a later version": ("raft-lab:1;3;from=2AAAA", "has version '2'"),
    "a start of another type": (with_start([{"is": "Server"}]), "expected World"),
    "a huge index": (forged('"last_included_index": 0', '"last_included_index": 1000000000'), "too large a number"),
    "a billion copies": (forged('"sent_at": 0}, 1]', '"sent_at": 0}, 1000000000]'), "more than 700 messages"),
    "a huge text": (forged("buy 14 Ben", "x" * 5000), "more than 4000 characters"),
    "a server that is not there": (forged('"crashed": []', '"crashed": ["S9"]'), "a server that it does not have"),
}
