"""Give a server one address if the list of servers has its host name, but it reports its IP address."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from raft_lab.tools.replay.readers.hashicorp_lines import HashicorpLine, Reported
from raft_lab.tools.replay.sorting.joined_files import by_stream

_NUMERIC = re.compile(r"(?<![\w.])(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]{2,39}\]):\d+")
_EVERYWHERE = ("0.0.0.0:", "[::]:")
_LEADERS_ID = re.compile(r"leader-id=\"?([^\s\"]+)")
_ABOUT_OTHERS = (Reported.ADDS_PEER, Reported.REACHES, Reported.FAILS, Reported.RESENDS)


def use_host_names(lines: Sequence[HashicorpLine]) -> None:
    """Replace each IP address in the lines with the host name that they link it to, if there is exactly one."""
    peers = {peer for line in lines for peer in (*line.listed, line.peer) if peer and peer.address}
    named = {peer.address for peer in peers if not _NUMERIC.fullmatch(peer.address)}
    if not named:
        return
    host_names: dict[str, set[str]] = defaultdict(set)
    ids = {peer.address: peer.id for peer in sorted(peers) if peer.address in named and peer.id}
    for address, name in _links(lines, ids):
        host_names[address].add(name)
    for name in named:
        if name.startswith("localhost:"):
            for host in ("127.0.0.1", "[::1]"):
                host_names[name.replace("localhost", host)] = {name}

    listed = {peer.address for line in lines for peer in line.listed}  # each of these is a server of its own
    aliases = {
        address: names.pop()
        for address, names in host_names.items()
        if len(names) == 1 and address not in listed and not address.startswith(_EVERYWHERE)
    }
    for line in lines:
        line.text = _NUMERIC.sub(lambda match: aliases.get(match[0], match[0]), line.text)


def _links(lines: Sequence[HashicorpLine], ids: dict[str, str]) -> Iterator[tuple[str, str]]:
    """Yield pairs of addresses that belong to the same server. `ids` has the id of each server with a host name."""
    for line in lines:
        if line.leader and (leaders_id := _LEADERS_ID.search(line.text)):
            yield from ((line.leader, name) for name, server_id in ids.items() if server_id == leaders_id[1])
    for stream in by_stream(lines).values():
        own_addresses = {line.own_address for line in stream} - {""}
        if len(own_addresses) == 1 and (name := _own_host_name(stream, ids)):
            yield own_addresses.pop(), name


def _own_host_name(stream: Sequence[HashicorpLine], ids: dict[str, str]) -> str:
    """Return the host name of a stream's writer: by its id, or as the only listed server to which it sends nothing."""
    own_ids = {line.own_id for line in stream if line.event is Reported.NAMES_ITSELF}
    names = {name for name, server_id in ids.items() if server_id in own_ids}
    if not names and any(line.event is Reported.CAMPAIGNS for line in stream):  # a candidate is in its own list
        others = {peer.address for line in stream if line.event in _ABOUT_OTHERS and (peer := line.peer)}
        names = {peer.address for line in stream for peer in line.listed} - others
    return names.pop() if len(names) == 1 and names <= ids.keys() else ""
