"""What works for the first time after each task of lesson 07."""

from raft_lab.course.lessons.kubernetes.challenge.elector_chart import chart_of
from raft_lab.course.lessons.kubernetes.pictures.own_shop import OwnShop, our_elector
from raft_lab.course.lessons.kubernetes.pictures.turns import Turns
from raft_lab.course.own_raft.stack import Stack, StackMilestone
from raft_lab.course.pictures.programs.widget import workbench_of
from raft_lab.view.plain_charts import PlainChart


def _with_our_elector(stack: Stack, seed: int) -> tuple[PlainChart, bool]:
    shop = OwnShop(stack._replace(own={**stack.own, "elector": our_elector}), stack.etcd(), seed)
    story, is_reached = _replace_a_crashed_leader(shop, Turns())
    return _chart(shop, story), is_reached


def _with_their_elector(stack: Stack, seed: int) -> tuple[object, bool]:
    turns = Turns()
    followed = {"elector": turns.following(stack.own["elector"])} if "elector" in stack.own else {}
    shop = OwnShop(stack._replace(own=stack.own | followed), stack.etcd(), seed)
    turns.time_s, turns.holder = shop.time_s, shop.holder
    story, is_reached = _replace_a_crashed_leader(shop, turns)
    return workbench_of(turns.run(shop.work)) if followed else _chart(shop, story), is_reached


def _replace_a_crashed_leader(shop: OwnShop, turns: Turns) -> tuple[str, bool]:
    """Return what has happened, and whether one pod has worked before the crash, and one after it."""
    shop.wait()
    if shop.workers():
        shop.wait()
    if len(shop.workers()) != 1:
        return "Three pods run, and exactly one of them should work.", False
    leader, crashed_at_s = shop.workers()[0].name, shop.time_s()
    shop.disturb("crash", leader)
    turns.disturb(leader, f"{leader} crashes.")
    shop.wait()
    shop.wait()
    return f"{leader} crashes after {crashed_at_s:.0f} s.", len(shop.workers()) == 1


def _wake_a_former_leader(stack: Stack, seed: int) -> tuple[PlainChart, bool]:
    shop = OwnShop(stack, stack.etcd(), seed)
    shop.wait()
    shop.wait()
    leader = shop.workers()[0].name
    shop.disturb("pause", leader)
    shop.work[leader][-1].end_s = shop.time_s()  # the chart would show it working until its deadline
    shop.wait()
    shop.sell()
    shop.wait()
    shop.disturb("resume", leader)
    new, old = shop.tickets
    story = (
        f"{leader} is paused just before it sends {old.customer}’s ticket, with the token {old.token}. {new.pod} takes "
        f"over, and sells seat {new.seat} to {new.customer}, with the token {new.token}. Then {leader} wakes up."
    )
    shop.wait()
    return _chart(shop, story), old.is_refused and not new.is_refused


def _chart(shop: OwnShop, story: str) -> PlainChart:
    return chart_of(shop.work, shop.holders, shop.time_s(), story, shop.tickets)


MILESTONES = {
    "may-take-over": StackMilestone(
        "no pod takes the Lease, so no pod works.",
        "By your rule, one pod takes the free Lease, and another takes over after a crash. The loop is still ours.",
        _with_our_elector,
    ),
    "elector": StackMilestone(
        "no pod works.",
        "Three pods run your elector. One leads, and another takes over when it crashes.",
        _with_their_elector,
    ),
    "may-write": StackMilestone(
        "a paused leader wakes up, and sells seat 14 a second time.",
        "Your fence stops the paused leader, so seat 14 is sold only once.",
        _wake_a_former_leader,
    ),
}
