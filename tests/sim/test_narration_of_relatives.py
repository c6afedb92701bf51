"""Sentences, captions and rules are true for Paxos and for flexible quorums, even if a student's class is wrong.

By hand, more runs: RAFT_LAB_RUNS=100 pytest --nightly tests/sim/test_narration_of_relatives.py -k random_runs
"""

import os
import re
from dataclasses import replace
from functools import cache

import pytest

from raft_lab import Cluster, Entry, Paxos, PaxosShop, Server, Shop, with_quorums
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.quorum_pairs import search_pair
from raft_lab.raft.messages import VoteWithEntries
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.sim.narration.narrator import narrate
from raft_lab.sim.narration.wording import WORDS, Entries, Fact
from raft_lab.sim.scenarios import relatives
from relatives.stories import ben_loses_his_seat, half_proposed_again
from sim.caption_claims import CLAIMS
from sim.caption_reading import readings
from sim.explanation_facts import Step, is_true, untold
from sim.relative_claims import RELATIVE_CLAIMS
from sim.relative_facts import is_paxos, untold_in_paxos
from sim.test_captions import ORDERS, SEATS, check_steps, moves
from sim.test_narration import steps_of, well_said
from sim.told import S1, S2, S3, rule_behind

RUNS = int(os.environ.get("RAFT_LAB_RUNS", "3"))
ALL_CLAIMS = [*CLAIMS, *RELATIVE_CLAIMS]
WORDS_OF_RAFT = r"§|Figure|dissertation|up-to-date|conflict"
COMPARES_WITH_RAFT = "votes:candidate_is_behind votes:is_behind_and_gets_log"


class PrefersItsOwn(PaxosShop):
    def choose(self, entries):
        return Entry(self.current_term, entries[0].value)


class KeepsOldTerms(PaxosShop):
    def choose(self, entries):
        return max(entries, key=lambda entry: entry.term)


class IgnoresTheVotes(PaxosShop):
    def become_leader(self):
        self.reported = ()
        super().become_leader()


class DeletesTheRest(PaxosShop):
    store_entries = Server.store_entries


class OnlyAppends(Paxos):
    def store_entries(self, m):
        self.log = self.log.append(*m.entries[self.log.last_index - m.prev_log_index :])


class TakesAnyTerm(Paxos):
    next_election_term = Server.next_election_term


class SendsItsFirstEntry(Paxos):
    def send(self, m):
        is_vote = isinstance(m, VoteWithEntries)
        super().send(replace(m, entries=m.entries[: self.current_term % 2]) if is_vote else m)


class LeadsWithTwoVotes(with_quorums(Shop, elect=4, commit=2)):
    def has_quorum(self, servers):
        return len(servers) >= 2


CLASSES = [
    *[(server, (1, 2, 3, 3, 3, 4, 5)) for server in (Paxos, PaxosShop)],
    *[(server, (3, 3, 5)) for server in (PrefersItsOwn, KeepsOldTerms, IgnoresTheVotes, DeletesTheRest)],
    *[(server, (3, 3, 5)) for server in (OnlyAppends, TakesAnyTerm, SendsItsFirstEntry, OwnTerms)],
    (LeadsWithTwoVotes, (4,)),
    *[
        (with_quorums(server, elect=elect, commit=commit), (4,))
        for server in (Shop, PaxosShop)
        for elect, commit in [(3, 2), (4, 1), (1, 4), (2, 3), (2, 2), (1, 1)]
    ],
    (with_quorums(Server, elect=4, commit=2), (5,)),
    (with_quorums(Paxos, elect=2, commit=4), (5,)),
]


def random_steps(server, sizes, seed):
    mix = Mix(
        "relatives",
        weights={"session": 0.3, "transfer": 0.1, "lease": 0.2},
        options=("one entry a message", "slow disk", "batching", "check-quorum", "pre-vote", "follower reads"),
        sizes=sizes,
        commands=ORDERS if issubclass(server, Shop) else SEATS,
    )
    return list(steps_of(RandomRun(seed, server=server, mix=mix), 200))


def check(steps, checked):
    """Check every word about these steps. Add the kinds of facts and the claims that occur to `checked`."""
    check_steps(steps, checked, ALL_CLAIMS)
    for before, action, done in steps:
        sentence, step = narrate(before, action, done), Step(before, action, done, action.actor)
        words = " ".join([sentence.text, sentence.headline, sentence.reason, sentence.rule, sentence.section])
        checked.update(fact.kind for fact in sentence.facts)
        well_said(sentence.text)
        assert untold(sentence.facts, before, action, done) == [], words
        if is_paxos(step):
            assert untold_in_paxos(step, sentence.facts) == [], words
            assert not re.search(WORDS_OF_RAFT, words), words
            comparison = sentence.reason if readings(sentence, "reason", COMPARES_WITH_RAFT) else ""
            assert "Raft " not in words.replace(comparison, ""), words
        if not before.behaviour.quorums.are_majorities:
            assert "majorit" not in words, words


@pytest.mark.sample(6)
@pytest.mark.slow
@pytest.mark.parametrize(("server", "sizes"), CLASSES, ids=[server.__name__ for server, _ in CLASSES])
def test_explanations_of_random_runs_are_true_and_complete(server, sizes):
    for seed in range(RUNS):
        check(random_steps(server, sizes, seed), set())


@cache
def stories():
    """The steps of the stories that readers watch, with correct and wrong classes."""
    plays = (relatives.stale_candidate, relatives.figure_8_of_three, half_proposed_again)
    servers = (Paxos, PaxosShop, PrefersItsOwn, KeepsOldTerms, IgnoresTheVotes, DeletesTheRest)
    clusters = [play(server) for play in plays for server in servers]
    for server, elect, commit in [(Shop, 2, 2), (Shop, 2, 3), (Shop, 3, 1), (PaxosShop, 2, 2)]:
        clusters.append(ben_loses_his_seat(with_quorums(server, elect=elect, commit=commit)))
        clusters.append(search_pair(server, 4, elect, commit).counterexample.cluster())
    return [step for cluster in clusters for step in moves(cluster)]


@pytest.mark.slow
def test_explanations_of_the_stories_are_true_and_complete():
    check([*stories(), *tie()], set())


def tie():
    """Two servers have different commands with the same index and term, and one votes for the other."""
    cluster = Cluster(4, server=with_quorums(TakesAnyTerm, elect=2, commit=3))
    for leader, voter, command in [("S1", "S3", "set x 1"), ("S2", "S4", "set x 2")]:
        cluster.timeout(leader)
        cluster.deliver(leader, voter)
        cluster.deliver(voter, leader)
        cluster.propose(command, leader)
    for message in cluster.messages:
        cluster.drop(message)
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    return moves(cluster)


@cache
def examples():
    """The first step of the stories in which each kind of fact is told."""
    found = {}
    for step in (*stories(), *tie()):
        for fact in narrate(*step).facts:
            found.setdefault(fact.kind, (fact, step))
    return found


LIES = {
    "skips_to_own_term": {"skipped": "terms 1 to 9"},
    "although_shorter": {"candidate": "S9"},
    "vote_carries_log": {"count": "9 entries"},
    "vote_brings": {"news": "Cleo's order as entry 2"},
    "chooses_latest": {"chosen": "Cleo's order"},
    "chooses_older": {"rival_term": 99},
    "takes_from_votes": {"entries": Entries(1, 3)},
    "proposes_again": {"term": 99},
    "keeps_old_term": {"entries": Entries(1, 3)},
    "gives_new_term": {"term": 99},
    "overwrites": {"entries": Entries(1, 1)},
    "keeps_rest": {"entries": Entries(1, 2)},
    "deletes_rest": {"entries": Entries(1, 2)},
    "mistakes_entry": {"index": 1},
    "misreads_commit": {"differing": 1},
    "leads_by_quorum": {"needed": "3 votes"},
    "commits_by_quorum": {"needed": "3 copies"},
    "commits_without_quorum": {"holders": frozenset()},
}


@pytest.mark.parametrize("kind", LIES)
def test_a_false_statement_is_noticed(kind):
    fact, step = examples()[kind]
    assert is_true(fact, *step)
    assert not is_true(Fact(kind, fact.server, {**fact.data, **LIES[kind]}), *step)


def test_no_rule_for_paxos_or_flexible_quorums_has_a_gap_that_cannot_be_filled():
    for wording in WORDS.values():
        for rule in filter(None, (wording.in_paxos, wording.with_quorums)):
            well_said(rule.format(electors="4 servers", holders="2 servers"))


def test_a_reader_sees_bens_order_arrive_with_a_vote_and_get_its_new_term():
    cluster = relatives.stale_candidate(PaxosShop)
    cluster.run(100)
    reasons = [step.sentence.reason for step in cluster.history]
    assert S3.campaigns(when="skips_to_own_term", skipped="term 2", term=3).reason in reasons
    assert S2.votes(when="candidate_is_behind", candidate="S3", news_for_candidate="Ben's order").reason in reasons
    assert S3.takes_from_votes(commands="Ben's order", those="it", term_now=3).reason in reasons
    assert S2.gives_new_term(renewed="Ben's order", term=3).headline in [
        step.sentence.headline for step in cluster.history
    ]


def test_a_candidate_counts_the_votes_that_its_class_needs():
    cluster = Cluster(5, server=with_quorums(Server, elect=4, commit=2))
    cluster.timeout("S1")
    for voter in ("S2", "S3"):
        cluster.deliver("S1", voter)
        cluster.deliver(voter, "S1")
    assert cluster.now.sentence.reason == S1.vote_arrives(when="has_votes", votes=3, needed=4).reason
    assert cluster.now.sentence.rule == rule_behind("leads", "with_quorums", electors="4 servers")


def test_a_leader_gives_no_ticket_for_an_order_that_it_has_only_proposed_again():
    cluster = Cluster(3, server=Paxos, logs={"S2": [(1, "set seat14 Ben")], "S3": [(1, "set seat14 Ben")]})
    cluster.timeout("S2")
    cluster.deliver_all()
    headlines = [step.sentence.headline for step in cluster.history]
    assert S2.commits(thing="Ben's order").headline in headlines
    assert not any("ticket" in headline for headline in headlines)


def test_a_read_is_explained_although_the_leader_has_lost_entries_that_it_had_committed():
    steps = random_steps(with_quorums(Shop, elect=1, commit=1), (4,), seed=41)
    leaders = [before.servers[action.actor] for before, action, _ in steps if action.verb == "read"]
    assert any(leader.is_leader and leader.commit_index > leader.log.last_index for leader in leaders)
    check(steps, set())
