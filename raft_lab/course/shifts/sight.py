"""What the reader sees during a shift, as plain data. `static/sight.js` and `still.py` draw it."""

from raft_lab.base.values import Value
from raft_lab.base.words import names
from raft_lab.course.clauses.script import customer_of
from raft_lab.raft import Configuration, Entry, Snapshot, State


class Slip(Value):
    """An entry in a log or in a message.

    Attributes:
        index: its place in the log.
        term: its term.
        customer: whose order it is, or "".
        words: what it says, if it is no order.
        is_pending: whether the reader's server does not know it to be committed.
        places: how many entries it stands for. A snapshot stands for all up to its `index`.
    """

    index: int
    term: int
    customer: str = ""
    words: str = ""
    is_pending: bool = True
    places: int = 1


class Letter(Value):
    """What has arrived.

    Attributes:
        title: who wants what, such as "S1 asks for your vote".
        term: the sender's term, or None.
        words: what it says, or "".
        after: the entry before its entries, or None.
        slips: its entries. Each is drawn above its place in the reader's log.
        fields: its fields, each with its name and its value.
    """

    title: str
    term: int | None = None
    words: str = ""
    after: Slip | None = None
    slips: tuple[Slip, ...] = ()
    fields: tuple[tuple[str, str], ...] = ()


class Confirmation(Value):
    """How far a follower has confirmed the reader's log, and whether its reply has only just said so."""

    server: str
    index: int
    is_new: bool


class Group(Value):
    """A list of voters, and those of them that have the entry in question."""

    name: str
    servers: tuple[str, ...]
    have: tuple[str, ...]


class Note(Value):
    """Something that the reader has done or seen, and when."""

    when: str
    what: str


class Sight(Value):
    """All that the reader knows.

    Attributes:
        you: the reader's name.
        term: the reader's term, or None if the reader is no Raft server. Then the `notes` take the place of the log.
        facts: the lines on the reader's card, such as "follower" and "voted for S3".
        log: the reader's log.
        letter: what has arrived, or None if the `confirmations` show it.
        confirmations: what a leader knows about its followers.
        unseen: the other servers, unless the `confirmations` name them.
        groups: the lists of voters, during a change.
        heading: what the `notes` or the `groups` show.
        notes: the reader's own past, in order.
    """

    you: str
    term: int | None
    facts: tuple[str, ...]
    log: tuple[Slip, ...] = ()
    letter: Letter | None = None
    confirmations: tuple[Confirmation, ...] = ()
    unseen: tuple[str, ...] = ()
    groups: tuple[Group, ...] = ()
    heading: str = ""
    notes: tuple[Note, ...] = ()


def slip_of(index: int, entry: Entry, *, is_pending: bool = True) -> Slip:
    """Return the slip for an order, a list of members or a no-op."""
    if isinstance(entry.value, Configuration):
        return Slip(index, entry.term, words="joint" if entry.value.is_joint else "old list", is_pending=is_pending)
    customer = customer_of(entry)
    return Slip(index, entry.term, customer, "" if customer else "no-op", is_pending)


def snapshot_slip(snapshot: Snapshot) -> Slip:
    """Return the slip that lies over all entries of a snapshot. It has the term of the last one."""
    end = snapshot.last_included_index
    words = f"snapshot up to entry {end}" if end > 1 else "snapshot"
    return Slip(end, snapshot.last_included_term, words=words, is_pending=False, places=end)


def log_of(state: State) -> tuple[Slip, ...]:
    """Return the slips of a server's log."""
    slips = tuple(slip_of(index, entry, is_pending=index > state.commit_index) for index, entry in state.log)
    return (snapshot_slip(state.log.snapshot), *slips) if state.log.first_index > 1 else slips


def peers_of(state: State) -> tuple[str, ...]:
    """Return the names of the other servers."""
    return tuple(sorted(state.configuration.voters - {state.id}))


def in_words(sight: Sight) -> str:
    """Say all that a picture shows."""
    sentences = [f"You are {sight.you}{_in_term(sight.term)}: {', '.join(sight.facts)}."]
    if sight.term is not None:
        sentences.append(f"Your log has {_slips_in_words(sight.log)}." if sight.log else "Your log is empty.")
    if pending := [slip.index for slip in sight.log if slip.is_pending]:
        sentences.append(f"From entry {pending[0]} on, it is pending.")
    for confirmation in sight.confirmations:
        reach = f"up to entry {confirmation.index}" if confirmation.index else "nothing"
        sentences.append(f"{confirmation.server} has {'just ' if confirmation.is_new else ''}confirmed {reach}.")
    sentences += [sight.heading, *(f"{note.when}: {note.what}." for note in sight.notes)]
    sentences += [
        f"The {one.name} is {names(one.servers)}. Ticked: {', '.join(one.have) or 'none'}." for one in sight.groups
    ]
    if letter := sight.letter:
        sentences += [f"{letter.title}{_in_term(letter.term)}.", letter.words]
        sentences += [f"{name}: {value}." for name, value in letter.fields]
        if letter.slips:
            place = f"After entry {letter.after.index} of term {letter.after.term}, it" if letter.after else "It"
            sentences.append(f"{place} has {_slips_in_words(letter.slips)}.")
    return " ".join(filter(None, sentences))


def _in_term(term: int | None) -> str:
    return "" if term is None else f", in term {term}"


def _slips_in_words(slips: tuple[Slip, ...]) -> str:
    return "; ".join(f"entry {slip.index} of term {slip.term} ({slip.customer or slip.words})" for slip in slips)
