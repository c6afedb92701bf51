"""Comparing a class with Raft finds the smallest difference, but ignores what Raft leaves open."""

from dataclasses import replace

import pytest

from check import broken
from raft_lab import AppendEntries, AppendEntriesReply, Candidate, Configuration, Follower, Leader, Server, with_rules
from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.claims import CLAIMS
from raft_lab.check.compare.differences import difference, differences, single_step_difference
from raft_lab.check.compare.situations.situation import Situation, make_state
from raft_lab.check.compare.situations.small import KINDS, small_situations
from raft_lab.raft import Log
from raft_lab.raft.state import ElectionTimeout, ReadDone

# --- What Raft leaves open ----------------------------------------------------------------------------------------


class NoHints(Server):
    """Refuse without any hint."""

    def refuse_entries(self, m):
        self.acknowledge(m, False)


class ShortHints(Server):
    """Send the leader back to the beginning of the log."""

    def refuse_entries(self, m):
        self.acknowledge(m, False, conflict_index=1)


class OneStepBack(Server):
    """Go back one entry at a time, ignoring the hint, even for an old refusal."""

    def on_append_entries_reply(self, m):
        if m.success:
            super().on_append_entries_reply(m)
        elif (known := self.hear(m)) is not None:
            back = max(known.match_index + 1, known.next_index - 1)
            self.note_progress(m.src, replace(known, next_index=back))
            self.answer_reads()


class SilentToThePast(Server):
    """Ignore old requests."""

    def refuse_term(self, m):
        pass

    def on_request_vote(self, m):
        if m.term >= self.current_term:
            super().on_request_vote(m)


class WaitsForTheHeartbeat(Server):
    """Send entries only with heartbeats, not after an append or a reply."""

    def on_client_request(self, request):
        before = len(self._outbox)
        super().on_client_request(request)
        del self._outbox[before:]

    def on_append_entries_reply(self, m):
        before = len(self._outbox)
        super().on_append_entries_reply(m)
        self._outbox[before:] = [sent for sent in self._outbox[before:] if not isinstance(sent, AppendEntries)]


class Pipelines(Server):
    """Assume that everything sent arrives: set nextIndex to the end of the log at once."""

    def note_match(self, peer, match_index):
        super().note_match(peer, match_index)
        if isinstance(self.role, Leader) and peer in self.role.progress:
            known = self.role.progress[peer]
            self.note_progress(peer, replace(known, next_index=self.log.last_index + 1))


class CommittedMatches(Server):
    """Report a match up to the commitIndex, even if the request ends before it."""

    def known_match(self, m):
        return max(super().known_match(m), self.commit_index)


class KnowsNoLeader(Server):
    """Do not record which leader the server follows."""

    def follow(self, leader):
        super().follow(leader)
        self.role = Follower()


class CountsItsSteps(Server):
    """Keep a field of the class's own that changes nothing."""

    volatile = {"steps": 0}

    def observe_term(self, m):
        self.steps += 1
        super().observe_term(m)


class GivesUpWhenRefused(Server):
    """Become a follower once a quorum has refused, as in etcd."""

    volatile = {"refused": frozenset()}

    def campaign(self, disrupt=False):
        self.refused = frozenset()
        super().campaign(disrupt)

    def on_request_vote_reply(self, m):
        super().on_request_vote_reply(m)
        if isinstance(self.role, Candidate) and m.term == self.current_term and not m.vote_granted:
            self.refused |= {m.src}
            if self.has_quorum(self.refused):
                self.role = Follower()


class HintsAsEtcd(Server):
    """Name the last entry that may still match, by its term. The leader searches for it from the end."""

    def refuse_entries(self, m):
        index = self.last_up_to(min(m.prev_log_index - 1, self.log.last_index), m.prev_log_term)
        self.acknowledge(m, False, conflict_index=index + 1, conflict_term=self.log.term(index))

    def retry_from(self, m):
        return self.last_up_to(min(m.conflict_index - 1, self.log.last_index), m.conflict_term) + 1

    def last_up_to(self, index, term):
        base = self.log.snapshot.last_included_index
        while index > base and self.log.term(index) > term:
            index -= 1
        return max(index, base)


class SendsAheadOfAnswers(Server):
    """Assume that everything sent arrives, until a refusal says otherwise."""

    def send_append_entries(self, peer):
        super().send_append_entries(peer)
        if isinstance(self._outbox[-1], AppendEntries):
            self.note_progress(peer, replace(self.role.progress[peer], next_index=self.log.last_index + 1))

    def on_append_entries_reply(self, m):
        known = self.hear(m)
        if known is None:
            return
        if m.success:
            self.note_match(m.src, m.match_index)
        elif m.prev_log_index > known.match_index:
            back = min(m.conflict_index or m.prev_log_index, m.prev_log_index, known.next_index)
            self.note_progress(m.src, replace(known, next_index=max(known.match_index + 1, back)))
            self.send_append_entries(m.src)
        self.answer_reads()


class LastEntryDecides(Server):
    """If the log has the last entry sent, keep everything; otherwise replace what is there."""

    def store_entries(self, m):
        end, base = m.prev_log_index + len(m.entries), self.log.snapshot.last_included_index
        if not m.entries or end <= base or (end <= self.log.last_index and self.log.term(end) == m.entries[-1].term):
            return
        keep = max(m.prev_log_index, base)
        if keep < self.log.last_index:
            self.log = self.log.truncate(keep + 1)
        self.log = self.log.append(*m.entries[keep - m.prev_log_index :])


class StoresOneByOne(Server):
    """Store and acknowledge only the first entry of a message."""

    def store_entries(self, m):
        super().store_entries(replace(m, entries=m.entries[:1]))

    def known_match(self, m):
        return m.prev_log_index + len(m.entries[:1])


class ChoosesItsMoments(Server):
    """Send a heartbeat to a candidate of the leader's own term, and step down at once after a handover."""

    def on_request_vote(self, m):
        super().on_request_vote(m)
        if isinstance(self.role, Leader) and m.src in self.role.progress:
            self.send_append_entries(m.src)

    def hand_over_when_ready(self):
        super().hand_over_when_ready()
        if isinstance(self.role, Leader) and self.role.asked_over:
            self.role = Follower()


@pytest.mark.sample(6)
@pytest.mark.slow
@pytest.mark.parametrize(
    "engine",
    [
        Server,
        NoHints,
        ShortHints,
        OneStepBack,
        WaitsForTheHeartbeat,
        Pipelines,
        CommittedMatches,
        KnowsNoLeader,
        CountsItsSteps,
        GivesUpWhenRefused,
        HintsAsEtcd,
        SendsAheadOfAnswers,
        LastEntryDecides,
        ChoosesItsMoments,
        broken.BareHeartbeats,
        broken.FromTheBeginning,
    ],
    ids=lambda engine: engine.__name__,
)
def test_another_way_of_doing_raft_is_no_difference(engine):
    assert differences(engine) is None


@pytest.mark.slow
@pytest.mark.parametrize("engine", [SilentToThePast, StoresOneByOne], ids=lambda engine: engine.__name__)
def test_a_safe_omission_is_a_habit_in_an_exercise_and_no_difference_in_a_design(engine):
    assert differences(engine).is_habit
    assert differences(engine, raft=Server) is None


@pytest.mark.slow
@pytest.mark.parametrize("rule", ["pre-vote", "leader stickiness", "check-quorum", "one entry a message", "slow disk"])
def test_optional_rules_are_compared_with_raft_that_has_them(rule):
    class Mine(with_rules(Server, rule)):
        pass

    assert differences(Mine, ("RequestVote", "ElectionTimeout", "AppendEntriesReply")) is None


# --- What it does not -------------------------------------------------------------------------------------------


def test_the_smallest_situation_comes_first_and_is_told_in_words():
    assert str(differences(broken.VotesTwice)) == (
        "S1 is a follower in term 1. It has voted for S3, and its log is empty. "
        "S2 asks for S1's vote in term 1. S2's log is empty. "
        "S1 should refuse the vote; your code grants the vote. "
        "A server votes for at most one candidate per term: first come, first served (“One vote per term”, §5.2)."
    )


@pytest.mark.slow
def test_a_follower_that_commits_what_may_be_anothers_is_told_so():
    found = differences(broken.CommitsItsWholeLog)
    assert (found.kind, found.about) == ("AppendEntries", "commit")
    assert "Its log may end with entries that the leader does not have" in found.rule


class Exaggerates(Server):
    def known_match(self, m):
        return self.log.last_index


class HintsForward(Server):
    def refuse_entries(self, m):
        self.acknowledge(m, False, conflict_index=m.prev_log_index + 1)


class ForgetsTheRefused(Server):
    def refuse_entries(self, m):
        self.send(AppendEntriesReply(self.id, m.src, self.current_term, False, round=m.round, sent_at=m.sent_at))


class NamesNoRound(Server):
    def acknowledge(self, m, success, match_index=0, **conflict):
        reply = AppendEntriesReply(self.id, m.src, self.current_term, success, match_index, m.prev_log_index)
        self.send(replace(reply, **conflict))


class TimerForgotten(Server):
    def follow(self, leader):
        self.role = Follower(leader)


class TimerForAnyone(Server):
    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.reset_election_timer()


class SkipsAFollower(Server):
    def replicate(self):
        if isinstance(self.role, Leader):
            for peer in self.peers[1:]:
                self.send_append_entries(peer)
            self.advance_commit_index()


class InventsEntries(Server):
    def send_append_entries(self, peer):
        super().send_append_entries(peer)
        last = self._outbox[-1]
        if isinstance(last, AppendEntries) and last.prev_log_index:
            self._outbox[-1] = replace(last, prev_log_term=last.prev_log_term + 1)


class LearnersCount(Server):
    def quorum_min(self, value):
        everyone = self.configuration.voters | self.configuration.learners
        return sorted((value(member) for member in everyone), reverse=True)[len(everyone) // 2]


class NewMajorityCommits(Server):
    def quorum_min(self, value):
        return Configuration(self.configuration.voters).quorum_min(value)


class TakesNoSessions(Server):
    def on_install_snapshot(self, m):
        super().on_install_snapshot(m)
        self.machine = replace(self.machine, sessions=FrozenMap())


class ChangesBeforeCommit(Server):
    def last_change_is_done(self):
        return not self.configuration.is_joint


class VotesAsideOfItsLeader(Server):
    """A follower with a leader and no vote grants a vote, but does not record it."""

    def on_request_vote(self, m):
        before = self.voted_for
        super().on_request_vote(m)
        if isinstance(self.role, Follower) and self.role.leader_id:
            self.voted_for = before


class AnswersReadsAsItGoes(Server):
    """Answer the waiting reads when a leader steps down."""

    def observe_term(self, m):
        if m.term > self.current_term and isinstance(self.role, Leader):
            for read in self.role.reads:
                self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
        super().observe_term(m)


class SendsNoSnapshots(Server):
    def send_append_entries(self, peer):
        known, base = self.role.progress[peer], self.log.snapshot.last_included_index
        self.note_progress(peer, replace(known, next_index=max(known.next_index, base + 1)))
        super().send_append_entries(peer)


class HoldsOnForEver(with_rules(Server, "leader stickiness")):
    def on_silence(self):
        pass


class LeadsAlone(with_rules(Server, "check-quorum")):
    def on_quorum_timeout(self):
        if self.role.in_touch:
            super().on_quorum_timeout()


class ForgetsWhatWaits(with_rules(Server, "slow disk")):
    def on_disk_written(self):
        self._waiting = ()
        super().on_disk_written()


class CampaignsAtOnce(Server):
    def on_restart(self):
        self.role = Candidate(frozenset({self.id}))


class Falls(Server):
    def on_compact(self):
        raise KeyError("machine")


@pytest.mark.sample(7)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("engine", "kind", "about", "said"),
    [
        (Exaggerates, "AppendEntries", "answer", "your reply has match_index 1"),
        (HintsForward, "AppendEntries", "answer", "your reply has conflict_index 2"),
        (ForgetsTheRefused, "AppendEntries", "answer", "your reply has prev_log_index 0"),
        (NamesNoRound, "AppendEntries", "reads", "your reply has round 0"),
        (TimerForgotten, "AppendEntries", "timer", "your code does not call reset_election_timer()"),
        (TimerForAnyone, "RequestVote", "timer", "your code resets the election timer"),
        (SkipsAFollower, "RequestVoteReply", "heartbeat", "sends S2 no heartbeat"),
        (InventsEntries, "AppendEntriesReply", "sending", "your message has prev_log_term 2"),
        (LearnersCount, "AppendEntriesReply", "log", "the log has 4 entries (terms 1, 1, 1, 1)"),
        (NewMajorityCommits, "AppendEntriesReply", "log", "the log has 4 entries (terms 1, 1, 1, 1)"),
        (TakesNoSessions, "InstallSnapshot", "state machine", "session is unknown"),
        (ChangesBeforeCommit, "ChangeConfiguration", "log", "the log has 3 entries (terms 1, 1, 1)"),
        (VotesAsideOfItsLeader, "RequestVote", "term and vote", "voted_for is None"),
        (AnswersReadsAsItGoes, "AppendEntriesReply", "clients", "the client reads the state as of entry 1"),
        (SendsNoSnapshots, "AppendEntriesReply", "progress", "next_index 2 for S3"),
        (HoldsOnForEver, "Silence", "notes", "in_touch is True"),
        (LeadsAlone, "QuorumTimeout", "role", "S1 is the leader"),
        (ForgetsWhatWaits, "DiskWritten", "campaign", "no such RequestVote"),
        (CampaignsAtOnce, "Restart", "role", "is a candidate"),
        (Falls, "Compact", "error", "KeyError"),
    ],
    ids=lambda value: getattr(value, "__name__", ""),
)
def test_a_difference_names_what_differs(engine, kind, about, said):
    found = differences(engine, (kind,))
    assert (found.kind, found.about) == (kind, about)
    assert said in found.found


@pytest.mark.slow
def test_neither_an_optional_rule_nor_an_unused_field_hides_a_mistake():
    asks_at_once = type("AsksAtOnce", (Server,), {"waits_for_disk": lambda self, m: "Reply" in type(m).__name__})
    assert str(single_step_difference(asks_at_once)).startswith("With optional rules (slow disk): S1 is a follower")
    assert single_step_difference(KnowsNoLeader) is None
    assert differences(type("Mine", (LearnersCount,), {"volatile": {"unused": 0}}))


def test_only_the_kinds_asked_for_are_tried():
    assert differences(broken.VotesTwice, ("AppendEntries", "Crash")) is None
    with pytest.raises(ValueError, match="no kind 'Gossip'; there are RequestVote"):
        differences(Server, ("Gossip",))


def test_every_kind_has_situations_and_the_table_names_every_row():
    from raft_lab.check.compare import claims

    for kind in KINDS:
        assert small_situations(kind), kind
    for about in CLAIMS:
        assert f"| {about} |" in claims.__doc__


class CompactsBeyondItsLog(Server):
    def on_election_timeout(self):
        super().on_election_timeout()
        beyond = replace(self.log.snapshot, last_included_index=self.log.last_index + 2, last_included_term=1)
        self.log = Log(beyond)


@pytest.mark.parametrize("voters", [{"S1"}, {"S1", "S2", "S3"}], ids=["elected at once", "candidate"])
def test_a_snapshot_beyond_the_end_of_the_log_is_a_difference_like_any_other(voters):
    state = make_state(1, configuration=Configuration(frozenset(voters)))
    assert difference(CompactsBeyondItsLog, Situation(state, ElectionTimeout())).about == "log"


class RepeatsWhatWasRefused(Server):
    """After a refusal, send the same request again, instead of going back."""

    def on_append_entries_reply(self, m):
        if m.success:
            super().on_append_entries_reply(m)
        elif self.hear(m):
            self.send_append_entries(m.src)
            self.answer_reads()


@pytest.mark.slow
def test_sending_a_refused_request_again_does_not_count_as_going_back():
    assert differences(RepeatsWhatWasRefused, ["AppendEntriesReply"]).expected.startswith("next_index for ")
