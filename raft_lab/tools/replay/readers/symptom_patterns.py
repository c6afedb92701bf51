"""Recognize symptoms in the lines of etcd 3.1 to 3.7, as text and as JSON, and in those of k3s around them."""

import re
from typing import NamedTuple

from raft_lab.tools.replay.account.complaints import searchable
from raft_lab.tools.replay.members import MEMBER_ID
from raft_lab.tools.replay.observation import Clue, LogLine
from raft_lab.tools.replay.readers.json_lines import EntryReader, fields_of, read_fields
from raft_lab.tools.replay.symptoms import SymptomKind

PROGRAM_ERROR = re.compile(
    r"^(panic: .+|fatal error: .+|WARNING: DATA RACE|thread '.*' panicked at .+"
    r"|(?:Exception in thread \"[^\"]*\" )?(?:\w+\.)*[A-Z]\w*(?:Error|Exception)(?:: .*)?)\s*$"
)
"""What Go, Rust, Python and Java print when a program fails."""

# A fatal line from one of etcd's packages. Since 3.6, the Raft library is a module of its own, which zap calls "v3".
_FATAL = (
    r"FATAL (?:etcd|embed|raft|v3|wal|snap|mvcc|backend|bbolt|membership|storage|schema|txn|apply|lease|verify)\S* "
)
_UNIT = r"(?:etcd(?:-member)?|k3s(?:-server)?)\.service"  # of systemd
_REJECTS_REMOVED_MEMBER = [
    r"rejected the stream from peer MEMBER since it was removed",
    r'rejected stream from remote peer because it was removed.*"remote-peer-id-from":"MEMBER"',
]

# How etcd words each symptom. MEMBER stands for the id of the member that it is about. Its detail is SPAN,
# which stands for a duration, or the group named `detail`. The patterns are compared with `_searchable_text`.
_WORDINGS = {
    SymptomKind.FAULT: [
        # Data. Since 3.6, etcd does not log that an alarm was raised, but only the cause and the refused requests.
        r"alarm CORRUPT raised",
        r"alarm raised.*CORRUPT",
        r"Errors present on etcd cluster.*alarm:CORRUPT",
        r"false due to an alarm.*CORRUPT",
        r"etcdserver: corrupt cluster",
        r"Detected compaction hash mismatch",
        r"found different hash values from remote peer",
        r"same compact revision then hashes must match",
        # Membership
        r'"force-new-cluster":true',
        r"force new cluster",
        r"forcing restart (?:of )?member",
        r"cluster ID mismatch",
        r"learner is not ready",
        r"can only promote a learner member which is in sync",
        # Certificates
        r"for peer MEMBER could not connect: .*x509: ",
        r"of member MEMBER .*x509: ",
        r'remote-(?:peer|member)-id":"MEMBER".*x509: ',
        r"rejected connection.*(?:x509|tls): ",
        # Slow disks and networks
        r"sync duration of \S+, expected less",
        r"slow fdatasync",
        r"waiting for ReadIndex response took too long",
        r"timed out waiting for read index response",
        r"ignored out-of-date read index response",
        r'buffer is full(?!.*"remote-peer-active":false)',
        r"receiving buffer is full",
        # Clocks
        r"clock difference against peer MEMBER is too high",
        r'found high clock drift.*"remote-peer-id":"MEMBER"',
    ],
    SymptomKind.FULL: [
        r"alarm NOSPACE raised",
        r"alarm raised.*NOSPACE",
        r"Errors present on etcd cluster.*alarm:NOSPACE",
        r"false due to an alarm.*NOSPACE",
        r"exceeded backend quota",
        r"etcdserver: no space\b(?! left)",
        r"database space exceeded",
    ],
    SymptomKind.DISK_FULL: [rf"{_FATAL}.*no space left on device", r"member/(?:wal|snap)\S*: no space left on device"],
    SymptomKind.FATAL: [
        r"member MEMBER has already been bootstrapped",
        r"out of range \[lastIndex\(",
        r"FATAL .*(?:member count is unequal|unmatched member while checking PeerURLs|PeerURLs: no match found)",
        _FATAL,
    ],
    SymptomKind.EXITED: [
        rf"\b{_UNIT}: Main process exited, code=\w+, status=(?!0/|15/|143/)",
        r'k3s\[\d+\]: .*level=fatal msg="(?!.*context canceled)',
        r"[Oo]ut of memory: Killed process \d+ \((?:etcd|k3s-server)\)",
    ],
    SymptomKind.CLIENT_FAILS: [
        r"^(?!.*transfer).*etcdserver: request timed out",
        r"failed to renew lease [\w.-]+/",
        r'Failed to renew lease".* lock="',
        r"[Ll]eaderelection lost",
    ],
    SymptomKind.REMOVED: [r"the member has been permanently removed", r"data-dir used by this member must be removed"],
    SymptomKind.REJECTED: _REJECTS_REMOVED_MEMBER,
    SymptomKind.UNANSWERED: [r"sent MsgPreVote request to (?P<detail>[0-9a-f]{6,16})"],
    SymptomKind.LATE: [
        r"failed to send out heartbeat on time.*?for SPAN",
        r'failed to send out heartbeat on time.*"exceeded-duration":"SPAN',
    ],
    SymptomKind.OVERLOADED: [r"etcdserver: server is likely overloaded"],
    SymptomKind.SLOW: [
        r'apply request took too long.*"took":"SPAN',
        r'request stats .*"time spent":"SPAN',
        r"took too long \(SPAN\) to execute",
        r"apply entries took too long \[SPAN",
    ],
    SymptomKind.PROBE_FAILS: [
        r"health check for peer MEMBER could not connect: (?!<nil>|.*(?:x509|tls):)",
        r'detected unhealthy status.*"remote-peer-id":"MEMBER".*"error":"(?!.*(?:x509|tls):)',
    ],
    SymptomKind.UNREACHED: [
        r"lost the TCP streaming connection with peer MEMBER",
        r'peer became inactive.*"peer-id":"MEMBER"(?!.*permanently removed)',
        r"peer MEMBER became inactive",
        r'sending buffer is full.*"remote-peer-id":"MEMBER".*"remote-peer-active":false',
    ],
    SymptomKind.NO_CONNECTION: [
        r'lost TCP streaming connection with remote peer.*"remote-peer-id":"MEMBER"',
        r'failed to reach the peer URL.*"remote-member-id":"MEMBER"',
        r'failed to get version.*"remote-member-id":"MEMBER"',
        r"failed to reach the peerURL\(\S+\) of member MEMBER",
        r"cannot get the version of member MEMBER",
        r"failed to read MEMBER on stream",
        r"failed to write MEMBER on (?:stream|pipeline)",
        r"failed to dial MEMBER on stream",
        r"failed to heartbeat MEMBER on stream",
        r"health check for peer MEMBER could not connect: <nil>",
        r"failed to find member MEMBER in cluster",
        r'failed to find remote peer in cluster.*"remote-peer-id-from":"MEMBER"',
        *_REJECTS_REMOVED_MEMBER,
        r'detected unhealthy status.*"remote-peer-id":"MEMBER"(?!.*"error":)',
    ],
    SymptomKind.CLOSES: [
        r"leadership transfer failed",
        r"failed to transfer leadership",
        r"addrConn\.createTransport failed to connect",
        r"grpc server due to error.*(?:use of closed network connection|server closed)",
        r"setting up serving from embedded etcd failed.*(?:use of closed network connection|[Ss]erver closed)",
        r"server has stopped; skipping [Gg]oAttach",
        r'failed to process Raft message.*"raft: stopped"',
        r"failed to process raft message \(raft: stopped\)",
    ],
    SymptomKind.CUT_OFF: [r"stepped down to follower since quorum is not active"],
    SymptomKind.STOPS: [
        r"received \S+ signal, shutting down",
        r"received signal; shutting down",
        r"systemd\[1\]: Stopping (?:k3s\.service|Lightweight Kubernetes)",
    ],
    SymptomKind.HANDOVER: [r"MEMBER \[term \d+\] starts to transfer leadership"],
    SymptomKind.BEGINS: [r"etcd Version: ", r"starting an etcd server", r"embed: name = "],
    SymptomKind.BLANK: [r'"member-initialized":false'],
    SymptomKind.NAMED: [
        r'published local member.*"local-member-id":"MEMBER".*Name:(?P<detail>\S+) ClientURLs:',
        r"published \{Name:(?P<detail>\S+) ClientURLs:",
        r'starting an etcd server.*?"name":"(?P<detail>[^"]+)',
        r"embed: name = (?P<detail>\S+)",
        r"etcdserver: name = (?P<detail>\S+)",
        r"etcd\[\d+\]: name = (?P<detail>\S+)",
    ],
    SymptomKind.ADDRESS: [
        r"added member MEMBER \[(?P<detail>[^ \]]+)",
        r'-peer-id":"MEMBER","[a-z-]+-urls":\["(?P<detail>[^"]+)',
    ],
    SymptomKind.CLUSTER: [r"initial cluster = (?P<detail>\S+)", r'"initial-cluster":"(?P<detail>[^"]+)'],
    SymptomKind.REACHED: [
        r"peer MEMBER became active",
        r"established a TCP streaming connection with peer MEMBER",
        r'peer became active.*"peer-id":"MEMBER',
    ],
    SymptomKind.GONE: [r"removed member MEMBER from", r'removed member.*"removed-remote-peer-id":"MEMBER'],
    SymptomKind.DISARMED: [r"alarm disarmed.*NOSPACE"],
    SymptomKind.HEARS: [
        r"received MsgPreVoteResp (?:rejection )?from [0-9a-f]{6}",
        r"ignored Msg(?:Pre)?Vote from [0-9a-f]{6}",
    ],
}
_GROUP = re.compile(r"(?<!\\)\((?:\\.|\[.*?\]|[^()\\\[])*\)")
_SEARCHED_AT_EACH_END = 3_000  # characters; the middle of a longer line is a request, and searching it is slow


class _SymptomPattern(NamedTuple):
    kind: SymptomKind
    key_words: str  # most lines lack these words, and looking for them is much quicker than matching the pattern
    pattern: re.Pattern[str]


def _compile(kind: SymptomKind, wording: str) -> _SymptomPattern:
    outside_groups = _GROUP.sub("MEMBER", _GROUP.sub("MEMBER", wording))  # twice, because groups can be nested
    literal_parts = re.split(r"\\.|\[.*?\]|[.*+?]|MEMBER|SPAN", outside_groups)
    key_words = max(literal_parts, key=len)
    pattern = wording.replace("MEMBER", rf"\b(?P<member>{MEMBER_ID.pattern})\b")
    pattern = pattern.replace("SPAN", r"(?P<detail>[\dhm.]+[mµn]?s)")
    return _SymptomPattern(kind, key_words, re.compile(pattern))


_PATTERNS = [_compile(kind, wording) for kind, wordings in _WORDINGS.items() for wording in wordings]


def symptoms_in(line: LogLine) -> dict[SymptomKind, Clue]:
    """Return the symptoms in a line."""
    symptoms: dict[SymptomKind, Clue] = {}
    if error := PROGRAM_ERROR.search(line.text):
        symptoms[SymptomKind.ERROR] = Clue(detail=error[1])

    text = _searchable_text(line)
    for kind, key_words, pattern in _PATTERNS:
        if key_words not in text or kind in symptoms:
            continue
        if match := pattern.search(text):
            groups = match.groupdict(default="")
            symptoms[kind] = Clue(groups.get("member", ""), groups.get("detail", ""))

    if symptoms and _is_from_own_program(line):
        return {}
    return symptoms


def _searchable_text(line: LogLine) -> str:
    """Return a line's message, followed by its other fields as compact JSON. Fatal lines contain the word FATAL."""
    text = searchable(line.text, line.fields)
    if line.fields.get("level") in ("fatal", "panic"):
        text = f"FATAL {line.fields.get('caller')} {text}"
    if len(text) > 2 * _SEARCHED_AT_EACH_END:
        text = f"{text[:_SEARCHED_AT_EACH_END]}…{text[-_SEARCHED_AT_EACH_END:]}"
    return text.replace(" C | ", " FATAL ", 1)  # etcd 3.4 marks fatal lines with C, for critical


def _is_from_own_program(line: LogLine) -> bool:
    """Return whether a line describes a server of the user's own Raft. Its message may sound like one of etcd's."""
    return bool(line.fields) and read_fields(fields_of(line.fields), line.source, None, EntryReader()) is not None
