"""What the reader sees during a shift, as plain data. `static/pictures/shift/sight.js` and `still.py` draw it."""

from raft_lab.base.values import Value
from raft_lab.clauses.script import customer_of
from raft_lab.raft import Entry, State


class Slip(Value):
    """An entry in a log or in a message.

    Attributes:
        index: its place in the log.
        term: its term.
        customer: whose order it is, or "".
        words: what it says, if it is no order.
        is_pending: whether the reader's server does not know it to be committed.
    """

    index: int
    term: int
    customer: str = ""
    words: str = ""
    is_pending: bool = True


class Letter(Value):
    """What has arrived.

    Attributes:
        title: who wants what, such as "S1 asks for your vote".
        term: the sender's term.
        words: what it says, or "".
        after: the entry before its entries, or None.
        slips: its entries. Each is drawn above its place in the reader's log.
    """

    title: str
    term: int
    words: str = ""
    after: Slip | None = None
    slips: tuple[Slip, ...] = ()


class Confirmation(Value):
    """How far a follower has confirmed the reader's log, and whether its reply has only just said so."""

    server: str
    index: int
    is_new: bool


class Sight(Value):
    """All that the reader knows.

    Attributes:
        you: the reader's name.
        term: the reader's term.
        facts: the lines on the reader's card, such as "follower" and "voted for S3".
        log: the reader's log.
        letter: what has arrived, or None if the `confirmations` show it.
        confirmations: what a leader knows about its followers.
        unseen: the other servers, unless the `confirmations` name them.
    """

    you: str
    term: int
    facts: tuple[str, ...]
    log: tuple[Slip, ...]
    letter: Letter | None = None
    confirmations: tuple[Confirmation, ...] = ()
    unseen: tuple[str, ...] = ()


def slip_of(index: int, entry: Entry, *, is_pending: bool = True) -> Slip:
    """Return the slip for an order or a no-op."""
    customer = customer_of(entry)
    return Slip(index, entry.term, customer, "" if customer else "no-op", is_pending)


def log_of(state: State) -> tuple[Slip, ...]:
    """Return the slips of a server's log."""
    return tuple(slip_of(index, entry, is_pending=index > state.commit_index) for index, entry in state.log)


def peers_of(state: State) -> tuple[str, ...]:
    """Return the names of the other servers."""
    return tuple(sorted(state.configuration.voters - {state.id}))


def in_words(sight: Sight) -> str:
    """Say all that a picture shows."""
    sentences = [f"You are {sight.you}, in term {sight.term}: {', '.join(sight.facts)}."]
    sentences.append(f"Your log has {_slips_in_words(sight.log)}." if sight.log else "Your log is empty.")
    if pending := [slip.index for slip in sight.log if slip.is_pending]:
        sentences.append(f"From entry {pending[0]} on, it is pending.")
    for confirmation in sight.confirmations:
        reach = f"up to entry {confirmation.index}" if confirmation.index else "nothing"
        sentences.append(f"{confirmation.server} has {'just ' if confirmation.is_new else ''}confirmed {reach}.")
    if letter := sight.letter:
        sentences.append(f"{letter.title}, in term {letter.term}.")
        if letter.after:
            sentences.append(f"After entry {letter.after.index} of term {letter.after.term}, the message has")
        sentences.append(letter.words or f"{_slips_in_words(letter.slips)}.")
    return " ".join(sentences)


def _slips_in_words(slips: tuple[Slip, ...]) -> str:
    return "; ".join(f"entry {slip.index} of term {slip.term} ({slip.customer or slip.words})" for slip in slips)
