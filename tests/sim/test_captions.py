"""Every step has a short headline and a reason. They are true, and they use the state machine's own words."""

import json
import os
import random
import re
from contextlib import suppress
from dataclasses import replace

import pytest

from raft_lab import Cluster, PrimaryAndBackup, RaftLabError, Server, Shop, with_rules, without
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.check.fuzz.mixes import MIXES, SWARM
from raft_lab.kv import KV, KVServer
from raft_lab.raft.derived_classes import modified
from raft_lab.raft.rules import RULES
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim import scenarios
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.captions.choice import HEADLINES, REASONS
from raft_lab.sim.narration.captions.paxos_details import PaxosDetails
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.narration.narrator import narrate
from raft_lab.sim.narration.wording import WORDS
from raft_lab.sim.scenarios import relatives
from sim.caption_claims import CLAIMS, TWO_LEADERS, answered, false_claims
from sim.caption_reading import misnamed, readings
from sim.explanation_facts import Step, is_true, untold
from sim.test_narration import elect, steps_of, well_said
from sim.told import CLUSTER, S1, S2, S3, S5, About

RUNS = int(os.environ.get("RAFT_LAB_RUNS", "3"))
ORDERS = ("buy 14 Ben", "buy 14 Cleo", "buy any Dan", "show 14 Ben", "buy 2{digit} Mia")
SEATS = ("set seat14 Ben", "set seat14 Cleo", "set seat2{digit} Mia", "add x {digit}")
SCENES = ("sold_twice", "two_leaders_one_ticket", "figure_8_with_orders", "healed_partition", "moving_house")


def caption(step):
    return step.sentence.headline, step.sentence.reason


def moves(cluster):
    return [(step.parent.world, step.action, step.transition) for step in cluster.history[1:]]


def check_steps(steps, checked, claims=CLAIMS):
    for before, action, done in steps:
        sentence = narrate(before, action, done)
        well_said(sentence.headline)
        well_said(sentence.reason)
        assert len(sentence.headline) <= 60, sentence.headline
        assert len(sentence.reason) <= 120, sentence.reason
        assert not re.search(r"\bwill\b|about to|stale", f"{sentence.headline} {sentence.reason}")
        assert false_claims(sentence, before, action, done, checked, claims) == []
        assert misnamed(sentence, action) == []
        assert [fact for fact in sentence.facts if not is_true(fact, before, action, done)] == []
        for customer, _ in answered(Step(before, action, done, action.actor)):
            assert re.search(rf"{customer} (gets|hears|may come in|is turned away)", sentence.text)


@pytest.mark.sample(17)
@pytest.mark.slow
@pytest.mark.parametrize("rule", RULES, ids=lambda rule: rule.name)
@pytest.mark.parametrize(("machine", "commands"), [(Server, SEATS), (Shop, ORDERS)], ids=["standard", "shop"])
def test_captions_are_true_whatever_the_rules(machine, commands, rule):
    """By hand, more runs: RAFT_LAB_RUNS=100 pytest tests/sim/test_captions.py -k whatever"""
    server = with_rules(machine, rule.name) if rule.optional else without(machine, rule.name)
    for seed in range(RUNS):
        walk = RandomRun(f"{rule.name} {seed}", server=server, mix=replace(SWARM, commands=commands, staged=0))
        check_steps(steps_of(walk, 150), set())


def with_questions(seed):
    """A timed run of the shop in which customers order and ask at any server."""
    dice, cluster = random.Random(seed), Cluster(3, seed=seed, server=Shop)
    for _ in range(30):
        cluster.run(dice.choice([5, 40]))
        customer = dice.choice(["Ben", "Cleo", "Zoe"])
        server = dice.choice([*cluster.servers, cluster.leader or "S1"])
        dice.choice([cluster.order, cluster.ask])(customer, seat=dice.choice([14, 15]), server=server)
    return cluster


def figure_8_with_a_paused_follower():
    cluster = scenarios.figure_8_with_orders()
    refusal_arrives = cluster.now.action
    cluster.goto(cluster.now.parent)
    cluster.pause("S3")
    cluster.perform(refusal_arrives)
    return cluster


@pytest.mark.slow
def test_every_claim_is_made_somewhere_and_is_true():
    checked = set()
    for scene in SCENES:
        for options in ({}, {"server": Server}) if scene != "sold_twice" else ({},):
            cluster = getattr(scenarios, scene)(**options)
            cluster.run(100)
            check_steps(moves(cluster), checked)
    check_steps(moves(figure_8_with_a_paused_follower()), checked)
    for seed in range(RUNS):
        check_steps(moves(with_questions(seed)), checked)
    assert checked == {check.__name__ for _, check in CLAIMS}


@pytest.mark.parametrize("mix", MIXES)
def test_the_shops_texts_leave_out_no_important_change(mix):
    walk = RandomRun("shop", server=Shop, mix=replace(MIXES[mix], commands=ORDERS, staged=0))
    for before, action, done in steps_of(walk, 150):
        assert untold(narrate(before, action, done).facts, before, action, done) == []


@pytest.mark.parametrize(
    "lie",
    [
        {"headline": "Ben gets his ticket for seat 14."},
        {"headline": S2.deletes(erased="Ben's order").headline},
        {"headline": S2.stores_from(stored="Cleo's order").headline},
        {"reason": S2.stores_from(src="S1", copies="3 of 5").reason},
    ],
)
def test_a_false_caption_is_noticed(lie):
    [step] = [
        s
        for s in scenarios.healed_partition().history
        if s.sentence.headline == S2.stores_from(stored="Ben's order").headline
    ]
    assert false_claims(replace(step.sentence, **lie), step.parent.world, step.action, step.transition, set())


def test_every_kind_of_fact_has_a_caption_unless_it_only_adds_to_another():
    only_add = {"restarts_timer", "names_leader", "keeps_tail", "lease_outlived", "passes_on", "sends_sale"}
    only_add |= {"sends_waiting", "may_break", "is_removed", "is_no_voter", "lost_majority", "asked_to_take_over"}
    only_add |= {"is_first_in_session", "is_same_request", "is_older_request"}
    only_add |= {"has_votes", "has_pre_votes", "has_joint_votes", "has_joint_pre_votes", "has_no_quorum"}
    only_add |= {kind for kind in WORDS if kind.startswith(("because_", "although_", "vote_carries_"))}
    only_add |= {"owns_term", "skips_to_own_term", "proposes_them_again", "keeps_rest"}
    only_add |= {"takes_read_early", "read_waits_for_noop"}
    only_add |= {"lost_quorum", "still_in_flight", "one_still_in_flight", "caveat", "changes_fields", "sends_messages"}
    borrow_one = {"erases", *(kind for kind in WORDS if kind.startswith("partition_"))}  # of "deletes" and "partition"
    assert WORDS.keys() - HEADLINES.keys() == only_add | borrow_one


def test_every_condition_is_a_fact_or_a_detail_and_the_last_text_has_none():
    for texts in (*HEADLINES.values(), *REASONS.values()):
        assert texts[-1].condition == ""
        for text in texts:
            assert text.condition in ("", "is_long", "sends", *WORDS) or hasattr(PaxosDetails, text.condition)


# --- The scenes ----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("scene", "headline"),
    [
        ("cable_start", S1.opens_with_backup(customers="Ben and Cleo", seat="14").headline),
        ("sold_twice", "Cleo gets her ticket for seat 14."),
        ("two_leaders_one_ticket", S3.two_leaders_one_ticket().headline),
        ("figure_8_with_orders", S5.overwrite_on_its_way(sent="Cleo's order", kept_briefly="Ben's").headline),
        ("healed_partition", CLUSTER.heal().headline),
        ("moving_house", S3.not_in_both_groups(share="Three of five", pending="Ben's order").headline),
    ],
)
def test_a_scene_ends_with_its_headline(scene, headline):
    assert getattr(scenarios, scene)().now.sentence.headline == headline


@pytest.mark.parametrize(
    ("scene", "condition"),
    [("two_leaders_one_ticket", "two_leaders_one_ticket"), ("moving_house", "not_in_both_groups")],
)
def test_routine_steps_in_a_lasting_condition_tell_what_they_did(scene, condition):
    cluster = getattr(scenarios, scene)()
    first = cluster.now.sentence
    step = cluster.heartbeat("S3")
    assert step.sentence.headline == first.headline
    assert step.sentence.reason.startswith(S3.sends_heartbeats().headline)
    assert readings(first, "reason", condition)


def test_two_leaders_are_explained_when_their_headline_first_appears():
    sentences = [step.sentence for step in scenarios.healed_partition().history]
    first, *later = [sentence.reason for sentence in sentences if readings(sentence, "headline", TWO_LEADERS)]
    assert first == S3.two_leaders_one_ticket(seat=14, buyer="Cleo", other="S1", waiter="Ben").reason
    assert first not in later


def test_captions_neither_call_two_entries_the_same_nor_report_an_empty_answer():
    for step in (*scenarios.figure_8().history, *scenarios.log_conflict().history):
        assert "nothing" not in [gaps.get("answer") for gaps in readings(step.sentence, "reason", "commits")]
        if step.action and step.sentence.headline == About(step.action.actor).deletes(erased="a no-op").headline:
            assert "a no-op" not in step.sentence.reason


def test_a_message_that_cannot_arrive_is_not_said_to_overwrite():
    assert (
        figure_8_with_a_paused_follower().now.sentence.headline
        == S5.rival_on_its_way(sent="Cleo's order", peer="S3").headline
    )


def step_that_erases(server):
    cluster = scenarios.healed_partition(server)
    cluster.run(100)
    return next(step for step in cluster.history if step.sentence.headline == S1.deletes(erased="Ben's order").headline)


def test_the_shop_has_its_words_in_the_full_text_but_the_standard_machine_only_in_the_caption():
    assert S1.erases(entries="Ben's order (entry 2)").phrase in step_that_erases(Shop).sentence.text
    assert S1.deletes(entries="entry 2").phrase in step_that_erases(Server).sentence.text


@pytest.mark.parametrize(("server", "order"), [(Shop, "buy 14 Ben"), (Server, "set seat14 Ben")])
def test_a_customer_gets_no_ticket_from_a_leader_at_which_he_does_not_wait(server, order):
    cluster = Cluster(3, server=server)
    elect(cluster)
    cluster.propose(order, "S1")
    cluster.deliver("S1", "S2")
    cluster.crash("S1")
    cluster.timeout("S2")
    cluster.deliver_all()
    headlines = [step.sentence.headline for step in cluster.history]
    assert S2.commits(thing="Ben's order").headline in headlines
    assert not any("ticket" in headline for headline in headlines)


# --- Servers that are not Raft -------------------------------------------------------------------------


def with_faults(server, seed):
    dice, cluster = random.Random(seed), Cluster(2, seed=seed, server=server)
    for _ in range(60):
        name, customer = dice.choice(cluster.servers), dice.choice(["Ben", "Cleo"])
        order = f"{'buy ' if cluster.world.is_shop else 'set seat'}{dice.randrange(14, 20)} {customer}"
        verb, *arguments = dice.choice(
            [
                *[("propose", order, name), ("run", 60)] * 4,
                *((fault, name) for fault in ("crash", "restart", "wipe", "pause", "wake", "timeout", "read")),
                ("partition", {name}),
                ("heal",),
                ("restart", name),
            ]
        )
        with suppress(RaftLabError):
            getattr(cluster, verb)(*arguments)
    return cluster


@pytest.mark.parametrize("seed", range(RUNS * 3))
def test_a_primary_and_its_backup_are_explained_without_rafts_words(seed):
    cluster = with_faults(PrimaryAndBackup, seed)
    check_steps(moves(cluster), set())
    for step in cluster.history:
        words = " ".join([step.sentence.text, *caption(step)])
        assert not re.search(r"\b(terms?|vot\w+|logs?|leader|follower|majority|elect\w+|entr\w+|append)\b", words), (
            words
        )


def test_a_backup_says_for_how_long_it_has_heard_nothing():
    cluster = Cluster(2, server=PrimaryAndBackup)
    cluster.run(100)
    last_heard = [step for step in cluster.history if step.transition.timer_reset == "S2"][-1]
    cluster.partition({"S1"})
    cluster.run_until(lambda c: c["S2"].is_leader)
    step = cluster.now
    sentence = narrate(step.parent.world, step.action, step.transition, step)
    assert sentence.headline == S2.takes_over_after().headline
    assert sentence.reason == S2.takes_over_after(other="S1", ms=f"{step.time_ms - last_heard.time_ms:.0f}").reason


@pytest.mark.parametrize("seed", range(RUNS))
def test_the_captions_of_copies_do_not_speak_of_terms_or_logs(seed):
    for step in with_faults(Copy, seed).history:
        assert not re.search(r"\b(terms?|vot\w+|logs?)\b", " ".join(caption(step))), caption(step)


@pytest.mark.tools
def test_a_recorded_step_names_its_line_and_claims_no_cause(tmp_path):
    from raft_lab import replay

    lines = [{"role": "candidate", "term": 1}, {"role": "leader", "term": 1}, {"role": "follower", "term": 2}]
    log = tmp_path / "s1.log"
    log.write_text(
        "".join(json.dumps({"time": time, "server": "S1", **line}) + "\n" for time, line in enumerate(lines))
    )
    assert [caption(step) for step in replay(log).cluster.history] == [
        (CLUSTER.opens_recorded().headline, CLUSTER.opens_recorded(servers="one server").reason),
        (S1.recorded_election().headline, S1.recorded_election(term=1, source="s1.log, line 1").reason),
        (S1.recorded_leader().headline, S1.recorded_leader(term=1, source="s1.log, line 2").reason),
        (S1.recorded_step_down().headline, S1.recorded_step_down(term=2, source="s1.log, line 3").reason),
    ]


# --- A state machine's words ---------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("server", "op", "slip"),
    [
        (Server, "set x 1", ("x", "= 1")),
        (Server, "hello", ("hello", "")),
        (Server, "set seat14 Ben", ("Ben", "seat 14")),
        (Server, "buy 14 Ben", ("buy 14 Ben", "")),
        (Shop, "buy any Ben", ("Ben", "any seat")),
        (Shop, "set seat14 Ben", ("set seat14 Ben", "")),
        (KVServer, "put /lock pod-a", ("/lock", "= pod-a")),
        (KVServer, "put 'open", ("put", "'open")),
    ],
)
def test_a_slip_shows_what_a_command_means_to_this_machine(server, op, slip):
    assert words_of(server).slip(op) == slip


def test_etcd_answers_as_etcdctl_does():
    cluster = Cluster(3, server=KVServer)
    KV(cluster).put("/lock", "pod-a")
    [step] = [
        step
        for step in cluster.history
        if step.sentence.headline.endswith(S3.commits(thing="“put /lock pod-a”").headline)
    ]
    assert step.sentence.reason == S3.commits(majority_list="S1 and S3", it="it", answer="OK").reason


def endless(*_):
    while True:
        pass


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize(
    "hook", [lambda *_: 1 / 0, lambda *_: None, lambda *_: 7, lambda *_: "two\nlines", lambda: "", endless]
)
def test_a_vocabulary_that_fails_gives_way_to_the_standard_words(hook):
    broken = type(
        "Broken", (Vocabulary,), dict.fromkeys(("request", "slip", "answer", "name", "asking", "hearing"), hook)
    )

    class Worded(Server):
        vocabulary = broken()

    captions = []
    for server in (Worded, Server):
        cluster = Cluster(3, server=server)
        elect(cluster)
        cluster.propose("set x 1")
        cluster.deliver_all()
        captions.append([(step.sentence.text, *caption(step)) for step in cluster.history])
    assert captions[0] == captions[1]
    assert words_of(Worded).slip("set x 1") == ("x", "= 1")


@pytest.mark.parametrize("nonsense", [None, "words", Vocabulary])
def test_a_vocabulary_that_is_none_is_ignored(nonsense):
    class Worded(Server):
        vocabulary = nonsense

    assert words_of(Worded).slip("set x 1") == ("x", "= 1")


def test_own_words_do_not_modify_raft_but_they_do_not_hide_other_changes():
    class Worded(Shop):
        vocabulary = Vocabulary()

    class Lazy(Server):
        def on_election_timeout(self):
            pass

    class WordedAndLazy(Lazy):
        vocabulary = Vocabulary()

    assert modified(Worded) == ""
    assert modified(WordedAndLazy) == "handlers of WordedAndLazy"


def test_an_opening_does_not_count_the_first_no_op_as_progress():
    opening = scenarios.led(3, Shop).history[0]

    assert caption(opening) == (
        S1.opens_with_leader().headline,
        S1.opens_with_leader(term=1, servers="three servers").reason,
    )


def test_an_entry_of_an_earlier_term_is_not_said_to_be_committed_by_its_own_copies():
    cluster = scenarios.just_elected(Shop)
    cluster.run_until(lambda c: c["S2"].commit_index == 3)
    assert caption(cluster.history[-1])[1].startswith(S2.commits(when="is_committed_by_newer_entry").reason)


def test_a_commit_without_a_majority_names_the_order_that_lacks_it():
    class Hasty(Shop):
        def advance_commit_index(self):
            if self.log.last_index == 3 and self.role.progress["S2"].match_index == 2:
                self.commit_index = 3
                self.apply_committed()

    cluster = scenarios.led(3, Shop)
    cluster.swap(Hasty)
    cluster.order("Ben", seat=14)
    cluster.deliver("S1", "S2")
    cluster.order("Cleo", seat=15)

    assert (
        caption(cluster.deliver("S2", "S1"))[1]
        == S1.client_hears(when="commits_without_majority", last_committed="Cleo's order").reason
    )


@pytest.mark.parametrize(("rules_off", "kind"), [([], "voted_already"), (["one vote per term"], "log_is_newer")])
def test_a_refused_vote_is_explained_by_a_rule_that_is_on(rules_off, kind):
    cluster = scenarios.led(3, Shop)
    cluster.swap(Shop, without=rules_off)
    cluster.order("Ben", seat=14)
    cluster.deliver("S1", "S2")
    cluster.timeout("S2")
    cluster.timeout("S3")

    refusal = cluster.deliver("S3", "S2", "RequestVote")

    assert kind in [fact.kind for fact in refusal.sentence.facts]


def test_a_ticket_for_an_order_from_an_earlier_term_is_not_explained_by_counting_its_copies():
    reasons = dict(caption(step) for step in relatives.figure_8_of_three(Shop).history)
    reason = reasons["Cleo gets her ticket for seat 14."]
    assert reason == S3.client_hears(when="is_committed_by_newer_entry").reason
