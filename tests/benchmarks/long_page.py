"""What a put costs on a page as its log grows, beside the engine.

    python -m benchmarks.long_page [--rounds 9]

Each cluster has three servers of etcd. A page's time includes the check of all invariants, which the engine puts off.
The clusters take turns, and the table has the median processor time of a put in milliseconds. The command fails if a
put on our page costs more than twice as much at 3,000 entries as at 100, or more than five times the engine's put.
"""

import argparse
import time
from statistics import median

from course.pages import PLAIN, page_of
from raft_lab import Cluster, as_server
from raft_lab.kv import KV, KVServer
from raft_lab.one_page import Raft

SHORT, LONG = 100, 3_000
PUTS = 20  # in one round
MAX_GROWTH, MAX_RATIO = 2, 5
WITH_A_DATACLASS = PLAIN.replace(
    'Entry = namedtuple("Entry", "term command")',
    "import dataclasses\nEntry = dataclasses.make_dataclass('Entry', ['term', 'command'])",
)
SERVERS = {
    "the engine": KVServer,
    "our page": as_server(Raft, KVServer),
    "a page whose entries are dataclasses": as_server(page_of(WITH_A_DATACLASS), KVServer),
}


def filled(server, entries):
    """Return the client of a new cluster whose log has this many entries."""
    cluster = Cluster(3, server=server)
    store = KV(cluster)
    store.put("first", "put")
    while (length := cluster[cluster.leader].log.last_index) < entries:
        store.put(f"key{length % 50}", "value")
    return store


def put_ms(store):
    store.put("first", "put")  # another cluster has used the same page meanwhile
    begun = time.process_time()
    for number in range(PUTS):
        store.put(f"key{number}", "value")
    return (time.process_time() - begun) / PUTS * 1000


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=9)
    rounds = parser.parse_args().rounds
    found = {(name, entries): [] for name in SERVERS for entries in (SHORT, LONG)}
    with_long_log = {name: filled(server, LONG) for name, server in SERVERS.items()}
    for _ in range(rounds):
        for name, server in SERVERS.items():
            found[name, SHORT].append(put_ms(filled(server, SHORT)))
            found[name, LONG].append(put_ms(with_long_log[name]))
    ms = {case: median(times) for case, times in found.items()}

    print(f"{'entries':40}{SHORT:8}{LONG:8}")
    for name in SERVERS:
        print(f"{name:40}{ms[name, SHORT]:8.1f}{ms[name, LONG]:8.1f}")
    growth = ms["our page", LONG] / ms["our page", SHORT]
    ratio = ms["our page", LONG] / ms["the engine", LONG]
    print(f"At {LONG:,} entries, our page costs {growth:.2f} times as much as at {SHORT}, and {ratio:.2f} engines.")
    return growth > MAX_GROWTH or ratio > MAX_RATIO


if __name__ == "__main__":
    raise SystemExit(main())
