"""A look at a cluster reads only the new steps, and still gives what a first look would give."""

import contextlib
import copy
import cProfile
import dataclasses
import gc
import itertools
import pickle
import random
import sys
import weakref

import pytest

from raft_lab import ActionRefused, Cluster
from raft_lab.base.values import MAX_COPIED_ITEMS, FrozenMap
from raft_lab.view.leaders import periods_of


def led(servers: int = 3, **options) -> Cluster:
    cluster = Cluster(servers, **options)
    cluster.elect("S1")
    cluster.deliver_all()
    return cluster


def known(handles) -> list:
    return [(repr(one), getattr(one, "result", None), getattr(one, "is_answered", None)) for one in handles]


def assert_looks_are_right(cluster: Cluster, handles) -> None:
    path = cluster.now.path()
    assert cluster.history == path
    assert cluster.violations == [(step, violation) for step in path for violation in step.violations]
    assert cluster.modified == cluster.now.modified
    assert periods_of(cluster) == periods_of(copy.copy(cluster))
    assert known(handles) == known(map(dataclasses.replace, handles))  # new handles remember nothing


@pytest.mark.slow
def test_a_late_look_takes_no_more_calls_than_an_early_one():
    cluster = led(1)
    first = cluster.propose("first")

    def write_and_look():
        write, read = cluster.propose("set x 1"), cluster.read(how="local")
        cluster.run_until(write)
        cluster.run_until(committed="set x 1")
        return known([first, write, read]), cluster.history, cluster.violations, periods_of(cluster), repr(cluster)

    def calls_after(rounds):
        for _ in range(rounds):
            write_and_look()
        profile = cProfile.Profile()
        profile.runcall(write_and_look)
        return sum(function.callcount for function in profile.getstats())

    early = calls_after(5)
    assert calls_after(200) < 1.1 * early


@pytest.mark.slow
def test_the_messages_for_a_paused_server_are_seldom_copied(monkeypatch):
    cluster, sizes = led(), []
    cluster.pause("S2")
    with_item = FrozenMap.with_item

    def counted(items, key, value):
        sizes.append(len(items))
        return with_item(items, key, value)

    monkeypatch.setattr(FrozenMap, "with_item", counted)
    cluster.run(seconds=20)
    assert sum(cluster.world.network.values()) == len(cluster.messages) >= 400
    assert sum(size > 2 * MAX_COPIED_ITEMS for size in sizes) < 20


def test_the_history_is_a_list_of_your_own():
    cluster = Cluster(3)
    cluster.step(2)
    snapshot = cluster.history
    cluster.history.clear()
    cluster.back()
    cluster.crash("S1")
    assert [step.id for step in snapshot + cluster.history[1:]] == [0, 1, 2, 1, 3]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_looks_stay_right_while_the_cluster_jumps_between_branches(seed):
    choose = random.Random(seed)
    cluster, handles = led(without=["election restriction"]), []
    moves = [
        lambda name: handles.append(cluster.propose(f"add x {name}")),
        lambda _: handles.append(cluster.read()),
        lambda name: handles.append(cluster.transfer_leadership(name)),
        lambda name: handles.append(cluster.reconfigure(remove={name})),
        lambda _: cluster.step(15),
        lambda _: cluster.back(3),
        lambda _: cluster.goto(choose.randrange(len(cluster.tape))),
        lambda _: cluster.swap(),
        cluster.elect,
        cluster.partition,
    ]
    for _ in range(60):
        with contextlib.suppress(ActionRefused):
            choose.choice(moves)(choose.choice(cluster.servers))
        assert_looks_are_right(cluster, handles)


# --- Deleted steps --------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("copied", [tuple, copy.deepcopy, lambda both: pickle.loads(pickle.dumps(both))])
def test_handles_keep_what_they_would_have_said_before_their_steps_were_deleted(copied):
    cluster = led()
    handles = [cluster.propose("undone")]
    cluster.back()
    handles += [cluster.propose("set x 1"), cluster.read(), cluster.transfer_leadership("S2")]
    cluster.deliver_all()
    cluster.partition({"S2"})
    handles.append(cluster.propose("lost"))
    cluster.run(1000)
    cluster.heal()
    cluster.run(500)
    expected = known(map(dataclasses.replace, handles))

    cluster, handles = copied((cluster, handles))
    for name in cluster:
        cluster.compact(name)
    for _ in range(2):
        cluster.step(260)
        assert cluster.let_go(keep=1)
    assert known(handles) == expected
    cluster.goto(cluster.tape.start)
    assert known(handles) == expected
    assert_looks_are_right(cluster, [])


def test_a_write_that_is_pending_when_its_step_is_deleted_can_still_be_waited_for():
    cluster = led(2)
    cluster.crash("S2")
    write = cluster.propose("set x 1")
    deleted = weakref.ref(cluster.step())
    cluster.step(260)
    assert (write.status, cluster.violations) == ("pending", [])
    assert cluster.let_go(keep=1)
    gc.collect()
    assert deleted() is None
    cluster.restart("S2")
    cluster.run_until(write)
    assert write.result == "1"


def test_the_present_step_is_never_deleted():
    cluster = Cluster(1)
    cluster.step(300)
    cluster.goto(10)
    assert not cluster.let_go(keep=1)


# --- Interrupts -----------------------------------------------------------------------------------------

WITH_STATE = ("blocks.py", "handles.py", "paths.py", "simulation.py", "tape.py")


def interrupted(line: int, work, *arguments) -> KeyboardInterrupt | None:
    """Press Ctrl-C at the n-th line that runs in the modules `WITH_STATE`. Return None if the work ends before."""
    lines = itertools.count()

    def trace(frame, event, _):
        if not frame.f_code.co_filename.endswith(WITH_STATE):
            return None
        if event == "line" and next(lines) == line:
            raise KeyboardInterrupt
        return trace

    earlier = sys.gettrace()
    sys.settrace(trace)
    try:
        work(*arguments)
    except KeyboardInterrupt as interrupt:
        return interrupt
    finally:
        sys.settrace(earlier)
    return None


@pytest.mark.slow
def test_an_interrupt_at_any_line_leaves_the_cluster_sound():
    original = led(2)
    original_write = original.propose("set x 1")
    original.step()

    def wait_and_look(cluster, write):
        cluster.run_until(write)
        return cluster.violations

    for line in itertools.count():
        cluster, write = copy.deepcopy((original, original_write))
        interrupt = interrupted(line, wait_and_look, cluster, write)  # it stays alive, as in a notebook
        if interrupt is None:
            break
        cluster.run_until(write)
        assert (write.result, cluster.branches) == ("1", [cluster.now])
        assert_looks_are_right(cluster, [write])
        changes = itertools.count()
        cluster.on_change(changes.__next__)
        cluster.crash("S1")
        assert next(changes) == 1
    assert line > 100


def test_one_change_also_works_with_an_exit_stack():
    cluster, heard = Cluster(3), []
    cluster.on_change(lambda: heard.append(cluster.now.id))
    with contextlib.ExitStack() as stack:
        stack.enter_context(cluster.as_one_change())
        cluster.step()
        cluster.step()
    assert heard == [2]
