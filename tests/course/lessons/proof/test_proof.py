"""The tricks of lesson 13 do what their captions say."""

import functools
from collections.abc import Sequence
from typing import NamedTuple

import pytest

from raft_lab.course.card.contents import contents as card_contents
from raft_lab.course.lessons.proof.pictures.contents import contents
from raft_lab.course.lessons.proof.pictures.moments import held_message, moment_at
from raft_lab.course.lessons.proof.pictures.scripts import play
from sim.told import S1, S2, S3, S4, S5, Told

TRICKS = {trick.name: trick for trick in contents().tricks}
each_trick = pytest.mark.parametrize("name", TRICKS)


class Claim(NamedTuple):
    """A caption, with the servers as `spelled` writes them, and the steps on which it relies, in their order."""

    caption: str
    servers: str
    steps: Sequence[Told] = ()


TICKET, COPY = S1.client_hears(words="Ben gets his ticket for seat 14"), S3.stores_from(stored="Ben's order")
VOTE, REFUSAL = S3.votes(candidate="S5"), S3.log_is_newer(candidate="S5")
CLAIMS = {
    "avoid": (
        Claim(
            "Ben has his ticket. S1, S2 and S3 have his order. S4 and S5 never received it.",
            "l1: n1 B1 | f1: n1 B1 | f1: n1 B1 | f1: n1 | f1: n1",
            [TICKET],
        ),
        Claim(
            "S5 gets only 2 of 5 votes. "
            "A third vote would have to come from S1, S2 or S3, which all confirmed Ben’s order.",
            "l1: n1 B1 | f1: n1 B1 | f1: n1 B1 | f2: n1 yes | c2: n1 yes",
            [S4.votes(candidate="S5")],
        ),
        Claim(
            "Two votes are now enough, so S5 wins without a witness.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [S4.votes(candidate="S5"), S5.leads_by_quorum()],
        ),
    ),
    "vote-first": (
        Claim(
            "Ben’s order needs one more copy. S1 leads term 1. Its message with the order is on its way to S3.",
            "l1: n1 B1 | f1: n1 B1 | f1: n1 | f1: n1 | f1: n1",
        ),
        Claim(
            "S5 wins, but Ben gets no ticket. S3 voted in term 2, so it refused the order from term 1. "
            "Only Cleo gets seat 14.",
            "f2: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 yes | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [VOTE, S3.refuses_old_term(message="S1's message")],
        ),
        Claim(
            "S3 votes for S5 in term 2, and then still confirms Ben’s order from term 1.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 yes | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [VOTE, TICKET],
        ),
    ),
    "crash": (
        Claim(
            "Ben’s order is about to reach S3. S1 needs one more confirmation. S3 has a slow disk.",
            "l1: n1 B1 | f1: n1 B1 | f1: n1 | f1: n1 | f1: n1",
        ),
        Claim(
            "S5 wins, but Ben gets no ticket. "
            "S3 crashed before it had saved the order, so it never confirmed it. Only Cleo gets seat 14.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 yes | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [COPY, S3.crashes_and_loses(), VOTE],
        ),
        Claim(
            "S3 confirms Ben’s order, forgets it in the crash, and votes for S5.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 yes | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [S3.crashes_and_loses(), TICKET, VOTE],
        ),
    ),
    "old-message": (
        Claim(
            "Ben has his ticket, and one message is late. S1 sent it to S3 earlier in term 1. "
            "It carries only the no-op.",
            "l1: n1 B1 | f1: n1 B1 | f1: n1 B1 | f1: n1 | f1: n1",
            [TICKET],
        ),
        Claim(
            "The witness keeps the order, and refuses S5. S3 already has that no-op. "
            "Nothing conflicts, so it deletes nothing.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 B1 no | f2: n1 yes | c2: n1 yes",
            [S3.has_already(src="S1"), REFUSAL],
        ),
        Claim(
            "S3 deletes everything after the no-op, and then votes for S5.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 yes | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [S3.deletes_needlessly(erased="Ben's order"), VOTE],
        ),
    ),
    "just-ask": (
        Claim(
            "Ben has his ticket, and S3 has his order. S5 is about to start an election for term 2.",
            "l1: n1 B1 | f1: n1 B1 | f1: n1 B1 | f1: n1 | f1: n1",
            [TICKET],
        ),
        Claim(
            "S5 gets only 2 of 5 votes. The witness refuses. Both logs end in term 1, and S5’s is shorter.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 B1 no | f2: n1 yes | c2: n1 yes",
            [REFUSAL],
        ),
        Claim(
            "S3 votes for a shorter log, and S5 then overwrites Ben’s order there.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 n2 C2 yes | f2: n1 n2 C2 yes | l2: n1 n2 C2 yes",
            [VOTE, S3.deletes(erased="Ben's order")],
        ),
    ),
    "longer-log": (
        Claim(
            "Ben has his ticket, but S5 has the longest log. S5 took three orders when it led term 1. "
            "It is about to start an election for term 3.",
            "l2: n1 n2 B2 | f2: n1 n2 B2 | f2: n1 n2 B2 | f1: n1 | f2: n1 N1 N1 N1",
            [S5.leads(), TICKET],
        ),
        Claim(
            "S5 gets only 2 of 5 votes. The witness refuses. S3’s log ends in term 2, and S5’s in term 1. "
            "The last term counts first.",
            "l2: n1 n2 B2 | f2: n1 n2 B2 | f3: n1 n2 B2 no | f3: n1 yes | c3: n1 N1 N1 N1 yes",
            [REFUSAL],
        ),
        Claim(
            "S3 compares only the lengths, and votes for S5.",
            "l2: n1 n2 B2 | f2: n1 n2 B2 | f3: n1 N1 N1 N1 n3 C3 yes | f3: n1 N1 N1 N1 n3 C3 yes | "
            "l3: n1 N1 N1 N1 n3 C3 yes",
            [VOTE],
        ),
    ),
    "same-term": (
        Claim(
            "S1 has won term 1 with the votes of S2 and S3. S5 is a candidate in term 1, too. "
            "Its request will reach S3 before any entry does.",
            "l1: n1 B1 | f1: n1 B1 | f1: | f1: yes | c1: yes",
            [S2.votes(candidate="S1"), S3.votes(candidate="S1")],
        ),
        Claim(
            "S5 cannot write entries of term 1. S3 had already voted for S1. "
            "S5 tries again in term 2 with an empty log, and loses.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 B1 no | f2: yes | c2: yes",
            [S3.voted_already(candidate="S5"), TICKET, REFUSAL],
        ),
        Claim(
            "S3 votes twice, so S5 also writes two entries in term 1. With those, it wins term 2.",
            "l1: n1 B1 | f1: n1 B1 | f2: n1 B1 n2 C2 yes | f2: n1 N1 n2 C2 yes | l2: n1 N1 n2 C2 yes",
            [S3.votes_twice(term=1), S5.leads_by_second_votes(), TICKET, S5.leads()],
        ),
    ),
    "later-term": (
        Claim(
            "Ben has his ticket, and S1 now leads term 3. "
            "A message with only its new no-op, entry 4, is on its way to S5.",
            "l3: n1 n2 B2 n3 | f3: n1 n2 B2 | f2: n1 n2 B2 | f3: n1 | f3: n1 N1 N1",
            [TICKET],
        ),
        Claim(
            "S5 refuses the no-op, and then loses the election. "
            "Its entry 3 is from term 1, but the leader’s is from term 2: Ben’s order.",
            "l3: n1 n2 B2 n3 | f3: n1 n2 B2 | f4: n1 n2 B2 no | f4: n1 yes | c4: n1 N1 N1 yes",
            [S5.other_term(message="S1's message"), REFUSAL],
        ),
        Claim(
            "S5 takes the no-op of term 3 without Ben’s order, and S3 votes for that log.",
            "l3: n1 n2 B2 n3 | f3: n1 n2 B2 | f4: n1 n2 B2 n3 n4 C4 yes | f4: n1 N1 N1 n3 n4 C4 yes | "
            "l4: n1 N1 N1 n3 n4 C4 yes",
            [S5.stores_from(stored="a no-op"), VOTE],
        ),
    ),
    "old-order": (
        Claim(
            "Ben has been waiting since term 1. S5 led term 2 without his order. "
            "Now S1 leads term 3, and is sending the order to S3.",
            "l3: n1 B1 n3 | f3: n1 B1 | f3: n1 | f2: n1 | f3: n1 n2 C2",
            [S1.client_asks(words="Ben orders seat 14"), S5.leads(), S1.leads()],
        ),
        Claim(
            "S5 wins, but Ben gets no ticket. Three copies from term 1 did not commit the order. "
            "S1 needed a majority for its no-op of term 3.",
            "l3: n1 B1 n3 | f3: n1 B1 | f4: n1 n2 C2 n4 yes | f4: n1 n2 C2 n4 yes | l4: n1 n2 C2 n4 yes",
            [COPY, VOTE],
        ),
        Claim(
            "S1 commits the order from term 1 by counting its copies. S5 still wins with its log from term 2.",
            "l3: n1 B1 n3 | f3: n1 B1 | f4: n1 n2 C2 n4 yes | f4: n1 n2 C2 n4 yes | l4: n1 n2 C2 n4 yes",
            [COPY, TICKET, VOTE],
        ),
    ),
}
"""For each trick: before it, with all rules, and without its rule."""


@functools.cache
def runs_of(name):
    return play(TRICKS[name]), play(TRICKS[name], switched_off=TRICKS[name].switch)


def spelled(step):
    """Spell the servers. "f2: n1 B1 no" is a follower in term 2 with a no-op and Ben's order, which refuses S5."""
    servers = []
    for server in moment_at(step)["servers"]:
        log = [f"{(entry['customer'] or 'no-op')[0]}{entry['term']}" for entry in server["log"]]
        vote = {None: [], True: ["yes"], False: ["no"]}[server["vote"]]
        servers.append(" ".join([f"{server['role'][0]}{server['term']}:", *log, *vote]))
    return " | ".join(servers)


@each_trick
def test_each_caption_describes_its_run(name):
    trick = TRICKS[name]
    on, off = runs_of(name)
    captions = [f"{words['headline']} {words['reason']}" for words in (trick.before, trick.stopped)]
    parts = on.start.path(), on.cluster.now.path()[on.start.id + 1 :], off.cluster.now.path()[off.start.id + 1 :]

    for claim, caption, steps in zip(CLAIMS[name], [*captions, trick.harm], parts, strict=True):
        assert (caption, spelled(steps[-1])) == (claim.caption, claim.servers)
        remaining = (step.sentence.headline for step in steps)
        assert [told for told in claim.steps if told.headline not in remaining] == []


@each_trick
def test_with_all_rules_either_s5_loses_or_ben_gets_no_ticket(name):
    on, _ = runs_of(name)

    assert not on.cluster.violations
    assert moment_at(on.cluster.now)["tickets"] == (["Cleo"] if on.cluster["S5"].is_leader else ["Ben"])


@each_trick
def test_without_its_rule_the_same_situation_ends_with_two_tickets(name):
    on, off = runs_of(name)

    assert moment_at(off.start) == moment_at(on.start)
    assert moment_at(off.cluster.now)["tickets"] == ["Ben", "Cleo"]
    assert "Leader Completeness" in {violation.invariant for _, violation in off.cluster.violations}


@pytest.mark.slow
@each_trick
def test_a_rule_that_is_called_wrong_changes_nothing(name):
    on, _ = runs_of(name)
    switches = {trick.switch for trick in TRICKS.values() if str(trick.rule) in TRICKS[name].others}

    for switch in switches:
        assert spelled(play(TRICKS[name], switched_off=switch).cluster.now) == spelled(on.cluster.now), switch


def test_the_messages_that_the_captions_announce_are_on_their_way():
    bens_order = {"src": "S1", "dst": "S3", "entries": [{"term": 1, "customer": "Ben"}]}

    assert {name: message for name in TRICKS if (message := held_message(runs_of(name)[0]))} == {
        "vote-first": bens_order,
        "crash": bens_order,
        "old-message": {"src": "S1", "dst": "S3", "entries": [{"term": 1, "customer": ""}]},
        "same-term": {"src": "S5", "dst": "S3", "entries": []},
        "later-term": {"src": "S1", "dst": "S5", "entries": [{"term": 3, "customer": ""}]},
        "old-order": bens_order,
    }


@each_trick
def test_the_frame_of_the_first_majority_is_around_those_who_confirmed(name):
    on, off = runs_of(name)
    has_refused_or_crashed = name in ("vote-first", "crash")

    assert moment_at(off.cluster.now)["confirmed"] == ["S1", "S2", "S3"]
    assert moment_at(on.cluster.now)["confirmed"] == (["S1", "S2"] if has_refused_or_crashed else ["S1", "S2", "S3"])


def test_the_proof_needs_the_rules_of_all_tricks_and_those_that_the_card_names():
    needed = {int(rule) for line in contents().lines for rule in line.needs}
    [promise] = [promise for promise in card_contents().promises if promise.name == "Leader Completeness"]

    assert needed >= {*promise.rules, *(trick.rule for trick in TRICKS.values())}
