"""Recognize the lines of hashicorp/raft, and of the programs around it, in text and in JSON.

A line of JSON is first rewritten as the text that the library would have written. So one pattern reads both formats.
"""

import json
import re
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any, NamedTuple

from raft_lab.tools.replay.observation import LogLine


class Reported(Enum):
    """What a line reports. "It" is the server that wrote the line."""

    STARTS = auto()  # its Raft starts, and lists the servers
    LISTS = auto()  # it lists the servers because they change, or because it founds the cluster
    FOLLOWS = auto()
    TIMES_OUT = auto()  # it has no leader, or hears from it no longer
    CAMPAIGNS = auto()  # it asks for votes, or for pre-votes
    TRIES_AGAIN = auto()  # its election has had no result
    WINS_PRE_VOTE = auto()
    ABOUT_PRE_VOTE = auto()
    GETS_VOTE = auto()
    WINS = auto()
    LEADS = auto()
    ADDS_PEER = auto()  # as the leader, it begins to replicate to a server
    REMOVES_PEER = auto()
    REACHES = auto()  # a follower has confirmed its entries
    FAILS = auto()  # a request to another server has failed
    MISSES = auto()  # as the leader, it has not heard from a follower for some time
    STEPS_DOWN = auto()
    MAY_NOT_VOTE = auto()
    NAMES_ITSELF = auto()

    # Lines of the program around the library
    MEETS = auto()  # the gossip protocol has found a server
    JOINS = auto()
    HEARS_OF_LEADER = auto()  # Consul's gossip protocol has brought the name of a new leader
    STOPS = auto()
    INITIALIZES = auto()  # Vault sets up its storage, for which it has just run a temporary Raft

    # Warnings that are harmless in some cases. `hashicorp_warnings.py` knows in which.
    SIDE_EFFECT = auto()
    KEEPS_LEADER = auto()  # it refuses to vote, and names its leader
    FAILS_TO_JOIN = auto()
    LACKS_ENTRIES = auto()
    RESENDS = auto()
    CORRECTS_GOSSIP = auto()


_LIBRARY_WORDINGS = {
    Reported.STARTS: "[Ii]nitial configuration",
    Reported.LISTS: "[Uu]pdating configuration|[Ff]ound expected number of peers, attempting (?:to )?bootstrap",
    Reported.FOLLOWS: "entering [Ff]ollower state",
    Reported.MAY_NOT_VOTE: (
        r"(?:no known peers|not part of (?:a )?stable configuration).{0,40}(?:borting|not triggering)"
    ),
    Reported.TIMES_OUT: r"[Hh]eartbeat timeout (?:from \S+ )?reached, starting election",
    Reported.CAMPAIGNS: "entering [Cc]andidate state",
    Reported.TRIES_AGAIN: "Election timeout reached, restarting election",
    Reported.WINS_PRE_VOTE: "pre-vote successful, starting election",
    Reported.ABOUT_PRE_VOTE: "pre-vote (?:campaign failed|received|granted|denied):?,? |asking for pre-vote:",
    Reported.GETS_VOTE: "[Vv]ote granted",
    Reported.WINS: "[Ee]lection won",
    Reported.LEADS: "entering [Ll]eader state",
    Reported.ADDS_PEER: r"[Aa]dded peer(?: \S+)?, starting replication",
    Reported.REMOVES_PEER: r"[Rr]emoved peer(?: \S+)?, stopping replication",
    Reported.REACHES: "pipelining replication",
    Reported.FAILS: "[Ff]ailed to (?:make [Rr]equestVote|heartbeat to|(?:pipeline )?[Aa]ppendEntries)",
    Reported.STEPS_DOWN: "[Ff]ailed to contact quorum of nodes, stepping down",
    Reported.MISSES: r"[Ff]ailed to contact(?:: server-id=| \S+ in \d)",
    Reported.KEEPS_LEADER: r"[Rr]ejecting (?:pre-)?vote (?:request )?(?:from \S+ )?since we have a leader",
    Reported.NAMES_ITSELF: "accepted connection: local-address=|voting for self:|creating Raft:",
    Reported.LACKS_ENTRIES: "[Ff]ailed to get previous log:.*log not found|[Pp]revious log term mis-match",
    Reported.RESENDS: "[Aa]ppendEntries (?:to .{1,200} )?rejected, sending older logs",
}
_SIDE_EFFECTS = (
    r"rejecting (?:pre-)?vote request since our last \w+ is greater",
    "duplicate requestVote from",
    "peer has newer term, stopping replication",
    "unable to get address for ser?ver, using fallback address",  # Consul 1.7 has a typing error here
    "(?:error getting|failed retrieving) server health",
    'autopilot: Error when computing next state: error="context (?:deadline exceeded|canceled)"',
    'failed to dequeue evaluation:.* error="(?:rpc error|Not ready to serve|eval broker disabled)',
    'error="(?:No cluster leader|node is not the leader|leadership lost while committing log)"',
    "no TLS config found for ALPN",
    r"(?:yamux: Failed to \w+ header|conn accept failed|failed to decode incoming command|failed to accept connection):"
    ".*(?:broken pipe|connection reset|EOF|transport shutdown|Raft RPC layer closed)",
)
"""Servers write these warnings when a leader changes, or when a server stops."""
_PROGRAM_WORDINGS = {
    Reported.MEETS: "serf: EventMemberJoin:",
    Reported.JOINS: "retry join completed|Join cluster completed|core: vault is unsealed|returning from raft join",
    Reported.HEARS_OF_LEADER: r"(?:consul|agent\.server): New leader elected: ",
    Reported.INITIALIZES: "core: security barrier initialized",
    Reported.STOPS: "agent: [Rr]equesting shutdown|core: marked as sealed",
    Reported.SIDE_EFFECT: "|".join(_SIDE_EFFECTS),
    Reported.FAILS_TO_JOIN: (
        r"joiner: join failed|Join cluster failed, will retry|\(LAN\) couldn't join"
        "|core: failed to (?:get raft challenge|retry join raft cluster)"
    ),
    Reported.CORRECTS_GOSSIP: "Refuting an? (?:alive|suspect) message|Failed to re-join any previously known node",
}
PROGRAM_EVENTS = frozenset(_PROGRAM_WORDINGS)
"""Agents that are no servers write these lines, too."""

_PATTERNS = {event: re.compile(wording) for event, wording in (_LIBRARY_WORDINGS | _PROGRAM_WORDINGS).items()}
_MAY_MATTER = re.compile(r"\[(?:DEBUG|INFO|WARN|ERR)|raft: |Node at |lection won")
"""Every line of text is compared with this first, which is much quicker than trying all patterns."""

_ADDRESS = r"[\w.\[\]%-][\w.\[\]%:-]{0,255}:\d+"
_OWN_ADDRESS = re.compile(r"Node at (\S+) \[|accepted connection: local-address=(\S+)")
_OWN_ID = re.compile(r'voting for self:.* id=(\S+)|creating Raft:.*LocalID:\\?"([^"\\]+)')
_TERM = re.compile(r"(?<![\w-])term[= ](\d{1,19})")
_LEADER = re.compile(rf"(?:leader(?:-addr(?:ess)?)?=|[Ll]eader: |timeout from )\"?({_ADDRESS})")
_LEADERS_NAME = re.compile(r"New leader elected: (?:payload=)?([\w.-]{1,128})(?!\S)")
_PEER = re.compile(r"\{(?:Voter|Nonvoter|Staging) (?P<id>\S+) (?P<address>[^\s}]+)\}")
_PEERS_ADDRESS = re.compile(rf"(?:peer=| to (?:peer )?)(?P<address>{_ADDRESS})")
_PEERS_ID = re.compile(r'(?:peer=|server-id=|(?:Added|Removed) peer |Failed to contact )"?(?P<id>[^\s,"{…]++)(?!…)')
_LISTED = re.compile(r"\{Suffrage:\w+ ID:(?P<id>\S+) Address:(?P<address>[^\s}]+)\}")
_FOUNDERS = re.compile(r'bootstrap(?: cluster\.*)?: peers="?([^\s"]+)')
_SUFFRAGES = ("Voter", "Nonvoter", "Staging")  # JSON has their numbers


class Peer(NamedTuple):
    """A server that a line names. Its id or its address is empty if the line has only the other one."""

    id: str = ""
    address: str = ""


@dataclass(slots=True)
class HashicorpLine(LogLine):
    """A line whose `text` is in the library's text format, together with the `event` that it reports."""

    event: Reported

    @property
    def term(self) -> int | None:
        """The term that the line names."""
        digits = _first_group(_TERM, self.text)
        return int(digits) if digits else None

    @property
    def own_address(self) -> str:
        """The writer's address. JSON lacks it in most lines: there, the server is written as {}."""
        return "" if self.event is Reported.INITIALIZES else _first_group(_OWN_ADDRESS, self.text)

    @property
    def own_id(self) -> str:
        """The writer's id."""
        return _first_group(_OWN_ID, self.text)

    @property
    def leader(self) -> str:
        """The address of the writer's leader, or of the one that it has just lost. Gossip has the node's name."""
        return _first_group(_LEADERS_NAME if self.event is Reported.HEARS_OF_LEADER else _LEADER, self.text)

    @property
    def peer(self) -> Peer | None:
        """The other server that the line is about."""
        before_error = self.text.partition(" error=")[0]
        for pattern in (_PEER, _PEERS_ADDRESS, _PEERS_ID):
            if match := pattern.search(before_error):
                return Peer(**match.groupdict())
        return None

    @property
    def listed(self) -> list[Peer]:
        """All servers of the cluster, if the line lists them."""
        if self.event not in (Reported.STARTS, Reported.LISTS):
            return []
        if founders := _first_group(_FOUNDERS, self.text):
            return [Peer("", address) for address in founders.split(",")]
        return [Peer(**match.groupdict()) for match in _LISTED.finditer(self.text)]


def parse(line: LogLine) -> HashicorpLine | None:
    """Return the line with its event, or None if it reports none."""
    if "@message" in line.fields:
        text = _as_text(line)
    elif _MAY_MATTER.search(line.text):
        text = line.text
    else:
        return None
    for event, pattern in _PATTERNS.items():
        if pattern.search(text):
            return HashicorpLine(text, line.fields, line.source, line.time_us, line.stream, event)
    return None


def _as_text(line: LogLine) -> str:
    """Return a line of JSON in the text format, with its error at the end."""
    names = sorted((name for name in line.fields if not name.startswith("@")), key=lambda name: name == "error")
    pairs = " ".join(f"{name}={_value_as_text(line.fields[name])}" for name in names)
    return f"{line.fields.get('@module', '')}: {line.text}: {pairs}"


def _value_as_text(value: Any) -> str:
    match value:
        case {"Suffrage": int(suffrage), "ID": server_id, "Address": address} if suffrage in range(len(_SUFFRAGES)):
            return f'"{{{_SUFFRAGES[suffrage]} {server_id} {address}}}"'
        case str() if " " in value:
            return json.dumps(value, ensure_ascii=False)
    return str(value)


def _first_group(pattern: re.Pattern[str], text: str) -> str:
    """Return the group of the alternative that matches, or '' if none does."""
    match = pattern.search(text)
    return next(filter(None, match.groups()), "") if match else ""
