"""A difference in an extension of Raft is explained with that extension's rule, and not with one of Figure 2."""

import pytest

from raft_lab import Server, with_rules
from raft_lab.compare.designs import alike
from raft_lab.compare.differences import differences

pytestmark = pytest.mark.slow


def does_nothing(*_):
    pass


@pytest.mark.sample(4)
@pytest.mark.parametrize(
    ("method", "replacement", "kind", "rules", "words"),
    [
        ("on_quorum_timeout", does_nothing, "QuorumTimeout", ["check-quorum"], "With check-quorum"),
        ("tally_pre_votes", does_nothing, "PreVoteReply", ["pre-vote"], "With pre-vote"),
        ("ask_for_pre_votes", Server.campaign, "ElectionTimeout", ["pre-vote"], "With pre-vote"),
        ("only_asks_ahead", lambda *_: False, "PreVote", [], "grants a pre-vote"),
        ("ignores", lambda *_: False, "RequestVote", ["leader stickiness"], "turn candidates away"),
        ("on_silence", does_nothing, "Silence", ["leader stickiness"], "turn candidates away"),
        ("on_restart", does_nothing, "Restart", ["leader stickiness"], "after a restart"),
        ("on_timeout_now", does_nothing, "TimeoutNow", [], "hands over"),
        ("hand_over_when_ready", does_nothing, "TransferLeadership", [], "hands over"),
        ("hand_over_and_go", does_nothing, "AppendEntriesReply", [], "that a change removes"),
        ("may_campaign", lambda *_: True, "ElectionTimeout", [], "such as a learner"),
        ("refuses_change", lambda *_: "", "ChangeConfiguration", [], "only after the last one is committed"),
        ("may_use_lease", lambda *_: True, "ReadRequest", [], "by lease"),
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
