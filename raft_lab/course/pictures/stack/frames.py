"""What one frame of the stack shows. `static/stack/types.d.ts` describes the same for the scripts."""

from typing import Literal, Protocol

from raft_lab.base.values import Value
from raft_lab.kv import KeyValue, Put, Txn
from raft_lab.view.payload import Json

SEAT = 14


class News(Value):
    """A caption: what has just happened, and why.

    Attributes:
        headline: what has happened.
        reason: why, or what follows from it.
        recap: the sentence with which a key step looks back on it; "" if no outcome depends on it.
        topic: if several news in a row have the same topic, a key step tells only the last one.
    """

    headline: str
    reason: str = ""
    recap: str = ""
    topic: str = ""


class Label(Value):
    """The words beside a program's wire: a request on its way down, or an answer that has come up."""

    words: str
    kind: Literal["request", "answer", "refusal"]


class Card(Value):
    """A program that uses etcd.

    Attributes:
        name: the words in its head.
        says: what it believes, in a short sentence.
        look: "leads" has a crown, and "page" is a web page.
        label: what is on its wire, or None.
        person: who stands beside it, or "".
        seat: the seat on that person's ticket, or 0.
        is_refused: whether that person has heard that the seat is taken.
        colour: a page's background, or "".
    """

    name: str
    says: str
    look: Literal["plain", "leads", "frozen", "down", "page"] = "plain"
    label: Label | None = None
    person: str = ""
    seat: int = 0
    is_refused: bool = False
    colour: str = ""


class Record(Value):
    """The key that a story is about, as etcd has it now.

    Attributes:
        title: what the story calls it.
        value: its value, in a word or two.
        revision: the revision of its last change, or 0 to show none.
        annotation: the name of the annotation in which Kubernetes keeps the value, or "".
    """

    title: str
    value: str
    revision: int
    annotation: str = ""


class Write(Value):
    """The words for a log entry that writes the story's key.

    Attributes:
        writer: the name of the program that sent it.
        lines: the two parts of its slip's title.
        if_done: the reason in the caption once it is carried out.
        if_failed: that reason if its check fails.
        customer: whose face is on the slip, or "".
        is_renewal: whether it only repeats who holds a Lease. Then it is narrow, and only its result is news.
    """

    writer: str
    lines: tuple[str, str]
    if_done: str
    if_failed: str = ""
    customer: str = ""
    is_renewal: bool = False


class KeyWords(Protocol):
    """How a story speaks of the key that its programs use."""

    key: bytes

    def record(self, stored: KeyValue | None) -> Record:
        """Return how to show the key. `stored` is None if it does not exist."""

    def write(self, request: Put | Txn, value: bytes, stored: KeyValue | None, /) -> Write:
        """Return the words for a request that tries to replace `stored` with this value."""


class Programs(KeyWords, Protocol):
    """The upper layer of the stack: two programs, and their words for the key that they use."""

    def look(self) -> tuple[tuple[Card, ...], News | None]:
        """Return the cards at the cluster's present step, and what is new since the previous call."""


class Logs(Value):
    """The lower layer of the stack.

    Attributes:
        servers: each server with the end of its log, as a `StackServer`.
        record: the result of the committed entries.
    """

    servers: tuple[Json, ...]
    record: Record
