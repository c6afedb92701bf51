"""To compare a role with its name or its class would be false even for that role, so it is an error."""

import itertools
import linecache
import textwrap

import pytest

from raft_lab import Cluster, Follower, HandlerError, Leader, Server

CELL = """
import enum
import raft_lab
from raft_lab import Candidate, Follower, Leader, Server
from raft_lab.raft import Value

ACTIVE = frozenset(["candidate", "leader"])

class Badge(Value):
    role: str

def leads(server):
    return server.role is Leader

def is_boss(role):
    return role in {{"leader"}}

def is_blank(value):
    return value in {{None, "nobody"}}

def is_named(role, name):
    return role == "leader" if isinstance(role, str) else type(role).__name__ == name

class Kind(enum.Enum):
    LEADER = 1

class Mine(Server):
    BUSY = {{Candidate, Leader}}

    def is_idle(self, role):
        return role is Follower

    def is_a(self, kind):
        return self.role is kind

    def is_among(self, *kinds):
        return self.role in set(kinds)

    @staticmethod
    def runs(role):
        return role is Candidate

    @classmethod
    def has_won(cls, role):
        return role is Leader

    def on_election_timeout(self):
{body}
        super().on_election_timeout()
"""
_numbers = itertools.count()


def time_out(body):
    """Define a class as a notebook does, and let its handler run."""
    source, file = CELL.format(body=textwrap.indent(body, " " * 8)), f"<roles {next(_numbers)}>"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    names = {"__name__": "__main__"}
    exec(compile(source, file, "exec"), names)
    cluster = Cluster(3, server=names["Mine"])
    cluster.timeout("S1")
    return cluster["S1"]


@pytest.mark.parametrize(
    "test",
    [
        lambda role: role == "leader",
        lambda role: "Leader" != role,  # noqa: SIM300
        lambda role: role == Leader,
        lambda role: role in ["follower", "candidate"],
        lambda role: role == "pre-candidate",
    ],
)
def test_a_comparison_with_a_name_or_a_class_is_an_error_anywhere(test):
    with pytest.raises(TypeError, match=r"isinstance\(….role, \w+\)"):
        test(Leader())


def test_other_comparisons_keep_their_meaning():
    assert Follower("S1") == Follower("S1") != Follower("S2")
    assert Leader() not in (None, "", Follower(), Server)


@pytest.mark.parametrize(
    ("body", "meant"),
    [
        ("self.role is Leader", "Leader"),
        ("Leader is not self.role", "Leader"),
        ("self.role is raft_lab.Candidate", "Candidate"),
        ('self.role == "leader"', "Leader"),
        ('self.role in {"leader"}', "Leader"),
        ('self.role not in {"leader", "Follower"}', "Follower | Leader"),
        ("self.role in {Leader}", "Leader"),
        ('self.role in {"leader": 1}', "Leader"),
        ('self.role in set(["leader"])', "Leader"),
        ("self.role in ACTIVE", "Candidate | Leader"),
        ("self.role in self.BUSY", "Candidate | Leader"),
        ('wanted = {"leader"}\nself.role in wanted', "Leader"),
        ("role = self.role\nrole is Leader", "Leader"),
        ("term, role = self.current_term, self.role\nrole is Leader", "Leader"),
        ("(role := self.role) is Leader", "Leader"),
        ("[peer for peer in self.peers if self.role is Leader]", "Leader"),
        ("leads(self)", "Leader"),
        ("self.is_a(Leader)", "Leader"),
        ('self.is_among("candidate", "leader")', "Candidate | Leader"),
        ("self.runs(self.role)", "Candidate"),
        ("self.has_won(self.role)", "Leader"),
        ("me = self\nold = me.role\nrole = old\nrole is Leader", "Leader"),
        ("role = self.role\nrole is Leader\nrole = self.role", "Leader"),
        ("any(self.role is kind for kind in (Candidate, Leader))", "Candidate | Leader"),
        ("self.role is (Candidate or Leader)", "Candidate | Leader"),
        ("self.role == Candidate | Leader", "Candidate | Leader"),
        ('self.role == ("candidate", "leader")', "Candidate | Leader"),
        ('self.role in {*ACTIVE} | {"follower"}', "Candidate | Follower | Leader"),
        ('{"leader": 1}.get(self.role)', "Leader"),
        ("self.role == Kind.LEADER", "Leader"),
        ('str(self.role) == "leader"', "Leader"),
        ('type(self.role) == "Leader"', "Leader"),
        ('self.role == "boss"', "Leader"),
        ("from raft_lab import Leader\nself.role is Leader", "Leader"),
        ("getattr(self, 'role') is Leader", "Leader"),
        ("is_boss(role=self.role)", "Leader"),
        ("self.is_idle(self.role)", "Follower"),
        ("match self.role:\n    case Candidate:\n        pass", "Candidate"),
    ],
)
def test_a_handler_is_refused_with_its_line_and_the_test_that_was_meant(body, meant):
    with pytest.raises(HandlerError, match=r"\(line \d+ of \w+: .*role") as refusal:
        time_out(body)
    assert f"isinstance(self.role, {meant})" in str(refusal.value)


@pytest.mark.parametrize(
    "body",
    [
        "isinstance(self.role, Leader)",
        "type(self.role) is Leader",
        "type(self.role) in self.BUSY",
        "self.is_idle(type(self.role))",
        "type(self.role).__name__.lower() in ACTIVE",
        "self.role in {Follower(), None}",
        'Badge("leader").role in {"leader"}',
        'is_boss("leader")',
        "is_blank(self.role)",
        'is_named(self.role, "Leader")',
        'self.role in (None, "")',
        '"Leader" in str(self.role)',
        "self.is_a(self.role)",
        "{Leader: 1}.get(type(self.role))",
        'role = self.role\nmatch "leader":\n    case role:\n        role == "leader"',
        "role = self.role\nrole = type(role)\nrole is Leader",
        "Leader = self.role\nself.role is Leader",
        "match self.role:\n    case Leader():\n        pass\n    case other:\n        pass",
    ],
)
def test_a_right_test_runs(body):
    assert time_out(body).current_term == 1


def test_a_method_behind_a_decorator_is_read_too():
    def logged(method):
        return lambda *arguments: method(*arguments)

    class Decorated(Server):
        @logged
        def on_election_timeout(self):
            if self.role is Follower:
                super().on_election_timeout()

    with pytest.raises(HandlerError, match=r"isinstance\(self.role, Follower\)"):
        Cluster(3, server=Decorated).timeout("S1")


def test_another_class_of_the_same_name_may_have_text_as_its_role():
    class Mine:
        role = "leader"

        def leads(self):
            return self.role == "leader"

    badge = Mine()

    class Mine(Server):
        def on_election_timeout(self):
            if badge.leads():
                super().on_election_timeout()

    cluster = Cluster(3, server=Mine)
    cluster.timeout("S1")
    assert cluster["S1"].current_term == 1
