"""Sentences about a program say only what it did."""

import re

import pytest

from programs.designs import COMBINATIONS
from raft_lab import Cluster, program
from raft_lab.check.fuzz.generation.random_run import RandomRun
from raft_lab.sim.narration.captions.choice import MAX_HEADLINE_CHARS, MAX_REASON_CHARS
from raft_lab.sim.narration.narrator import narrate
from raft_lab.tools.programs.levels import LEVELS
from sim.told import S2

pytestmark = pytest.mark.slow

VOTES = 'self.send(src, type="request_vote_res", term=self.term, vote_granted=granted)'


def said(cluster):
    return str(cluster.now.sentence)


def led_by_s1(server):
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    return cluster


def split_vote(server):
    """S3 is a candidate itself when S2's request arrives."""
    cluster = Cluster(3, server=server)
    cluster.timeout("S2"), cluster.timeout("S3"), cluster.deliver("S2", "S3")
    return cluster


def test_a_program_that_sends_no_answer_gets_no_reason(changed):
    sentence = split_vote(changed(VOTES, "pass")).now.sentence
    receives = f"S3 receives {S2.message('RequestVoteOfEmptyLog')} for term 1."
    assert sentence.text == f"{receives} S3 sends no answer."
    assert (sentence.headline, sentence.reason) == ("S3 sends no answer.", receives.replace("'", "’"))


def test_a_refusal_stands_beside_the_vote_that_was_given(python):
    assert said(split_vote(program(*python))).endswith("S3 answers no. Its vote in term 1 is for itself.")


@pytest.mark.parametrize(
    ("field", "words"),
    [
        ("vote_granted=int(granted)", "answers yes"),
        ('vote_granted="yes"', "votes for S1 and answers."),
        ('verdict="yes"', 'answers without "vote_granted"'),
    ],
)
def test_a_reply_is_called_yes_or_no_only_if_it_says_so(changed, field, words):
    cluster = Cluster(3, server=changed("vote_granted=granted", field))
    cluster.timeout("S1"), cluster.deliver("S1", "S2")
    assert words in said(cluster)


def test_a_missing_field_is_named_only_where_it_matters(go):
    cluster = led_by_s1(program(*go))  # it leaves out zeros
    assert not any("lacks" in str(step) for step in cluster.history)


def test_a_missing_field_is_named_if_the_request_gets_no_answer(script):
    asks = 'json.dumps({"dest": "S2", "body": {"type": "request_vote", "term": 1, "last_log_index": 0}})'
    cluster = Cluster(3, server=program(script(f'print(*[{asks}] * ("timeout" in line), done, sep="\\n", flush=True)')))
    cluster.timeout("S1"), cluster.deliver("S1", "S2")
    assert said(cluster).endswith('S2 sends no answer. It stays in term 0. The message lacks "last_log_term".')


def test_a_field_that_is_left_out_although_it_is_not_0_is_named(changed):
    cluster = led_by_s1(
        changed(', "last_log_term": self.term_at(self.last)}', ', "last_log_term": 0} if not self.last else {}')
    )
    cluster.timeout("S2")
    assert said(cluster).endswith('Its message to S1 lacks "last_log_index" and "last_log_term".')


def test_votes_in_unknown_messages_are_taken_from_the_servers(go):
    cluster = Cluster(3, server=program(*go, "own-names"))
    cluster.timeout("S1"), cluster.deliver("S1", "S2"), cluster.deliver("S2", "S1")
    assert "S1 becomes leader of term 1 (votes given to it: S1 and S2)" in said(cluster)


def test_a_leader_without_a_majority_is_still_called_so(go):
    cluster = Cluster(4, server=program(*go, "half-is-enough"))
    cluster.timeout("S1"), cluster.deliver("S1", "S2"), cluster.deliver("S2", "S1")
    assert "S1 becomes leader of term 1 without a majority (votes: S1 and S2)" in said(cluster)


def test_a_pre_vote_is_told(go):
    cluster = Cluster(3, server=program(*go, "pre-vote"))
    cluster.timeout("S1")
    assert said(cluster).endswith("S1 becomes a pre-candidate and sends a pre-vote request for term 1 to S2 and S3.")


def test_a_reply_that_confirms_too_much_is_quoted(go):
    cluster = led_by_s1(program(*go, "confirms-own-tail"))
    cluster.heartbeat("S1")
    late = next(message for message in cluster.world.network if message.dst == "S2")
    cluster.propose("set x 1", "S1")
    cluster.deliver(next(message for message in cluster.world.network if message.dst == "S2" and message.entries))
    cluster.deliver(late)
    assert said(cluster).endswith('S2 answers yes ("matchIndex": 1). The request reached only up to index 0.')


def test_a_request_that_the_program_never_reads_is_refused_by_the_lab(go):
    cluster = Cluster(3, server=program(*go))
    cluster.propose("add x 1", "S1")
    assert "The lab refuses this: a program's clients can ask for" in said(cluster)


ACCUSATIONS = ("without a majority", "although", "But ", "still", "Before its crash", "does not", "has not", "only")


@pytest.mark.parametrize("runs", [1, pytest.param(12, marks=pytest.mark.nightly)])
@pytest.mark.parametrize("designs", [(), *COMBINATIONS], ids=" ".join)
def test_no_sentence_accuses_a_correct_program(go, designs, runs):
    server = program(*go, *designs)
    for seed in range(runs):
        run = RandomRun(seed, server, LEVELS[4 + seed % 3].mix)
        for _ in range(150):
            before, action = run.world, run.next_action()
            done = run.stepper.perform(action)
            run.note_answers(done)
            sentence = narrate(before, action, done)
            text = re.sub("Only its|still on (its|their) way", "", sentence.text)  # what a crash leaves is no fault
            assert not action.actor or not any(words in text for words in ACCUSATIONS)
            assert 0 < len(sentence.headline) <= MAX_HEADLINE_CHARS
            assert 0 < len(sentence.reason) <= MAX_REASON_CHARS
