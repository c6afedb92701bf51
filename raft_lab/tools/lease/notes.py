"""Explain the words of a quotation. A note says what they mean in general, and never what happened to this pod."""

import re
from collections.abc import Iterable

from raft_lab.base.terminal import own_name

_MAX_NOTES = 4
_NAMES = re.compile(r'https?://[^\s"]*|[\w.-]+/[\w.-]+')  # a URL or the name of a lease may contain any word
_THROTTLING = r"client-side throttling|Throttling request"
_CLOSED_GATE = r"write gate is closed"
_NOTES = {
    _CLOSED_GATE: (
        "means that the pod was not leading, so its own client refused or canceled a write. "
        "A write that was already on its way may still have taken effect."
    ),
    r"changed holder": "means that the Lease no longer names this pod, so the elector stops trying to recover it.",
    r"Attempting to recover": (
        "means that the process goes on, and tries to renew the Lease that it had. "
        "Its work is not canceled, but clients behind the elector's write gate refuse to write."
    ),
    r"Stopped attempting to recover": (
        "means that the elector ends: the Lease was taken or deleted, RecoveryDeadline ran out, or the program stops."
    ),
    r"end of term": (
        "means that the API server prefers another pod, in a coordinated election. "
        "The leader then stops renewing on purpose, until its RenewDeadline runs out."
    ),
    r"(?:Lease|lock) has expired": "means that a pod waits for the API server to name a holder.",
    r"[Ll]ease lock not found": "means that the API server answered, and had no such Lease.",
    r"Conflict when releasing": "means that the Lease had changed since the pod read it. The pod then tries again.",
    _THROTTLING: (
        "means that the program's own rate limiter (QPS and Burst) delayed a request. "
        "Other requests delay the elector only if it shares their limiter. By default, controller-runtime's does not."
    ),
    # These errors can quote another connection's error, so they come before the more general patterns.
    r"failed calling webhook|admission webhook": (
        "refers to a service that the API server asks before it accepts a write."
    ),
    r"dial tcp: lookup|no such host": "means that a name could not be looked up in DNS.",
    r"proxyconnect": "refers to the connection to a proxy, such as the one in HTTPS_PROXY.",
    r"etcdserver(?=: )": f"marks an error of etcd, the API server's store. `{own_name()} replay` reads etcd's logs.",
    r"rpc error": "marks the error of a gRPC call, such as one from the API server to its store.",
    r"context canceled(?! \(Client\.Timeout)": (
        "usually means that the program itself called off the work, for example because it was shutting down."
    ),
    r"rate limiter Wait|rate: Wait": (
        "means that the client did not send a request: its rate limiter had a queue, or the request had no time left."
    ),
    r"is being terminated": "means that a namespace is being deleted.",
    r"connection refused|actively refused": (
        "means that nothing listens at that address, or that a firewall rejects the connection."
    ),
    r"no route to host|network is unreachable": "means that the network could not deliver packets to that address.",
    r"is forbidden": "means that the API server answered, and denied the request. The words after it say why.",
    r"Unauthorized|provide credentials": "means that the server answered, and did not accept the credentials.",
    r"x509(?=: )": "marks a problem with a certificate. The words after it say which.",
    r"[Tt]oo many requests": "means that the server answered, and asked the client to slow down.",
    r"the object has been modified": (
        "means that a write was based on an old version. "
        "The newer version can be from another client, or from this client's own earlier request."
    ),
    r"already exists": "means that a client tried to create an object whose name was taken.",
    r"connection (?:lost|reset)|broken pipe|GOAWAY": "means that an open connection ended.",
    r"context deadline exceeded|Client\.Timeout|TLS handshake timeout": (
        "means that a time limit ran out. These words do not say what used up the time."
    ),
    r"timed out waiting for the condition": (
        "means that a loop of retries ended without success. Older electors also write it in an orderly stop."
    ),
    r"after stop sequence was engaged": (
        "means that controller-runtime was already stopping. It reports a lost election then, even on standby."
    ),
    r"[Ll]eader ?election lost": "is what many programs write whenever their elector ends, even in an orderly stop.",
}
"""The first pattern that matches a quotation chooses its note, which begins with the matching words."""


def notes_for(of_elector: Iterable[str], nearby: Iterable[str]) -> tuple[str, ...]:
    """Return the most specific notes for some quotations, each only once.

    A nearby line gets a note only for throttling or the write gate. Other words may mean anything there.
    """
    of_client_go = [quote for quote in nearby if re.search(f"{_THROTTLING}|{_CLOSED_GATE}", quote)]
    words_for: dict[str, str] = {}
    for quote in (*of_elector, *of_client_go):
        without_names = _NAMES.sub("…", quote)
        for pattern in _NOTES:
            if found := re.search(pattern, without_names):
                words_for.setdefault(pattern, found[0])
                break
    notes = [
        f'In general, "{words_for[pattern]}" {meaning}' for pattern, meaning in _NOTES.items() if pattern in words_for
    ]
    return tuple(notes[:_MAX_NOTES])
