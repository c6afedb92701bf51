"""Collect the members that the lines name, whether a reader understands those lines or not.

A name counts only where the words around it make it a member's. So clients, gossip agents, clusters and leases do not
count. A mistake here can only withhold an all-clear.
"""

import re
from collections import defaultdict
from collections.abc import Iterable
from enum import Enum, auto

from raft_lab.tools.replay.observation import Source

MAX_NAMES = 1000  # for each family
_MAX_CHARS = 5000  # of a line; the rest is a request or a dump

_ETCD_ID = re.compile(r"[ \"=]([0-9a-f]{13,16})\b(?!-)")
_BEFORE_ETCD_ID = re.compile(
    r"(?:\b|_)(?:peer|member|leader|node|remote|from|to|for|vote|read|write|dial|newRaft|INFO|raft|msg)"
    r"(?:[-_]id)?[\"=: ]+$"
)
_ETCD_LIST = re.compile(r"configuration (?P<decimal>voters=\(\d[^\"]*)|\[peers: \[(?P<hex>[0-9a-f,]+)")
_ETCD_FOUNDERS = re.compile(r'initial(?: cluster = |-cluster": ?")([^\s"]+)')

# The patterns for hashicorp/raft are compared with the result of `_flattened`.
_NAME = r"(?P<name>[\w.:\[\]-]{0,255}\w[.-]?)"
_ADDRESS = r"(?P<address>[\w.:\[\]%-]{1,255}:\d+)"
_IN_LIBRARY = re.compile(r"raft(?:: |\"|\.autopilot)")
_LIBRARY_MENTIONS = (
    rf"ID[:=](?P<name>\S{{1,255}}) Address[:=]{_ADDRESS}",
    rf"\{{(?:Voter|Nonvoter|Staging) (?P<name>\S{{1,255}}) {_ADDRESS}",
    rf"leader(?:-addr|-address)?={_ADDRESS} (?:last-)?leader-id={_NAME}",
    rf"(?:peer|from|[Ll]eader|leader-addr(?:ess)?|server-addr|candidate|fallback| address| to)(?:=|:? ){_ADDRESS}",
    rf"(?: peer=| from=|server-id=|leader-id=|Added peer |Failed to contact (?!quorum)){_NAME}",
)
_PROGRAM_MENTIONS = (
    rf"[Aa]dding (?:LAN )?server(?:.{{0,200}}? server=| ){_NAME} \(Addr: (?:tcp/)?{_ADDRESS}",
    rf"adding server: name={_NAME} addr={_ADDRESS}",
    rf"adding server .{{0,200}}addr={_ADDRESS} .{{0,200}}name={_NAME}",
    rf"New leader elected(?:.{{0,200}} payload=|: ){_NAME}",
    rf"server health.{{0,500}}? server={_NAME}",
)
_LIBRARY_PATTERNS = [re.compile(pattern) for pattern in _LIBRARY_MENTIONS]
_PROGRAM_PATTERNS = [re.compile(pattern) for pattern in _PROGRAM_MENTIONS]
_PROGRAM_WORDS = re.compile("dding (?:LAN )?server|New leader elected|server health|expected number of peers")
_FOUNDERS = re.compile(r"expected number of peers.{0,200}(?:peers=|bootstrap: )(\S+:\d+)")
_WRITERS_NAME = re.compile(rf"(?:Node at |local-address=|LocalID:|voting for self.{{0,200}} id=){_NAME}")
_VOTES_NEEDED = re.compile(r"[Vv]otes.{0,100}needed(?:=|: )(\d{1,3})\b")
_SPLIT_ADDRESS = re.compile(r"\{IP=(\S{1,50}) Port=(\d+) Zone=\}")

_NUMBERED_SERVER = re.compile(r"S(?<!\wS)\d{1,2}\b")
_MEMBER_FIELD = re.compile(r'"(?:leader|candidate)(?:_?[Ii][Dd])?": ?(?:"(?P<name>S\d{1,2})"|(?P<number>[1-9]\d?)\b)')


class Family(Enum):
    """Programs that name their members in the same way."""

    ETCD = auto()
    HASHICORP = auto()
    OWN = auto()


class Mentions:
    """What all lines together say about who belongs to the cluster.

    Attributes:
        named: for each family, the first line that has each id, address or name.
        writers: the addresses and ids that servers give as their own, in lines that may have no state.
        has_list: whether a line lists all members.
        sizes: numbers of members that the cluster has had at least, each with a line that implies it.
    """

    def __init__(self) -> None:
        self.named: dict[Family, dict[str, Source]] = {family: {} for family in Family}
        self.writers: set[str] = set()
        self.has_list = False
        self.sizes: dict[int, Source] = {}
        self._addresses: dict[str, set[str]] = defaultdict(set)  # by id or name

    def add(self, text: str, source: Source, *, is_state: bool) -> None:
        """Take a line. If it is the state of a user's own server, it may have commands that look like names."""
        text = text[:_MAX_CHARS]
        if is_state:
            self._note(Family.OWN, (name or f"S{number}" for name, number in _MEMBER_FIELD.findall(text)), source)
            return
        self._note(Family.OWN, _NUMBERED_SERVER.findall(text), source)
        self._add_etcd(text, source)
        if _IN_LIBRARY.search(text):
            self._add_hashicorp(_flattened(text), _LIBRARY_PATTERNS, source)
        elif _PROGRAM_WORDS.search(text):
            self._add_hashicorp(_flattened(text), _PROGRAM_PATTERNS, source)

    def addresses_of(self, name: str) -> set[str]:
        """Return the addresses that lines give for an id or a name, or else only that name."""
        return self._addresses.get(name) or {name}

    def with_aliases(self, members: set[str]) -> set[str]:
        """Add the ids and names of these members, and the other addresses that they have had."""
        aliases = ({name, *addresses} for name, addresses in self._addresses.items())
        return members.union(*(same for same in aliases if same & members))

    def _add_etcd(self, text: str, source: Source) -> None:
        for match in _ETCD_ID.finditer(text):
            member, start = match[1], match.start(1)
            is_new = member not in self.named[Family.ETCD] and not member.isdigit()
            if is_new and _BEFORE_ETCD_ID.search(text, max(0, start - 20), start):
                self._note(Family.ETCD, [member], source)
            if text.startswith(" has already been bootstrapped", match.end()) and len(self.writers) < MAX_NAMES:
                self.writers.add(member)
        if listed := _ETCD_LIST.search(text):
            self.has_list = True
            if listed["hex"]:
                self._note(Family.ETCD, listed["hex"].split(","), source)
            else:
                numbers = re.findall(r"(?<=[( ])\d{1,20}(?=[ )])", listed["decimal"])
                self._note(Family.ETCD, (f"{int(number):x}" for number in numbers), source)
        if founders := _ETCD_FOUNDERS.search(text):
            self.has_list = True
            self.sizes.setdefault(len({pair.partition("=")[0] for pair in founders[1].split(",")}), source)

    def _add_hashicorp(self, text: str, patterns: list[re.Pattern[str]], source: Source) -> None:
        if listed := text.count("{Suffrage:"):
            self.has_list = True
            self.sizes.setdefault(listed, source)
        if max(len(self.named[Family.HASHICORP]), len(self.writers)) >= MAX_NAMES:
            return
        for pattern in patterns:
            for match in pattern.finditer(text):
                self._note(Family.HASHICORP, match.groups(), source)
                if pattern.groups == 2:
                    self._addresses[match["name"]].add(match["address"])
        self.writers.update(_WRITERS_NAME.findall(text))
        if founders := _FOUNDERS.search(text):
            self._note(Family.HASHICORP, founders[1].split(","), source)
        if needed := _VOTES_NEEDED.search(text):
            self.sizes.setdefault(2 * int(needed[1]) - 2, source)  # the smallest cluster with such a majority

    def _note(self, family: Family, members: Iterable[str], source: Source) -> None:
        named = self.named[family]
        for member in members:
            if len(named) < MAX_NAMES:
                named.setdefault(member, source)


def _flattened(text: str) -> str:
    """Write the fields of a line as `name=value` without quotes, whether the line is text or JSON."""
    text = re.sub(r', ?"', " ", re.sub(r'": ?', "=", text))
    return _SPLIT_ADDRESS.sub(r"\1:\2", text.replace('"', "").replace("\\", ""))
