"""Tell harm from a broken inner rule.

Most invariants say how Raft keeps its promises, and a changed Raft may keep them in another way. Harm is what no design
may do: elect two leaders in a term, lose or replace a committed command, or give a client a wrong answer. So commands
are compared here, and not their terms, the no-ops between them, or what the servers note about each other. And
a read is stale only if the clients can tell; see `stale_reads.py`. For entries that a class rewrites on purpose, see
`witnesses.py`.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from raft_lab.base.errors import HandlerError
from raft_lab.check.stale_reads import Performed, what_clients_notice
from raft_lab.check.witnesses import ABOUT_COPIES, rewrites_entries
from raft_lab.raft import Applied, Command, Log, Noop, Server, State
from raft_lab.raft.clients import ANSWERED, EXPIRED
from raft_lab.raft.state import Answer, ReadDone, ReadRequest
from raft_lab.sim import Violation, World
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.ghosts import SESSION_METHODS, Ghosts
from raft_lab.sim.invariants.of_raft import election_safety
from raft_lab.sim.invariants.of_raft.clients import reply_in_words
from raft_lab.sim.invariants.of_raft.commits import committed_instead, leads_without
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS
from raft_lab.sim.invariants.promised import by_scope, is_users_own, promised_by
from raft_lab.sim.invariants.registry import INVARIANTS
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.violations import broken_among

FRESH_READS = "Fresh Reads"
_MAX_DATA_CHARS = 60
_LOST = "a new leader lacks a committed entry"
_REPLACED = "servers commit different entries at the same index"
_WRONG_ANSWER = "a client gets a wrong answer"

HARMS = {
    "Election Safety": "one term has two leaders",
    "Leader Completeness": _LOST,
    "Leader Has the Commands": _LOST,
    "State Machine Safety": _REPLACED,
    "Same Commands": _REPLACED,
    "State Is the Fold": "a server has the wrong data",
    "Same Data": "the servers' data drifts apart",
    FRESH_READS: "a client reads stale data",
    "Stored Reply": _WRONG_ANSWER,
    "Linearizability": _WRONG_ANSWER,
} | {invariant.name: "a customer is cheated" for invariant in SHOP_INVARIANTS}
"""The invariants that harm breaks, each with that harm in plain words."""

_ALSO_ABOUT_SESSIONS = ("State Is the Fold", "Stored Reply")  # they demand Raft's own way to keep sessions
JUDGED_BY_VALUES = frozenset(
    {"Election Safety", "Leader Completeness", "State Machine Safety", FRESH_READS, *_ALSO_ABOUT_SESSIONS}
)
"""The invariants that also break over terms, indexes or no-ops. `HarmCheck` compares only values."""


def is_harm(invariant: str) -> bool:
    """Return whether it is always harm to break the invariant with this name. That includes a user's own invariants."""
    if invariant in HARMS:
        return invariant not in _ALSO_ABOUT_SESSIONS
    return any(known.name == invariant and is_users_own(known) for known in INVARIANTS)


class HarmCheck:
    """Finds the harm in the steps of one class of servers."""

    def __init__(self, behaviour: Behaviour) -> None:
        promised = promised_by(behaviour)
        self._judged = JUDGED_BY_VALUES.intersection(invariant.name for invariant in promised)
        others = [
            invariant for invariant in promised if is_harm(invariant.name) and invariant.name not in JUDGED_BY_VALUES
        ]
        self._others = by_scope(others) if others else None
        server = ServerTraits(behaviour).server
        self._has_own_sessions = any(getattr(server, name) is not getattr(Server, name) for name in SESSION_METHODS)

    def of_last_action(self, run: Sequence[Performed]) -> list[Violation]:
        """Return the harm of a run's last action, also to a shop's customers or to a user's own invariants."""
        before, action, done = run[-1]
        harm = self.of_step(before, done.world, action.actor, done.answers, lambda: run)
        if harm is not None:
            return [harm]
        return [] if self._others is None else broken_among(self._others, before, action, done)

    def of_step(
        self,
        before: World,
        after: World,
        actor: str,
        answers: Sequence[Answer],
        whole_run: Callable[[], Sequence[Performed]],
    ) -> Violation | None:
        """Return the harm that a step of the server `actor` has done to logs, data or answers, or None.

        `whole_run` returns the run up to and with this step. It is only called if something looks like harm.
        """
        if actor not in after.servers or (after.servers is before.servers and not answers):
            return None
        state = after.servers[actor]
        harms = [harm for harm in self._harms(before, after, state, answers) if harm.invariant in self._judged]
        if any(harm.invariant in ABOUT_COPIES for harm in harms) and rewrites_entries(whole_run()):
            harms = list(self._harms(before, after, state, answers, has_witnesses=True))
        for harm in harms:
            if harm.invariant not in self._judged:
                continue
            if harm.invariant != FRESH_READS:
                return harm
            if noticed := what_clients_notice(whole_run()):
                return replace(harm, reason=f"{harm.reason} The clients can tell: {noticed}")
        return None

    def _harms(
        self, before: World, after: World, state: State, answers: Sequence[Answer], has_witnesses: bool = False
    ) -> Iterator[Violation]:
        ghosts = after.ghosts
        for reason in election_safety(state, ghosts):
            yield Violation("Election Safety", str(reason), (ghosts.leader_of[state.current_term], state.id))
        has_new_commit = ghosts.committed is not before.ghosts.committed  # it can contradict any server
        for affected in after.servers.values() if has_new_commit else [state]:
            yield from _lost_entries(affected, ghosts, has_witnesses)
        for violation in (*_wrong_data(state, after, has_witnesses), *_wrong_answers(state, answers, after)):
            if not (self._has_own_sessions and _disputes_a_session(after)):
                yield violation


def _lost_entries(state: State, ghosts: Ghosts, has_witnesses: bool) -> Iterator[Violation]:
    """Yield how a server commits or leads without a committed entry. A lost no-op alone harms nobody."""
    log, committed = state.log, ghosts.committed
    for index in _differences(
        log, committed, min(state.commit_index, log.last_index, committed.last_index), has_witnesses
    ):
        yield Violation("State Machine Safety", committed_instead(state, committed, index), (state.id,))
    if state.is_leader:
        for index in _differences(log, committed, ghosts.committed_by_term(state.current_term), has_witnesses):
            entry = committed.entry(index)
            if not isinstance(entry.value, Noop):
                yield Violation("Leader Completeness", leads_without(state, committed, index), (state.id,), entry=entry)


def _differences(log: Log, committed: Log, last: int, has_witnesses: bool) -> Iterator[int]:
    """Yield the indexes up to `last` at which a log lacks the committed value. For a witness, the term is enough."""
    if log.same_prefix(committed, last):
        return
    for index in range(max(log.first_index, committed.first_index), last + 1):
        if has_witnesses and log.matches(index, committed.term(index)):
            continue
        if index > log.last_index or log.entry(index).value != committed.entry(index).value:
            yield index


def _wrong_data(state: State, world: World, has_witnesses: bool) -> Iterator[Violation]:
    ghosts, index = world.ghosts, state.last_applied
    if not ghosts.committed.snapshot.last_included_index <= index <= ghosts.committed.last_index:
        return
    expected = ghosts.machine(index).data
    if state.machine.data != expected and not _hides_its_data(state, world, has_witnesses):
        found = f"After entry {index}, {state.id} has the data {_data_in_words(state.machine.data)}"
        reason = f"{found}, but each committed command, applied once, gives {_data_in_words(expected)}."
        applied = range(ghosts.committed.first_index, index + 1)
        if refused := [entry for entry in applied if ghosts.reply(entry, world.behaviour) == EXPIRED]:
            reason += f" That leaves out entry {refused[-1]}, whose session has expired."
        yield Violation("State Is the Fold", reason, (state.id,))


def _local_read(state: State, world: World) -> list[ReadDone]:
    """Return what a server would answer to a local read."""
    answers = world.behaviour.step(state, ReadRequest("probe", "local"), 0).answers
    return [answer for answer in answers if isinstance(answer, ReadDone)]


def _hides_its_data(state: State, world: World, has_witnesses: bool) -> bool:
    """Return whether a local read gets no wrong data. A design may apply early or late, and a witness refuses it."""
    try:
        answers = _local_read(state, world)
        if not answers:
            return has_witnesses or any(_local_read(other, world) for other in world.servers.values())
    except HandlerError:
        return False
    ghosts = world.ghosts
    known = range(ghosts.committed.snapshot.last_included_index, ghosts.committed.last_index + 1)
    reads = (answer for answer in answers if answer.index in known)
    return any(read.data == ghosts.machine(read.index).data for read in reads)


def _wrong_answers(state: State, answers: Sequence[Answer], after: World) -> Iterator[Violation]:
    """Yield the reads that miss a committed write, and the replies that a committed command did not return."""
    ghosts, committed = after.ghosts, after.ghosts.committed
    for answer in answers:
        if isinstance(answer, ReadDone) and answer.id in ghosts.reads:
            since = range(ghosts.reads[answer.id], committed.last_index + 1)
            is_committed = answer.index <= committed.last_index
            if is_committed and all(answer.data != ghosts.machine(index).data for index in since):
                found, expected = _data_in_words(answer.data), _data_in_words(ghosts.machine(since.start).data)
                reason = f"{state.id} answered a read with {found}, but {expected} was committed before the read began."
                yield Violation(FRESH_READS, reason, (state.id,))
        elif isinstance(answer, Applied) and committed.first_index <= answer.index <= committed.last_index:
            returned = ghosts.reply(answer.index, after.behaviour)
            is_open = returned in (ANSWERED, EXPIRED)  # another design may remember more than Raft does
            if committed.entry(answer.index).value == answer.command and answer.reply != returned and not is_open:
                replied = f"{state.id} replied {reply_in_words(answer.reply)} to the command in entry {answer.index}"
                reason = f"{replied}, but the command returned {reply_in_words(returned)}."
                yield Violation("Stored Reply", reason, (state.id,))


def _data_in_words(data: object) -> str:
    text = repr(dict(data) if hasattr(data, "keys") else data)  # type: ignore[call-overload]
    return text if len(text) <= _MAX_DATA_CHARS else f"{text[:_MAX_DATA_CHARS]}…"


def _disputes_a_session(world: World) -> bool:
    """Return whether a class and Raft may both be right, and still disagree about whether a session exists."""
    ghosts, committed = world.ghosts, world.ghosts.committed
    if _has_command_without_session(committed) or _refuses_a_new_command(world):
        return True
    own = ServerTraits(world.behaviour).server(State("", 0, None, committed, machine=committed.snapshot.machine))
    commands = [(index, entry.value) for index, entry in committed if isinstance(entry.value, Command)]
    # A class may end sessions sooner than Raft, for example to make room for others.
    refused = [index for index, command in commands if own.apply_command(command) == EXPIRED]
    return any(ghosts.reply(index, world.behaviour) != EXPIRED for index in refused)


def _refuses_a_new_command(world: World) -> bool:
    """Return whether Raft refuses a command that is no retry, as its session has expired. A class may apply that."""
    seen = set()
    for index, entry in world.ghosts.committed:
        if isinstance(entry.value, Command) and entry.value.client:
            request = (entry.value.client, entry.value.seq)
            if request not in seen and world.ghosts.reply(index, world.behaviour) == EXPIRED:
                return True
            seen.add(request)
    return False


def _has_command_without_session(committed: Log) -> bool:
    """Return whether a client has not opened its session. Raft refuses its commands, but other designs need not."""
    opened = set()
    for _, entry in committed:
        if isinstance(entry.value, Command) and entry.value.client:
            if entry.value.seq == 0:
                opened.add(entry.value.client)
            elif entry.value.client not in opened:
                return True
    return False
