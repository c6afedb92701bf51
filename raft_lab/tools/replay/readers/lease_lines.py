"""Recognise the lines that client-go's leader elector writes into the log of a Kubernetes controller.

They describe no Raft server, so `replay` makes no steps from them. `raft_lab.kube.lease_report` tells their story.

client-go has changed its wording several times, and each program wraps it differently: klog's text or JSON, zap's
console format, logfmt, the journal. The patterns therefore look for the words anywhere in a line.
"""

import re
from enum import Enum, auto
from typing import NamedTuple

from raft_lab.kube.records import heartbeat_named
from raft_lab.tools.replay.files.logs import RAW_COLOUR
from raft_lab.tools.replay.sorting.times import date_of, is_date, time_of


class LeaseLineKind(Enum):
    """What a line says."""

    WAITS = auto()  # the elector has started
    TOOK = auto()
    RENEWED = auto()  # only in verbose logs
    SAW_HOLDER = auto()  # another pod has the lease; only in verbose logs
    NOT_TAKEN = auto()  # only in verbose logs
    SAW_SUCCESSOR = auto()  # in a coordinated election, the API server prefers another pod; only in verbose logs
    SAW_EXPIRY = auto()  # only in a coordinated election
    IS_CANDIDATE = auto()  # about its LeaseCandidate, in a coordinated election
    SAW_NO_LEASE = auto()
    REQUEST_FAILED = auto()
    RELEASE_FAILED = auto()
    IS_STUCK = auto()  # from the elector's health check
    GAVE_UP = auto()
    REPORTED_LOSS = auto()  # the program's own words. Many programs also write them when they are asked to stop.
    # The others come only from an elector with Recovery, an option of client-go 0.38.
    RECOVERS = auto()
    RECOVERED = auto()
    NOT_RECOVERED = auto()  # one attempt has failed; only in verbose logs
    SAW_TAKEOVER = auto()
    SAW_DELETION = auto()
    ENDED_RECOVERY = auto()

    @property
    def is_loss(self) -> bool:
        """Whether the line says that the program has stopped leading."""
        return self in (LeaseLineKind.GAVE_UP, LeaseLineKind.REPORTED_LOSS)


class LeaseLine(NamedTuple):
    """A line about a lease.

    Attributes:
        kind: what it says.
        lease: "namespace/name", or "" if the line does not name the lease.
        detail: the line from the elector's first word on, with the error but without a stack trace.
        time: the line's time as it was written, without fractions of a second; "" if it has none.
        time_us: that time, to compare it with the times of similar lines.
        writer: the pod or container that a tool has named in the line, or "".
        text: the line as it was written.
    """

    kind: LeaseLineKind
    lease: str
    detail: str
    time: str
    time_us: int | None
    writer: str
    text: str

    @property
    def shows_recovery(self) -> bool:
        """Whether only an elector with Recovery writes this. Such an elector goes on after it has stopped leading."""
        return self.kind in _OF_RECOVERY or bool(_ERROR_OF_RECOVERY.search(self.text))


_OF_RECOVERY = {
    LeaseLineKind.RECOVERS: r"attempting to recover leader lease",
    LeaseLineKind.RECOVERED: r"successfully recovered lease",
    LeaseLineKind.NOT_RECOVERED: r"failed attempt to recover lease",
    LeaseLineKind.SAW_TAKEOVER: r"lease lock changed holder",
    LeaseLineKind.SAW_DELETION: r"lease lock was deleted",
    LeaseLineKind.ENDED_RECOVERY: r"(?:giving up on recovering|stopped attempting to recover) leader lease",
}
_ERROR_OF_RECOVERY = re.compile(r"lease changed hands or was deleted|stopped attempting to renew leadership")
_WORDINGS = {
    LeaseLineKind.WAITS: r"attempting to acquire leader lease",
    LeaseLineKind.TOOK: r"successfully acquired lease",
    LeaseLineKind.RENEWED: r"successfully renewed lease",
    LeaseLineKind.SAW_HOLDER: r"(?:lock|lease) is held (?:by \S+ and has not yet expired:|by|and)",
    LeaseLineKind.NOT_TAKEN: r"failed to acquire lease",
    LeaseLineKind.SAW_SUCCESSOR: r"(?:lock|lease) is marked as 'end of term':?",
    LeaseLineKind.SAW_EXPIRY: r"(?:lock|lease) has expired:?",
    LeaseLineKind.IS_CANDIDATE: r"creat(?:ing|ed) lease candidate|lease candidate exists|ensuring lease failed",
    LeaseLineKind.SAW_NO_LEASE: r"lease lock not found:?",
    LeaseLineKind.REQUEST_FAILED: (
        r"error retrieving (?:resource|lease) lock|failed to update (?:lock|lease)"
        r"|error initially creating (?:leader election record|lease lock)"
    ),
    LeaseLineKind.RELEASE_FAILED: r"failed to release (?:lock|lease)|conflict when releasing lease",
    LeaseLineKind.IS_STUCK: r"(?:failed election|stopped attempting) to renew leadership on lease",
    LeaseLineKind.GAVE_UP: r"failed to renew lease",
    LeaseLineKind.REPORTED_LOSS: r"leader ?election lost",
    **_OF_RECOVERY,
}
_WORDING = re.compile("|".join(f"(?P<{kind.name}>{words})" for kind, words in _WORDINGS.items()), re.IGNORECASE)
_IN_COMMON_WORDS = (LeaseLineKind.SAW_EXPIRY, LeaseLineKind.NOT_TAKEN)  # any program with a lock may say these

_NAME = r"[a-z0-9][a-z0-9.-]{0,252}"
_NAMESPACE = r"[a-z0-9][a-z0-9-]{0,62}"  # it has no dots, unlike the subnet that DHCP or flannel leases
_NAME_AFTER_WORDING = re.compile(rf'(?<!update lease)(?<!release lease) +({_NAMESPACE})/({_NAME})(?:[:"\s]|$)')
_NAME_IN_FIELD = re.compile(rf'(?<!release )\block"? ?[=:] ?"?({_NAMESPACE})/({_NAME})(?:"|\s|$)')
_NAME_IN_URL = re.compile(rf"/namespaces/({_NAMESPACE})/(?:leases|endpoints|configmaps)/({_NAME})")
_ONLY_THE_ELECTOR_SAYS = re.compile(
    r"leaderelection(?![\w-])|leader election (?:lost|record)|leader lease|leadership on lease|lease ?candidate"
    r"|lock optimis?tically|failed to update lock: |and has not yet expired"
    r"|failed to release lock: .*coordination\.k8s\.io",
    re.IGNORECASE,
)
_OF_ANOTHER_LIBRARY = re.compile(r"\d (?!leader|klog)\w+\.go:\d+\] |\blease_?id\b|\bexpiration: ", re.IGNORECASE)
"""klog names the source file of each line, and Vault gives its leases ids."""

_TIME = re.compile(
    r"\b[IWEF](?P<month>0[1-9]|1[0-2])(?P<day>\d\d) (?P<clock>\d\d:\d\d:\d\d(?:\.\d+)?)"  # klog
    r"|(?P<written>(?:\d{4}[-/]\d\d[-/]\d\d[T ]|[A-Z][a-z]{2} +\d\d? )?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?)"
    r'|(?:^|"ts": ?)(?P<number>\d{10,19}(?:\.\d+)?|1\.\d+e\+?\d\d)\b'
)
_WRITER = re.compile(
    r"^\[pod/([\w.-]+)/[\w.-]+\] "  # kubectl logs --prefix
    r"|^([\w.-]+) +\| "  # Docker Compose
    r"|^(?:[a-z][a-z0-9-]* )?([a-z][a-z0-9.]*-[a-z0-9.-]+) [a-z][a-z0-9-]* (?=[IWEF]\d{4} |\d{4}-|\{)"  # stern
    r"|^(?:[A-Z][a-z]{2} +\d\d? [\d:.]+|\d{4}-\S+) ([\w.-]+) ([\w.-]+)\[\d+\]: "  # the journal
)
_WRITER_IN_JSON = re.compile(r'"(?:pod_name|_HOSTNAME)": ?"([\w.-]+)"')  # a field "pod" may name any pod
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_MAX_LINE_CHARS = 4000  # characters of a line that are read. What follows is a stack trace.


def lease_line(written: str) -> LeaseLine | None:
    """Return what a line says about a lease, or None if it is not from a leader election in Kubernetes."""
    text = written[:_MAX_LINE_CHARS].replace("\xa0", " ")  # web pages and chats use such spaces
    lowered = text.lower()
    if not ("lease" in lowered or "lock" in lowered or "election lost" in lowered):  # much faster than the pattern
        return None
    text = re.sub(r'\\+"', '"', RAW_COLOUR.sub("", text)).replace("\\n", " ")  # JSON and logfmt escape these
    wording = _WORDING.search(text)
    if wording is None:
        return None

    kind = LeaseLineKind[str(wording.lastgroup)]
    named = _NAME_AFTER_WORDING.match(text, wording.end()) or _NAME_IN_FIELD.search(text)
    if not _is_from_an_election(text, kind, named):
        return None
    named = named or _NAME_IN_URL.search(text)
    lease = "/".join(named.groups()).rstrip(".") if named else ""
    detail = text[wording.start() :].partition('"stacktrace"')[0].strip()
    return LeaseLine(kind, lease, detail, *time_in(written), writer_of(written), written)


def _is_from_an_election(text: str, kind: LeaseLineKind, named: re.Match[str] | None) -> bool:
    """Return whether more than its wording points to the elector. Nodes, etcd and Vault have leases, too."""
    if _ONLY_THE_ELECTOR_SAYS.search(text):
        return bool(named) or kind not in _IN_COMMON_WORDS
    if named is None or heartbeat_named(*named.groups()) or _OF_ANOTHER_LIBRARY.search(text):
        return False
    return kind not in _IN_COMMON_WORDS or bool(_NAME_IN_FIELD.search(text))


def writer_of(text: str) -> str:
    """Return the pod or container that a tool has named in a line, or the journal's host and program, or ""."""
    text = _beginning_of(text)
    found = _WRITER.match(text) or _WRITER_IN_JSON.search(text)
    return " ".join(filter(None, found.groups())) if found else ""


def without_writer(text: str) -> str:
    """Return a line without its colours, and without the prefix that names its writer."""
    return _WRITER.sub("", RAW_COLOUR.sub("", text))


def _beginning_of(text: str) -> str:
    return RAW_COLOUR.sub("", text[:_MAX_LINE_CHARS]).replace("\xa0", " ").replace('\\"', '"')


def time_in(text: str) -> tuple[str, int | None]:
    """Return the first time in a line, for people and for comparisons."""
    found = _TIME.search(_beginning_of(text))
    if found is None:
        return "", None
    if found["number"]:
        time_us = time_of(float(found["number"]))
        return (f"{date_of(time_us):%Y-%m-%d %H:%M:%S} UTC", time_us) if is_date(time_us) else ("", None)
    written = found["written"] or f"{_MONTHS[int(found['month']) - 1]} {found['day']} {found['clock']}"
    return re.sub(r"[.,]\d+", "", written), time_of(written)
