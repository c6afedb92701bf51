"""Every step is explained: the stated facts are true, and no important change is left out."""

import os
import re
from contextlib import suppress
from dataclasses import replace

import pytest

from raft_lab import Candidate, Cluster, Leader, Server, with_rules, without
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import MIXES
from raft_lab.raft.rules import RULES
from raft_lab.raft.state import Rejected
from raft_lab.sim.actions import Hold, Pause, Release, Swap, Wake, Wipe, enabled
from raft_lab.sim.narration.narrator import narrate
from raft_lab.sim.narration.wording import WORDS, Entries, Fact, Grammar, message_text
from sim.explanation_facts import CHECKS, is_true, shown_rule, untold
from sim.told import S2, opens, rule_behind

PLACE = r"(§[\d.]+|Figure \d+|dissertation [\d.]+)"


def well_said(text: str) -> None:
    assert text.strip() == text
    assert text[-1] in ".!?"
    assert "None" not in text
    assert not re.search(r"[<>\[\]_]|  |\.\.|frozenset|Follower\(|object at", text), text


@pytest.mark.sample(10)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(30))
def test_every_action_of_a_long_run_is_told(seed):
    walk = RandomRun(f"told {seed}")
    for before, action, done in walk.steps(300):
        sentence = narrate(before, action, done)
        well_said(sentence.text)
        assert sentence.text[0].isupper()
        if sentence.rule:
            well_said(sentence.rule)
        if sentence.section:
            assert re.fullmatch(rf"{PLACE}(, {PLACE})*", sentence.section)


@pytest.mark.parametrize("seed", range(5))
def test_every_action_that_is_possible_can_be_told(seed):
    walk = RandomRun(f"possible {seed}")
    for _ in walk.steps(150):
        pass
    world = walk.world
    for action in [*enabled(world), Swap(Server), *(kind(m) for m in world.network for kind in (Hold, Release))]:
        well_said(narrate(world, action, action.perform(world)).text)


def test_every_message_can_be_told():
    walk = RandomRun("messages", mix=MIXES["plain"])
    told = set()
    for _ in walk.steps(400):
        told |= {(type(m).__name__, message_text(m)) for m in walk.world.network}
    assert {"RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"} <= {kind for kind, _ in told}
    assert all(text.startswith(kind.removesuffix("Reply")) and "None" not in text for kind, text in told)


# --- Facts ---------------------------------------------------------------------------------------------


RUNS = int(os.environ.get("RAFT_LAB_RUNS", "3"))


def steps_of(walk, count):
    """The steps of a run. It ends early if a handler fails, which can happen once a promise of Raft is broken."""
    steps = walk.steps(count)
    with suppress(StopIteration, IndexError):
        while True:
            yield next(steps)


def false_or_untold(walk, steps):
    """Every stated fact that is not true, every important change that no fact tells, and every unfitting rule."""
    found = []
    for before, action, done in steps_of(walk, steps):
        sentence = narrate(before, action, done)
        found += [(sentence.text, fact) for fact in sentence.facts if not is_true(fact, before, action, done)]
        found += [(sentence.text, f"untold: {what}") for what in untold(sentence.facts, before, action, done)]
        if (kind := shown_rule(before, action, done)) and sentence.rule != rule_behind(kind):
            found.append((sentence.text, f"the rule should be: {rule_behind(kind)}"))
    return found


@pytest.mark.sample(3)
@pytest.mark.slow
@pytest.mark.parametrize("mix", MIXES)
def test_explanations_of_random_runs_are_true_and_complete(mix):
    """By hand, 10,000 runs: RAFT_LAB_RUNS=1000 pytest --nightly -n 2 tests/sim/test_narration.py -k random_runs"""
    for seed in range(RUNS):
        assert not false_or_untold(RandomRun(f"facts {seed}", mix=MIXES[mix]), 150)


@pytest.mark.sample(6)
@pytest.mark.slow
@pytest.mark.parametrize("rule", RULES, ids=lambda rule: rule.name)
def test_explanations_are_true_whatever_the_rules(rule):
    server = with_rules(Server, rule.name) if rule.optional else without(Server, rule.name)
    for seed in range(RUNS):
        assert not false_or_untold(RandomRun(f"rule {seed}", server=server), 150)


class MoreFaults(RandomRun):
    """Now and then, a server is paused, or a crashed one comes back with an empty disk."""

    def choose(self):
        paused, crashed = self.world.paused, self.world.crashed
        if self.number % 7:
            return super().choose()
        return Wake(min(paused)) if paused else Wipe(min(crashed)) if crashed else Pause(min(self.world.servers))


@pytest.mark.slow
def test_explanations_are_true_when_servers_are_paused_or_lose_their_disks():
    for seed in range(RUNS):
        assert not false_or_untold(MoreFaults(f"more {seed}"), 150)


LIES = {
    "votes": {"candidate": "S9"},
    "leads": {"votes": frozenset({"S1"})},
    "new_term": {"term": 99},
    "stores_from": {"entries": Entries(1, 99)},
    "learns_one_commit": {"entries": Entries(7, 7)},
    "commits": {"holders": frozenset({"S2", "S9"})},
    "has_votes": {"votes": 9},
    "log_too_short": {"last": 99},
    "appends_command": {"index": 99},
    "peer_stores": {"match": 99},
    "campaigns": {"term": 99},
    "refuses_old_term": {"term": 99},
}


def test_a_false_statement_is_noticed():
    """Each fact is told with one detail changed."""
    seen = {}
    for seed in range(8):
        for before, action, done in RandomRun(f"lies {seed}").steps(200):
            for fact in narrate(before, action, done).facts:
                seen.setdefault(fact.kind, (fact, before, action, done))
    for kind, change in LIES.items():
        fact, *step = seen[kind]
        assert is_true(fact, *step)
        assert not is_true(Fact(kind, fact.server, {**fact.data, **change}), *step), kind


def test_every_kind_of_fact_can_be_checked():
    assert CHECKS.keys() == WORDS.keys()


def test_no_two_rules_have_the_same_rank():
    rules = {(wording.rank, wording.rule) for wording in WORDS.values()}
    assert len(dict(rules)) == len(rules)


def test_only_the_texts_that_stand_alone_end_with_a_period():
    for kind, wording in WORDS.items():
        assert wording.template.endswith(".") == (wording.grammar is Grammar.SENTENCE), kind


def test_the_spelling_of_a_text_does_not_decide_its_grammar(monkeypatch):
    monkeypatch.setitem(WORDS, "votes", WORDS["votes"]._replace(template="OKs {candidate}"))
    monkeypatch.setitem(WORDS, "new_term", WORDS["new_term"]._replace(template="enters term {term}"))
    assert tell(*STORIES["votes"]) == "S2 enters term 1 and OKs S1."


# --- Single steps --------------------------------------------------------------------------------------


def explain(*calls, servers=3, **options):
    cluster = Cluster(servers, **options)
    for call in calls:
        call(cluster)
    return cluster.now.sentence


def tell(*calls, **options) -> str:
    return explain(*calls, **options).text


def elect(cluster):
    cluster.timeout("S1")
    cluster.deliver_all()


STORIES = {
    "reads_locally": [
        elect,
        lambda c: c.propose("set x 1"),
        lambda c: c.deliver_all(),
        lambda c: c.read("S1", how="local"),
    ],
    "campaigns": [lambda c: c.timeout("S1"), lambda c: c.timeout("S1")],
    "votes": [lambda c: c.timeout("S1"), lambda c: c.deliver("S1", "S2")],
    "votes_again": [
        lambda c: c.timeout("S1"),
        lambda c: c.duplicate("S1", "S2"),
        lambda c: c.deliver("S1", "S2"),
        lambda c: c.deliver("S1", "S2"),
    ],
    "voted_already": [lambda c: c.timeout("S1"), lambda c: c.timeout("S2"), lambda c: c.deliver("S1", "S2")],
    "refuses_old_term": [
        lambda c: c.timeout("S1"),
        lambda c: c.timeout("S2"),
        lambda c: c.timeout("S2"),
        lambda c: c.deliver("S1", "S2"),
    ],
    "leads": [lambda c: c.timeout("S1"), lambda c: c.deliver("S1", "S2"), lambda c: c.deliver("S2", "S1")],
    "ignores_as_leader": [
        lambda c: c.timeout("S1"),
        lambda c: c.deliver("S1", "S2"),
        lambda c: c.deliver("S1", "S3"),
        lambda c: c.deliver("S2", "S1"),
        lambda c: c.deliver("S3", "S1"),
    ],
    "stores_from": [elect, lambda c: c.propose("set x 1"), lambda c: c.deliver("S1", "S2")],
    "commits": [
        elect,
        lambda c: c.propose("set x 1"),
        lambda c: c.deliver("S1", "S2"),
        lambda c: c.deliver("S2", "S1"),
    ],
    "learns_one_commit": [elect, lambda c: c.heartbeat("S1"), lambda c: c.deliver("S1", "S2")],
    "appends_command": [elect, lambda c: c.propose("set x 1")],
    "is_first_in_session": [elect, lambda c: c.propose("hello", client="ada", seq=0)],
    "is_same_request": [elect, *[lambda c: c.propose("add x 1", client="ada", seq=1)] * 2],
    "is_older_request": [
        elect,
        lambda c: c.propose("add x 2", client="ada", seq=2),
        lambda c: c.propose("add x 1", client="ada", seq=1),
    ],
    "names_leader": [elect, lambda c: c.propose("set x 1", "S2")],
    "refuses_propose": [lambda c: c.propose("set x 1", "S2")],
    "crashes": [lambda c: c.crash("S1")],
    "wakes_leading": [elect, lambda c: c.pause("S1"), lambda c: c.wake("S1")],
    "wipe": [elect, lambda c: c.crash("S1"), lambda c: c.wipe("S1")],
    "stays_there": [
        *(elect, lambda c: c.heartbeat("S1"), lambda c: c.crash("S2"), lambda c: c.wipe("S2")),
        *(lambda c: c.deliver("S1", "S2"), lambda c: c.deliver("S2", "S1")),
    ],
    "restarts": [elect, lambda c: c.crash("S1"), lambda c: c.restart("S1")],
    "drop": [lambda c: c.timeout("S1"), lambda c: c.drop("S1", "S2")],
    "drop_crashed": [lambda c: c.timeout("S1"), lambda c: c.crash("S2"), lambda c: c.drop("S1", "S2")],
    "drop_cut": [lambda c: c.timeout("S1"), lambda c: c.cut("S1", "S2"), lambda c: c.drop("S1", "S2")],
    "cut_one_way": [lambda c: c.cut("S1", "S2")],
    "cut": [lambda c: c.cut("S1", "S2"), lambda c: c.cut("S2", "S1")],
    "heal": [lambda c: c.cut("S1", "S2"), lambda c: c.heal()],
    "partition": [lambda c: c.partition({"S1"})],
    "partition_none": [lambda c: c.partition({"S1"}, {"S2"}, {"S3"})],
    "latency_set": [lambda c: c.set_latency("S1", "S2", ms=100)],
    "latency_usual": [lambda c: c.set_latency("S1", "S2", ms=None)],
    "wait": [lambda c: c.run(1)],
    "steps_down": [elect, lambda c: c.timeout("S2"), lambda c: c.deliver("S2", "S1")],
}


@pytest.mark.parametrize("kind", STORIES)
def test_a_step_is_explained_by_what_matters_in_it(kind):
    assert kind in {fact.kind for fact in explain(*STORIES[kind]).facts}


LONG = {"S1": [(1, "a"), (1, "b"), (1, "c")], "S2": [(1, "a"), (2, "no-op")], "S3": [(1, "a")]}


def fact_of(sentence, kind):
    [found] = [fact.data for fact in sentence.facts if fact.kind == kind]
    return found


def test_a_vote_refused_for_a_log_says_how_both_logs_end():
    refused = fact_of(explain(lambda c: c.timeout("S1"), lambda c: c.deliver("S1", "S2"), logs=LONG), "log_is_newer")
    assert (refused["theirs"], refused["mine"]) == ("ends with entry 3 of term 1", "ends with entry 2 of term 2")


def test_a_failed_consistency_check_says_why_and_the_retry_from_where():
    def lead(c):
        c.timeout("S2")
        c.deliver("S2", "S3")
        c.deliver("S3", "S2")
        c.deliver("S2", "S1", "AppendEntries")

    def answer(c):
        c.deliver("S1", "S2", "AppendEntriesReply")

    def retry(c):
        c.deliver(max((m for m in c.messages if m.dst == "S1" and hasattr(m, "entries")), key=lambda m: len(m.entries)))

    assert fact_of(explain(lead, logs=LONG), "other_term")["prev"] == 2
    assert fact_of(explain(lead, answer, logs=LONG), "retries")["next"] == 2
    healed = explain(lead, answer, retry, logs=LONG)
    assert fact_of(healed, "deletes")["entries"] == Entries(2, 3)
    assert fact_of(healed, "stores_from")["entries"] == Entries(2, 3)


def test_a_won_pre_vote_is_told_as_won():
    calls = [lambda c: c.timeout("S1"), lambda c: c.deliver("S1", "S2"), lambda c: c.deliver("S2", "S1")]
    won = explain(*calls, rules=["pre-vote"])
    assert {fact.kind for fact in won.facts} == {"pre_vote_arrives", "campaigns"}


def test_a_refusal_is_told_with_the_reason_that_the_server_gave():
    class Busy(Server):
        def on_client_request(self, request):
            self.answer(Rejected(None, "busy"))

    assert "busy" in tell(elect, lambda c: c.propose("set x 1"), server=Busy)


@pytest.mark.parametrize("ask", [lambda c, at: c.propose("set x 1", at), lambda c, at: c.read(at)])
def test_a_refusal_by_the_leader_is_not_explained_as_if_the_client_had_asked_another_server(ask):
    class Busy(Server):
        def on_client_request(self, request):
            self.answer(Rejected(self.leader_id, "busy"))

        on_read_request = on_client_request

    by_leader = explain(elect, lambda c: ask(c, "S1"), server=Busy)
    by_follower = explain(elect, lambda c: ask(c, "S2"), server=Busy)
    assert [fact.data["reason"] for fact in by_leader.facts] == ["busy"]
    assert by_leader.rule == ""
    assert by_follower.rule == rule_behind("refuses_propose")


def test_the_rule_that_is_shown_holds_in_this_step():
    hands_over = [elect, lambda c: c.crash("S2"), lambda c: c.transfer_leadership("S2")]
    for then in (lambda c: c.propose("set x 1"), lambda c: c.check_quorum("S1")):
        assert explain(*hands_over, then).rule == rule_behind("hands_over")
    twice = [lambda c: c.propose("set x 1"), lambda c: c.propose("set x 2")]
    assert explain(elect, *twice, rules=["batching"]).rule == rule_behind("appends_for_later")


def test_the_beginning_is_told_too():
    assert str(Cluster(3).now) == "step 0: " + opens("fresh", servers="3 servers")


def test_a_snapshot_that_a_server_makes_after_a_commit_is_its_own():
    class KeepsLogsShort(Server):
        compact_above = 1

    commit = [lambda c: c.propose("set x 1"), lambda c: c.deliver("S1", "S2")]
    led = explain(elect, *commit, lambda c: c.deliver("S2", "S1"), server=KeepsLogsShort)
    assert [fact.kind for fact in led.facts] == ["peer_stores", "commits", "compacts"]
    told = [lambda c: c.deliver_all(), lambda c: c.heartbeat("S1"), lambda c: c.deliver("S1", "S2")]
    assert [fact.kind for fact in explain(elect, *commit, *told, server=KeepsLogsShort).facts][-1] == "compacts"


def test_a_leader_commits_the_joint_configuration_before_it_appends_the_new_one():
    def change(c):
        c.reconfigure(["S1"])
        c.deliver("S1", "S2")
        c.deliver("S2", "S1")

    told = [fact.kind for fact in explain(elect, lambda c: c.heartbeat("S1"), lambda c: c.deliver_all(), change).facts]
    assert told == ["peer_stores", "commits_joint", "appends_configuration", "commits_alone"]


def test_a_leader_that_leaves_is_not_counted_in_the_majority_that_removes_it():
    left = explain(elect, lambda c: c.reconfigure({"S2", "S3"}), lambda c: c.run_until(lambda c: not c["S1"].is_leader))
    assert fact_of(left, "commits")["holders"] == {"S2", "S3"}
    assert left.rule == rule_behind("is_removed")


def test_a_second_vote_in_a_term_is_called_what_it_is_and_so_is_the_election_that_it_decides():
    ask_both = [lambda c: c.timeout("S1"), lambda c: c.timeout("S3")]
    ask_both += [lambda c: c.deliver("S1", "S2"), lambda c: c.deliver("S3", "S2")]
    second = explain(*ask_both, without=["one vote per term"])
    won = explain(*ask_both, lambda c: c.deliver("S2", "S3"), without=["one vote per term"])
    assert (fact_of(second, "votes_twice")["first"], fact_of(second, "votes_twice")["candidate"]) == ("S1", "S3")
    assert fact_of(won, "leads_by_second_votes")["twice"] == {"S2"}
    assert second.rule == won.rule == rule_behind("votes_twice")


# --- Servers that do not do what Raft does ------------------------------------------------------------


class CountsAnything(Server):
    """Every answer is a vote, whatever it says and of whatever term it is."""

    def on_request_vote_reply(self, m):
        if isinstance(self.role, Candidate):
            self.become_leader()


class CommitsWhatItHas(Server):
    """What one follower has stored is committed."""

    def advance_commit_index(self):
        if isinstance(self.role, Leader) and self.log.last_index > self.commit_index:
            self.commit_index = self.log.last_index
            self.apply_committed()


class ForgetsItsVote(Server):
    @classmethod
    def crashed(cls, state):
        return replace(Server.crashed.__func__(cls, state), voted_for=None)


def test_a_vote_that_does_not_count_is_told_as_what_it_is():
    told = explain(
        lambda c: c.timeout("S1"),
        lambda c: c.deliver("S1", "S3"),
        lambda c: c.timeout("S1"),
        lambda c: c.deliver("S3", "S1"),
        server=CountsAnything,
    )
    assert fact_of(told, "acts_on_old")["old"] == 1
    assert fact_of(told, "leads_without_majority")["votes"] == {"S1"}


def test_what_no_majority_stores_is_not_told_as_stored_by_one():
    cluster = Cluster(5, seed=1)
    cluster.run_until(leader=True)
    leader, other = cluster.leader, next(n for n in cluster.servers if n != cluster.leader)
    for message in cluster.messages:
        cluster.drop(message)
    cluster.propose("set x 1", leader)
    cluster.swap(CommitsWhatItHas)
    cluster.deliver(leader, other)
    cluster.deliver(other, leader)
    assert fact_of(cluster.now.sentence, "commits_without_majority")["holders"] == {leader, other}


def test_what_a_crash_takes_is_told():
    told = explain(lambda c: c.timeout("S1"), lambda c: c.crash("S1"), server=ForgetsItsVote)
    assert fact_of(told, "crashes_and_loses")["lost"] == "its vote"


def test_an_engine_that_does_nothing_is_not_told_as_if_it_did():
    class Idle(Server):
        def on_election_timeout(self):
            pass

        def on_request_vote(self, m):
            pass

    assert fact_of(explain(lambda c: c.timeout("S1"), server=Idle), "does_nothing") == {}
    asked = explain(lambda c: c.timeout("S1"), lambda c: c.swap(Idle), lambda c: c.deliver("S1", "S2"))
    assert fact_of(asked, "does_not_vote")["candidate"] == "S1"


def test_a_pre_vote_that_gets_no_answer_is_not_told_as_refused():
    class Silent(Server):
        def on_pre_vote(self, m):
            pass

    cluster = Cluster(3, server=Silent, rules=["pre-vote"])
    cluster.timeout("S1")
    assert str(cluster.deliver("S1", "S2")).endswith(S2.sends_no_reply(what="S1's pre-vote request").text)
