"""A difference quotes the rule that it breaks, in the words of the catalogue."""

import pytest

from raft_lab import Server, with_rules
from raft_lab.check.compare import reasons
from raft_lab.check.compare.designs import alike
from raft_lab.check.compare.differences import differences
from raft_lab.sim.switches.names import quote

pytestmark = pytest.mark.slow


def test_a_quotation_has_the_chosen_sentences_and_names_its_rule():
    assert quote("A removed leader", "steps down") == "Then it steps down (“A removed leader”, §6)."
    assert quote("Check-quorum").endswith("election timeout (“Check-quorum”, dissertation 6.2).")
    assert quote("Fencing").endswith("in between (“Fencing”).")


def test_the_catalogue_has_every_sentence_that_is_quoted():
    assert all(map(reasons.reason_in_words, reasons._REASONS))


def test_a_mistake_that_no_rule_describes_gets_none():
    class SkipsATerm(Server):
        def on_heartbeat_timeout(self):
            self.current_term += 1

    assert differences(SkipsATerm, ["HeartbeatTimeout"]).rule == ""


def does_nothing(*_):
    pass


@pytest.mark.sample(4)
@pytest.mark.parametrize(
    ("method", "replacement", "kind", "rules", "words"),
    [
        ("on_quorum_timeout", does_nothing, "QuorumTimeout", ["check-quorum"], "“Check-quorum”"),
        ("tally_pre_votes", does_nothing, "PreVoteReply", ["pre-vote"], "“Pre-vote”"),
        ("ask_for_pre_votes", Server.campaign, "ElectionTimeout", ["pre-vote"], "“Pre-vote”"),
        ("only_asks_ahead", lambda *_: False, "PreVote", [], "“Pre-vote”"),
        ("ignores", lambda *_: False, "RequestVote", ["leader stickiness"], "“Leader stickiness”"),
        ("on_silence", does_nothing, "Silence", ["leader stickiness"], "“Leader stickiness”"),
        ("on_restart", does_nothing, "Restart", ["leader stickiness"], "survive a restart"),
        ("on_timeout_now", does_nothing, "TimeoutNow", [], "hands over"),
        ("hand_over_when_ready", does_nothing, "TransferLeadership", [], "hands over"),
        ("hand_over_and_go", does_nothing, "AppendEntriesReply", [], "“A removed leader”"),
        ("may_campaign", lambda *_: True, "ElectionTimeout", [], "such as a learner"),
        ("refuses_change", lambda *_: "", "ChangeConfiguration", [], "“Single-server changes”"),
        ("may_use_lease", lambda *_: True, "ReadRequest", [], "“Lease reads”"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_the_rule_belongs_to_the_extension(method, replacement, kind, rules, words):
    server = with_rules(type("Mine", (Server,), {method: replacement}), *rules)
    assert words in differences(server, [kind], raft=alike(server)).rule


def test_a_handler_need_not_expect_a_timeout_on_a_learner():
    class TrustsItsTimer(Server):
        def on_election_timeout(self):
            self.campaign()

    assert differences(TrustsItsTimer, ["ElectionTimeout"], raft=Server) is None
