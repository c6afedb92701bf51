"""The lower layer of the stack: Raft's logs, the key that they add up to, and the captions for their changes."""

from collections.abc import Iterator

from raft_lab.course.pictures.stack.frames import KeyWords, Logs, News, Write
from raft_lab.kv import KeyValue, Put, Txn
from raft_lab.kv.protocol.requests import Barrier
from raft_lab.kv.protocol.responses import TxnResponse
from raft_lab.raft import Candidate, Command, Entry, State
from raft_lab.raft.messages import RequestVote, RequestVoteReply
from raft_lab.raft.state import Applied
from raft_lab.sim import Step, World
from raft_lab.sim.actions import Deliver
from raft_lab.view.lab.encoding.slips import encode_entry
from raft_lab.view.payload import Json

_COLUMNS = 6  # how many indexes a frame has. They are the same for all logs, so that none seems to have a hole.

_EntryId = tuple[int, int]
"""An entry's index and term."""


class EtcdLayer:
    """Follows the servers from a step on. The picture leaves out the entries that all of them had by then.

    A slip has a tick as soon as a leader has committed it. So a crash removes no tick.

    Attributes:
        has_lost_an_entry: whether a server has won an election without a committed entry.
        pinned: the indexes that stay in the picture, however long the logs grow.
    """

    def __init__(self, programs: KeyWords, start: Step) -> None:
        self.has_lost_an_entry = False
        self.pinned: set[int] = set()
        self._programs = programs
        self._world = start.world
        self._last_folded = min(state.log.last_index for state in start.world.servers.values())
        self._stored: KeyValue | None = None
        self._newest_term = 0  # of a leader whose store was shown
        self._writes: dict[_EntryId, Write] = {}
        self._committed: set[_EntryId] = set()
        self._has_failed: dict[_EntryId, bool] = {}  # for each write that was carried out
        self._votes: dict[str, str] = {}  # during an election, each answer to a candidate that is behind
        self._erased: dict[str, Json] = {}  # the first committed write that each server has lost
        for state in start.world.servers.values():
            self._learn_from(state)

    def follow(self, step: Step) -> News | None:
        """Move on to the next step, and return its most important news."""
        before, self._world = self._world, step.world
        news = list(_news_of_faults(before, step.world))
        for new in step.world.servers.values():
            old = before.servers[new.id]
            self._learn_from(new)
            if new.is_leader and not old.is_leader:
                self._note_victory(new)
            if isinstance(step.action, Deliver):
                news += self._note_erased_entries(old, new)
                news += self._note_vote(step, step.action, old)
            news += reversed(list(self._note_results(step, new)))
            news += _news_of_role(old, new)
            news += self._news_of_new_entries(old, new)
        return news[0] if news else None

    def logs(self) -> Logs:
        """Return what the layer shows now."""
        servers = tuple(self._encode_server(state) for state in self._world.servers.values())
        return Logs(servers, self._programs.record(self._stored))

    def latest_write_of(self, writer: str) -> _EntryId:
        """Return the index and term of the latest entry with which a program has changed the key, or (0, 0)."""
        done = [entry_id for entry_id, has_failed in self._has_failed.items() if not has_failed]
        return next((entry_id for entry_id in reversed(done) if self._writes[entry_id].writer == writer), (0, 0))

    def _entries(self, state: State) -> dict[_EntryId, Entry]:
        return {(index, entry.term): entry for index, entry in state.log if index > self._last_folded}

    def _learn_from(self, state: State) -> None:
        for (index, term), entry in self._entries(state).items():
            if state.is_leader and index <= state.commit_index:
                self._committed.add((index, term))
            if (index, term) not in self._writes and (write := self._write_in(entry)):
                self._writes[index, term] = write
        # Only the newest leader answers reads, and only once it has committed an entry of its own term.
        is_newest_leader = state.is_leader and state.current_term >= self._newest_term
        if is_newest_leader and state.log.term(state.last_applied) == state.current_term:
            self._newest_term = state.current_term
            self._stored = state.machine.data.at(0).get(self._programs.key)

    def _write_in(self, entry: Entry) -> Write | None:
        match entry.value:
            case Command(op=(Put(key, value) | Txn(success=(Put(key, value),))) as request):
                return self._programs.write(request, value, self._stored) if key == self._programs.key else None
        return None

    # News

    def _note_victory(self, leader: State) -> None:
        self._votes.clear()
        for index, term in self._committed - self._entries(leader).keys():
            if index >= leader.log.first_index and term < leader.current_term:
                self.has_lost_an_entry = True

    def _note_vote(self, step: Step, delivery: Deliver, voter: State) -> Iterator[News]:
        """Note the answer to a candidate whose log is behind the voter's."""
        request = delivery.message
        if not (isinstance(request, RequestVote) and request.dst == voter.id and _is_behind(request, voter)):
            return
        candidate = request.src
        if any(isinstance(reply, RequestVoteReply) and reply.vote_granted for reply in step.transition.sent):
            self._votes[voter.id] = f"✓ votes for {candidate}"
            recap = f"{voter.id} voted for {candidate}, although {candidate}’s log was behind."
            yield News(f"{voter.id} votes for {candidate}.", f"It ignores that {candidate}’s log is behind.", recap)
        else:
            self._votes[voter.id] = f"✕ no vote for {candidate}"
            reason = f"{candidate}’s log is behind {voter.id}’s."
            recap = f"{voter.id} refused to vote for {candidate}, whose log was behind."
            yield News(f"{voter.id} refuses to vote for {candidate}.", reason, recap)

    def _note_erased_entries(self, old: State, new: State) -> Iterator[News]:
        kept = self._entries(new)
        for (index, term), entry in self._entries(old).items():
            is_erased = (index, term) not in kept and index >= new.log.first_index
            if is_erased and (index, term) in self._committed:
                if (index, term) in self._writes:
                    self._erased.setdefault(new.id, self._encode_entry(index, entry))
                headline = f"{new.id} erases the committed entry {index}."
                recap = f"{new.id} copied its leader’s log, and so lost the committed entry {index}."
                yield News(headline, "From there on, it copies its leader’s log.", recap)

    def _note_results(self, step: Step, state: State) -> Iterator[News]:
        if step.action is None or step.action.actor != state.id:
            return
        for answer in step.transition.answers:
            if not isinstance(answer, Applied):
                continue
            entry_id = (answer.index, state.log.term(answer.index))
            if entry_id in self._writes and entry_id not in self._has_failed:
                has_failed = isinstance(answer.reply, TxnResponse) and not answer.reply.succeeded
                self._has_failed[entry_id] = has_failed
                yield _news_of_result(answer.index, self._writes[entry_id], has_failed)

    def _news_of_new_entries(self, old: State, new: State) -> Iterator[News]:
        known = self._entries(old)
        for index, term in reversed(self._entries(new)):
            write = self._writes.get((index, term))
            if write is None or write.is_renewal or (index, term) in known:
                continue
            if new.is_leader:
                headline = f"The write from {write.writer} becomes entry {index}."
                yield News(headline, f"Only {new.id} has it so far, so it is not committed, and changes nothing yet.")
            elif (index, term) not in self._committed:
                yield News("The leader sends copies.", "A follower stores the entries in the leader’s order.")

    # Drawing

    def _encode_server(self, state: State) -> Json:
        longest = max(other.log.last_index for other in self._world.servers.values())
        last_hidden = max(self._last_folded, longest - _COLUMNS)
        entries = [(index, entry) for index, entry in state.log if index > last_hidden or index in self.pinned]
        return {
            **encode_server_card(self._world, state),
            "entries": [self._encode_entry(index, entry) for index, entry in entries],
            "vote": self._votes.get(state.id, ""),
            "erased": self._erased.get(state.id),
        }

    def _encode_entry(self, index: int, entry: Entry) -> Json:
        entry_id = (index, entry.term)
        slip = encode_entry(entry, self._world.behaviour)
        slip |= {"index": index, "is_committed": entry_id in self._committed}
        if isinstance(entry.value, Command) and isinstance(entry.value.op, Barrier):
            slip["is_renewal"] = True  # as narrow, because it changes nothing either
        if write := self._writes.get(entry_id):
            slip |= {
                "text": " ".join(write.lines),
                "lines": list(write.lines),
                "writer": write.writer,
                "customer": write.customer,
                "is_renewal": write.is_renewal,
                "has_failed": self._has_failed.get(entry_id, False),
            }
        return slip


def encode_server_card(world: World, state: State) -> Json:
    """Return the fields of a `StackServer` that its card shows."""
    return {
        "name": state.id,
        "term": state.current_term,
        "role": world.role(state.id).replace("precandidate", "pre-candidate"),
        "trouble": _trouble_of(state.id, world),
    }


def _trouble_of(server: str, world: World) -> str:
    if server in world.crashed:
        return "crashed"
    if server in world.paused:
        return "paused"
    others = world.servers.keys() - {server}
    return "cut off" if all((server, other) in world.cuts for other in others) else ""


def _news_of_result(index: int, write: Write, has_failed: bool) -> News:
    if has_failed:
        recap = f"The write from {write.writer} failed its check, because another came first."
        return News(f"Entry {index} is committed, but its check fails.", write.if_failed, recap)
    if write.is_renewal:
        return News(f"{write.writer} renews the Lease.", write.if_done)
    recap = f"Raft committed “{' '.join(write.lines)}” as entry {index}."
    return News(f"Entry {index} is committed.", write.if_done, recap)


def _news_of_faults(before: World, after: World) -> Iterator[News]:
    for server in after.crashed - before.crashed:
        newest_term = max(state.current_term for state in before.servers.values())
        has_led = before.servers[server].is_leader and before.servers[server].current_term == newest_term
        who = f"Raft’s leader, {server}," if has_led else server
        running = len(after.servers.keys() - after.crashed - after.paused)
        reason = f"That leaves {running} of {len(after.servers)} servers running."
        yield News(f"{who} crashes.", reason, f"{who} crashed.")
    for server in before.crashed - after.crashed:
        yield News(f"{server} restarts.", "It has only what was on its disk.", f"{server} restarted.")


def _news_of_role(old: State, new: State) -> Iterator[News]:
    if new.is_leader and not old.is_leader:
        victory = f"won the election of term {new.current_term}"
        yield News(f"{new.id} is Raft’s new leader.", f"It has {victory}.", f"{new.id} {victory}.")
    elif isinstance(new.role, Candidate) and new.current_term > old.current_term:
        yield News(f"{new.id} asks for votes.", f"It wants to lead term {new.current_term}.")
    elif old.is_leader and not new.is_leader:
        yield News(f"{new.id} no longer leads Raft.", "A leader needs a majority behind it.", f"{new.id} stepped down.")


def _is_behind(request: RequestVote, voter: State) -> bool:
    return (request.last_log_term, request.last_log_index) < (voter.log.last_term, voter.log.last_index)
