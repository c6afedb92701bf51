"""Give each server of hashicorp/raft one name: its address if the logs show it, and otherwise the name of its log.

Lines name other servers by address or by id. In JSON, they hardly ever name their writer. A likely address still
helps to join the logs, but the report prints it only if the writer can have no other.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, pairwise, permutations

from raft_lab.tools.replay.account.origins import label_in
from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.readers.hashicorp_lines import HashicorpLine, Peer, Reported

# The parts of a name such as "the server in a.log" or "[::]:8300 in a.log"
NO_ADDRESS = "the server"
IN_LOG = " in "

_LISTENS_EVERYWHERE = re.compile(r"(?:\[::\]|0\.0\.0\.0|):\d+")
_LOOPBACK = re.compile(r"(?:127(?:\.\d+){3}|localhost|\[::1\]):\d+")
_GOSSIP_HOST = re.compile(r"EventMemberJoin: \S+ (\S+?):? *$")
_ABOUT_A_PEER = (
    Reported.ADDS_PEER,
    Reported.REMOVES_PEER,
    Reported.REACHES,
    Reported.FAILS,
    Reported.MISSES,
    Reported.RESENDS,
)
_SHORTEST_RESTART_US = 200_000

Streams = Mapping[str, Sequence[HashicorpLine]]


def _is_loopback(address: str) -> bool:
    """Return whether an address leads only to the machine on which it is used."""
    return _LOOPBACK.fullmatch(address) is not None


def _listens_everywhere(address: str) -> bool:
    """Return whether an address stands for all interfaces of a machine, so that any server may have it."""
    return _LISTENS_EVERYWHERE.fullmatch(address) is not None


class Names:
    """The names of the servers in some logs.

    Args:
        streams: the lines of each stream, in order.
    """

    def __init__(self, streams: Streams) -> None:
        self._streams = streams
        self._address_of_id: dict[str, str] = {}
        self._mentioned: set[str] = set()
        for line in sorted(chain.from_iterable(streams.values()), key=lambda line: line.time_us or 0):
            for peer in (*line.listed, *_peers_in(line)):
                self._mentioned.add(peer.address)
                if peer.id and peer.address:
                    self._address_of_id[peer.id] = peer.address
        self._listed = {peer for line in chain.from_iterable(streams.values()) for peer in line.listed}
        self._mentioned.discard("")

        self._own = {stream: list(self._own_addresses(lines)) for stream, lines in streams.items()}
        self._drop_contested_guesses()
        self._claims = Counter(address for own in self._own.values() for address in {address for _, address in own})
        self._new_address: dict[str, str] = {}
        for own in self._own.values():
            self._note_moves(own)
        self._writers = {stream: self._only_writer(stream) for stream in streams}
        self._labels = {stream: self._label_of(stream) for stream in streams}

    def of_writer(self, line: HashicorpLine) -> str:
        """Return who wrote a line."""
        if writer := self._writers[line.stream]:
            return writer
        return self._name_in(line.stream, line.own_address) if line.own_address else line.stream

    def label_of_writer(self, line: HashicorpLine) -> str:
        """Return what the report calls a line's writer, or '' if it may use the name from `of_writer`."""
        if line.own_address and not _listens_everywhere(line.own_address):
            return self._name_in(line.stream, line.own_address)  # it may have another address later
        return self._labels[line.stream]

    def _label_of(self, stream: str) -> str:
        """Return a name without an address, unless the stream states its writer's, or all other ones are taken."""
        writer, lines = self._writers[stream], self._streams[stream]
        if not writer:
            return ""
        peers = {self.of_peer(peer) for line in lines for peer in _peers_in(line)}
        if any(line.event is Reported.FAILS and self.of_peer(line.peer or Peer()) == writer for line in lines):
            return stream  # the lines of several servers were probably pasted together
        stated = {self._name_in(stream, line.own_address) for line in lines} | {self._address_by_own_id(stream)}
        listed = {self.of_peer(peer) for peer in self._listed}
        with_other_logs = {other for name, other in self._writers.items() if name != stream} - {writer}
        is_the_only_one_left = listed - peers - with_other_logs == {writer}
        has_moved = writer in self._new_address.values()
        is_certain = (writer in stated or is_the_only_one_left) and not has_moved
        return "" if is_certain else _name_of_log(lines[0])

    def has_one_writer(self, stream: str) -> bool:
        """Return whether nothing shows that several servers wrote to a stream."""
        return bool(self._writers[stream])

    def of_peer(self, peer: Peer) -> str:
        """Return the name of a server that a line mentions. It is the id if no line has the address."""
        address = self._address_of(peer)
        return self._new_address.get(address, address)

    def _address_of(self, peer: Peer) -> str:
        return peer.address or self._address_of_id.get(peer.id, peer.id)

    def of_leader(self, line: HashicorpLine) -> str:
        """Return the name of the leader that a line mentions, or '' if it mentions none."""
        return self.of_peer(Peer(address=line.leader)) if line.leader else ""

    def _own_addresses(self, lines: Sequence[HashicorpLine]) -> Iterator[tuple[HashicorpLine | None, str]]:
        """Yield the addresses that a stream gives its writer, each with the line of the latest start before it."""
        is_stated = any(line.own_address for line in lines)
        others = {self._address_of(peer) for line in lines for peer in _peers_in(line)}
        meetings = grouped((line for line in lines if line.event is Reported.MEETS), lambda line: line.time_us)
        start, has_met_itself = None, True
        for line in lines:
            if line.event is Reported.STARTS:
                start, has_met_itself = line, False
            elif line.own_address:
                yield start, line.own_address
            elif line.event is Reported.MEETS and not has_met_itself and not is_stated:
                has_met_itself = True  # the first member that the gossip protocol finds is the server itself
                simultaneous = [line] if line.time_us is None else meetings[line.time_us]
                met = {self._address_in_gossip(meeting) for meeting in simultaneous} - others
                if len(met) == 1 and (address := met.pop()):  # lines may be missing, or have changed places
                    yield start, address

    def _drop_contested_guesses(self) -> None:
        """Forget an address from the gossip protocol if another stream has it at the same time."""
        claims = {stream: {address for _, address in own} for stream, own in self._own.items()}
        for stream, rival in permutations(claims, 2):
            lines = self._streams[stream]
            is_contested = claims[stream] & claims[rival] and _overlap(lines, self._streams[rival])
            if is_contested and not any(line.own_address for line in lines):
                self._own[stream] = []

    def _address_in_gossip(self, line: HashicorpLine) -> str:
        """Return the address of a server of which a line names only the host. It is empty if that is ambiguous."""
        match = _GOSSIP_HOST.search(line.text)
        if match is None:
            return ""
        host = f"[{match[1]}]" if ":" in match[1] else match[1]
        on_this_host = [address for address in self._mentioned if address.rpartition(":")[0] == host]
        if on_this_host:
            return on_this_host[0] if len(on_this_host) == 1 else ""
        ports = {address.rpartition(":")[2] for address in self._mentioned}
        return f"{host}:{ports.pop()}" if len(ports) == 1 else ""

    def _note_moves(self, own: Sequence[tuple[HashicorpLine | None, str]]) -> None:
        for (old_start, old), (start, new) in pairwise(own):
            if start is None or start is old_start or self._claims[old] > 1:
                continue
            listed = {peer.address for peer in start.listed}
            if old in listed and new not in listed:
                self._new_address = {first: new if last == old else last for first, last in self._new_address.items()}
                self._new_address[old] = new

    def _only_writer(self, stream: str) -> str:
        """Return the name of the server that wrote a stream, or '' if several did."""
        addresses = {self._new_address.get(address, address) for _, address in self._own[stream]}
        if len(addresses) > 1 or self._has_other_writers(stream, addresses):
            return ""
        stated = addresses.pop() if addresses else ""
        if stated and not _listens_everywhere(stated):
            return self._name_in(stream, stated)
        found = self._address_by_own_id(stream) or self._address_by_elimination(stream)
        if found and found not in self._claims:
            return found
        return self._name_in(stream, stated) if stated else f"{NO_ADDRESS}{IN_LOG}{stream}"

    def _has_other_writers(self, stream: str, own_addresses: set[str]) -> bool:
        """Return whether a stream has several own ids or simultaneous starts, or replicates to its own address."""
        if _has_simultaneous_starts(self._streams[stream]):
            return True
        replicating = (line for line in self._streams[stream] if line.event in (Reported.ADDS_PEER, Reported.REACHES))
        followers = {self.of_peer(peer) for line in replicating for peer in _peers_in(line)}
        return bool(own_addresses & followers) or (not own_addresses and len(self._own_ids(stream)) > 1)

    def _name_in(self, stream: str, address: str) -> str:
        """Name a server by its address. Add its stream if servers on other machines may have the same address."""
        is_ambiguous = _listens_everywhere(address) or (_is_loopback(address) and self._claims[address] > 1)
        return f"{address}{IN_LOG}{stream}" if is_ambiguous else address

    def _address_by_own_id(self, stream: str) -> str:
        ids = self._own_ids(stream)
        return self._address_of_id.get(ids.pop(), "") if len(ids) == 1 else ""

    def _own_ids(self, stream: str) -> set[str]:
        return {line.own_id for line in self._streams[stream] if line.event is Reported.NAMES_ITSELF} - {""}

    def _address_by_elimination(self, stream: str) -> str:
        """Return the only server that a stream never mentions as another one, if its writer must be among them.

        A candidate is in its own list of servers. A leader names all other servers when it is elected, so if the logs
        know exactly one more, and nobody has joined or left, that is the leader.
        """
        lines = self._streams[stream]
        others = {self.of_peer(peer) for line in lines for peer in _peers_in(line)}
        listed = {peer.address for line in lines for peer in line.listed}
        followers = {
            self.of_peer(peer) for line in lines if line.event is Reported.ADDS_PEER for peer in _peers_in(line)
        }
        if listed and any(line.event is Reported.CAMPAIGNS for line in lines):
            remaining = listed - others
        elif followers and followers <= self._mentioned and not self._have_members_changed():
            remaining = self._mentioned - followers
        else:
            return ""
        return remaining.pop() if len(remaining) == 1 and remaining.isdisjoint(others) else ""

    def _have_members_changed(self) -> bool:
        lines = chain.from_iterable(self._streams.values())
        return any(line.event is Reported.REMOVES_PEER or "pdating configuration" in line.text for line in lines)


def _name_of_log(line: HashicorpLine) -> str:
    """Name a line's writer by the host or the container in its prefix, or else by its log."""
    file = line.source.file
    prefix = line.stream.removeprefix(file) if line.stream.startswith(file) else ""
    return label_in(prefix) or f"{NO_ADDRESS}{IN_LOG}{line.stream}"


def _has_simultaneous_starts(lines: Sequence[HashicorpLine]) -> bool:
    """Return whether Consul or Nomad starts twice in less time than a restart takes. Vault really does that."""
    starts_us = [line.time_us for line in lines if line.event is Reported.STARTS and line.time_us is not None]
    are_close = any(0 <= later - earlier < _SHORTEST_RESTART_US for earlier, later in pairwise(starts_us))
    return are_close and any(line.event is Reported.MEETS for line in lines)


def _overlap(first: Sequence[HashicorpLine], second: Sequence[HashicorpLine]) -> bool:
    """Return whether each of two streams begins before the other one ends."""
    return (first[0].time_us or 0) < (second[-1].time_us or 0) and (second[0].time_us or 0) < (first[-1].time_us or 0)


def _peers_in(line: HashicorpLine) -> list[Peer]:
    """Return the servers that a line names, and that are certainly not its writer."""
    if line.event in _ABOUT_A_PEER and line.peer:
        return [line.peer]
    if line.event in (Reported.FOLLOWS, Reported.TIMES_OUT) and line.leader:
        return [Peer(address=line.leader)]
    return []
