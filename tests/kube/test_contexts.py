"""Contexts end like Go's: at their deadline, when they are canceled, or with their parent."""

from kube.scripted import FakeClock
from raft_lab.kube.election.context import Context


def test_a_context_ends_exactly_at_its_deadline():
    clock = FakeClock(100)
    context = Context(clock).with_timeout(10)
    clock.step(9)
    assert (context.done, context.error) == (False, None)
    for _ in range(2):
        clock.step(1)
        assert (context.done, context.canceled, str(context.error)) == (True, False, "context deadline exceeded")


def test_a_child_never_outlives_its_parent():
    clock = FakeClock(100)
    parent = Context(clock).with_timeout(10)
    children = parent.with_timeout(5), parent.with_timeout(50), Context(clock, parent)
    assert [child.deadline_us for child in children] == [105, 110, 110]


def test_canceling_a_context_ends_its_children_but_not_its_parent():
    parent = Context(FakeClock())
    context = parent.with_timeout(10)
    grandchild = context.with_timeout(10).with_timeout(5)
    context.cancel()
    assert (parent.done, context.canceled, str(grandchild.error)) == (False, True, "context canceled")
