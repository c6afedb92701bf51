"""The rules that a program must keep itself are reported with what is needed to find the mistake."""

from raft_lab import Server
from raft_lab.sim import scenarios
from raft_lab.tools.programs.checks.duties import neglected_duties


class HasOldMembers(Server):
    supports = frozenset({"members"})

    def on_heartbeat_timeout(self):
        self.send_append_entries("S2")


def test_a_missing_heartbeat_names_the_members_in_the_leaders_own_log():
    step = scenarios.led(3, HasOldMembers).heartbeat("S1")
    [violation] = neglected_duties(step.parent.world, step.action, step.transition)
    assert violation.reason.endswith("sent nothing to S3. According to its own log, the members are S1, S2 and S3.")
