"""Make the messages that a run could have had, with other timeouts or with other correct leaders.

Our leader sends all that a follower lacks, and little else. But Raft lets a leader go back as far as it likes, send any
number of entries, and compact any applied entries. A follower must cope with all of that.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import product

from raft_lab.raft import Server, Snapshot, State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, InstallSnapshot, RequestVote
from raft_lab.sim.schedule import draw

_OFFSETS = (0, 0, -1, -1, -2, -3, -12, 1, 1, 2, 5)  # of prev_log_index from the last common entry
_COUNTS = (0, 1, 2, 3, 5, Server.max_entries_per_message)  # of entries in a request
_MAX_ENTRIES_TO_APPLY = 40  # for one snapshot; more would take too long


def next_candidacies(voter: State, servers: Sequence[State]) -> Iterator[RequestVote]:
    """Yield what other voters would ask if they timed out until they reached the voter's term, or the next one."""
    for candidate in servers:
        if candidate.id == voter.id or not {candidate.id, voter.id} <= candidate.configuration.voters:
            continue
        last_indexes = [candidate.log.last_index]
        if candidate.is_leader:  # it may first get more orders, until its last index has another digit, and then crash
            last_indexes.append(10 ** len(str(candidate.log.last_index)))
        next_term = max(voter.current_term, candidate.current_term) + 1
        for term, last_index in product((voter.current_term, next_term), last_indexes):
            if term > candidate.current_term:
                yield RequestVote(candidate.id, voter.id, term, last_index, candidate.log.last_term)


def candidacies_while_catching_up(voter: State, leader: State, followers: Sequence[State]) -> Iterator[RequestVote]:
    """Yield what another follower would ask if it first got only some of the leader's entries."""
    log = leader.log
    others = [other for other in followers if other.id != voter.id and other.current_term <= leader.current_term]
    if not others or log.configuration_index:  # after a snapshot or a change, it might not be able to
        return
    missing = range(log.common_with(others[0].log) + 1, log.last_index)
    first_of_the_term = log.last_index_of_term(leader.current_term - 1) + 1
    term = max(voter.current_term, leader.current_term) + 1
    for last_index in sorted({*missing[:1], first_of_the_term - 1, first_of_the_term}.intersection(missing)):
        yield RequestVote(others[0].id, voter.id, term, last_index, log.term(last_index))


def other_entries(leader: State, follower: State, key: int) -> Iterator[AppendEntries]:
    """Yield some requests that begin before, at or after the place where two logs part. `key` chooses them."""
    log = leader.log
    common = log.common_with(follower.log)
    has_conflict = common < follower.log.last_index
    for number in range(8 if has_conflict else 1):
        offset = _OFFSETS[draw(key, follower.id, number, "place") % len(_OFFSETS)]
        before = max(log.first_index - 1, min(common + offset, log.last_index))
        count = _COUNTS[draw(key, follower.id, number, "count") % len(_COUNTS)]
        place = (before, log.term(before))
        yield AppendEntries(
            leader.id, follower.id, leader.current_term, *place, log.after(before, count), leader.commit_index
        )


def other_snapshots(leader: State, followers: Sequence[State]) -> Iterator[tuple[State, InstallSnapshot]]:
    """Yield each follower with the snapshots that the leader could have taken since its last, if they may matter."""
    copy = Server(Server.crashed(leader))
    applied = min(leader.last_applied, leader.log.last_index)  # a wrong class may have lost entries
    first = copy.last_applied
    for index in range(max(1, first), min(applied, first + _MAX_ENTRIES_TO_APPLY) + 1):
        copy.commit_index = index
        copy.apply_committed()
        snapshot = Snapshot(leader.log.configuration_at(index), index, leader.log.term(index), copy.machine)
        for follower in followers:
            if follower.commit_index - 1 <= index <= follower.log.last_index + 1:
                yield follower, InstallSnapshot(leader.id, follower.id, leader.current_term, snapshot)


def replies_to_fewer_entries(reply: AppendEntriesReply) -> Iterator[AppendEntriesReply]:
    """Yield the replies that a follower would have sent if it had got only the first entries of the request."""
    fewer = range(reply.prev_log_index, reply.match_index)  # there are none after a refusal
    for match_index in sorted({*fewer[:2], *fewer[-3:]}):
        yield replace(reply, match_index=match_index)
