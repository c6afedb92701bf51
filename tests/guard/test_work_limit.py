"""A handler that never returns, or would end the interpreter, causes a clear error. Other code runs at full speed."""

import functools
import itertools
import subprocess
import sys
import threading

import pytest

from raft_lab import Cluster, HandlerError, Server, with_rules
from raft_lab.guard.work_limit import limited


def count_for_ever():
    number = 0
    while number >= 0:
        number += 1


class Waits(Server):
    def on_request_vote(self, m):
        while True:
            pass


class WaitsElsewhere(Server):
    def on_request_vote(self, m):
        count_for_ever()


class Gathers(Server):
    def on_request_vote(self, m):
        self.voted_for = max(number for number in itertools.count())


class Helper:
    def wait(self):
        while True:
            pass


class WaitsInAnObject(Server):
    def on_request_vote(self, m):
        Helper().wait()


class WaitsInAGenerator(Server):
    def on_request_vote(self, m):
        max(self.numbers())

    def numbers(self):
        yield from itertools.count()


@functools.cache
def remembered():
    count_for_ever()


class WaitsBehindACache(Server):
    def on_request_vote(self, m):
        remembered()


ANSWERS = {"yes": lambda: count_for_ever()}


class WaitsInATable(Server):
    def on_request_vote(self, m):
        ANSWERS["yes"]()


class CallsItselfOurs(Server):
    __module__ = "raft_lab.raft.server"

    def on_request_vote(self, m):
        while True:
            pass


class Persists(Server):
    def on_request_vote(self, m):
        while True:
            try:
                count_for_ever()
            except Exception:
                continue


class PersistsWhateverHappens(Server):
    def on_request_vote(self, m):
        while True:
            try:
                for _ in range(10):
                    pass
                raise ValueError
            except:  # noqa: E722
                pass


class TriesAgain(Server):
    def on_request_vote(self, m):
        try:
            self.on_request_vote(m)
        except Exception:
            self.on_request_vote(m)


class WaitsInANestedClass(Server):
    class Inner:
        def wait(self):
            while True:
                pass

    def on_request_vote(self, m):
        self.Inner().wait()


class WaitsInAListOfObjects(Server):
    helpers = (Helper(),)

    def on_request_vote(self, m):
        for helper in self.helpers:
            helper.wait()


class CallsTooMuchInside(Server):
    def on_request_vote(self, m):
        def fibonacci(number):
            return number if number < 2 else fibonacci(number - 1) + fibonacci(number - 2)

        fibonacci(90)


def fibonacci(number):
    return number if number < 2 else fibonacci(number - 1) + fibonacci(number - 2)


class CallsTooMuch(Server):
    def on_request_vote(self, m):
        fibonacci(90)


class CallsItself(Server):
    def may_vote_for(self, candidate):
        return self.may_vote_for(candidate)


class Leaves(Server):
    def on_request_vote(self, m):
        sys.exit(1)


class Edits(Server):
    def on_request_vote(self, m):
        m.term = 7


@pytest.mark.sample(6)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("engine", "said"),
    [
        (Waits, "Waits takes too long: on_request_vote on S2 while handling RequestVote"),
        (WaitsElsewhere, "WaitsElsewhere takes too long: count_for_ever on S2"),
        (Gathers, "Gathers takes too long"),
        (WaitsInAnObject, "WaitsInAnObject takes too long: wait on S2"),
        (WaitsInAGenerator, "WaitsInAGenerator takes too long: numbers on S2"),
        (WaitsBehindACache, "WaitsBehindACache takes too long: count_for_ever on S2"),
        (WaitsInATable, "WaitsInATable takes too long: count_for_ever on S2"),
        (CallsItselfOurs, "CallsItselfOurs takes too long: on_request_vote on S2"),
        (Persists, "Persists takes too long"),
        (PersistsWhateverHappens, "PersistsWhateverHappens takes too long"),
        (TriesAgain, "TriesAgain takes too long: .* it calls itself again and again"),
        (WaitsInANestedClass, "WaitsInANestedClass takes too long: wait on S2"),
        (WaitsInAListOfObjects, "WaitsInAListOfObjects takes too long: wait on S2"),
        (CallsTooMuch, "CallsTooMuch takes too long: fibonacci on S2"),
        (CallsTooMuchInside, "CallsTooMuchInside takes too long: fibonacci on S2"),
        (CallsItself, "CallsItself takes too long: may_vote_for .* it calls itself again and again"),
        (Leaves, "Leaves failed on S2 while handling RequestVote: SystemExit"),
        (Edits, "roles and keys cannot be changed: create a new one with `dataclasses.replace"),
    ],
)
def test_a_handler_that_does_not_come_back_is_an_error_and_changes_nothing(engine, said):
    cluster = Cluster(3, server=engine)
    cluster.timeout("S1")
    before = cluster.now
    with pytest.raises(HandlerError, match=said):
        cluster.deliver("S1", "S2")
    assert cluster.now is before
    assert sys.gettrace() is None


def test_swapped_into_a_running_cluster_it_is_an_error_too():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.swap(Waits)
    with pytest.raises(HandlerError, match="takes too long"):
        cluster.deliver("S1", "S2")
    cluster.swap(Server)
    cluster.deliver_all()
    assert cluster.leader == "S1"


def helper():
    pass


class Helped(Server):
    def on_request_vote(self, m):
        helper()


@pytest.mark.slow
def test_a_function_that_a_notebook_defines_again_is_counted_too(monkeypatch):
    cluster = Cluster(3, server=Helped)
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    monkeypatch.setitem(globals(), "helper", count_for_ever)
    with pytest.raises(HandlerError, match="count_for_ever on S3"):
        cluster.deliver("S1", "S3")


@pytest.mark.slow
def test_code_that_runs_outside_a_handler_has_no_limit():
    with pytest.raises(HandlerError):
        Cluster(3, server=WaitsElsewhere).run(400)
    count_to(200_000)


def count_to(number):
    return [each for each in range(number) if each]


def test_a_loop_that_ends_is_no_error():
    class Thorough(Server):
        def may_vote_for(self, candidate):
            return all(other in self.configuration.voters for other in sorted(self.configuration.members))

    cluster = Cluster(3, server=Thorough)
    cluster.timeout("S1")
    cluster.deliver_all()
    assert cluster.leader == "S1"


def is_watched(function):
    """Return whether Python still reports to the guard what this function does."""
    tools = [tool for tool in range(6) if sys.monitoring.get_tool(tool) == "raft_lab.guard.work_limit"]
    return any(sys.monitoring.get_events(t) or sys.monitoring.get_local_events(t, function.__code__) for t in tools)


class CallsALittle(Server):
    def on_election_timeout(self):
        fibonacci(3)


def test_soon_after_a_step_even_a_handlers_helper_is_left_alone_and_the_limit_still_works():
    Cluster(3, server=CallsALittle).timeout("S1")
    fibonacci(21)
    assert not is_watched(fibonacci)

    with pytest.raises(HandlerError, match="takes too long"):
        Cluster(3, server=CallsTooMuch).run(1000)


def test_a_generator_is_still_limited_after_other_code_has_run():
    def program():
        yield
        for _ in range(1_000_000):
            pass
        yield

    running = program()
    limited(program, "a call", next, running)
    fibonacci(21)
    with pytest.raises(HandlerError, match="takes too long"):
        limited(program, "a call", next, running)


def test_other_code_cannot_turn_off_the_limit_of_a_handler_in_another_thread():
    has_begun, may_go_on, errors = threading.Event(), threading.Event(), []

    class WaitsForTheTest(Server):
        def on_election_timeout(self):
            has_begun.set()
            may_go_on.wait()
            fibonacci(26)  # more calls than a step may make

    def step():
        try:
            Cluster(3, server=WaitsForTheTest).timeout("S1")
        except HandlerError as error:
            errors.append(error.kind)

    thread = threading.Thread(target=step)
    thread.start()
    has_begun.wait()
    fibonacci(21)
    may_go_on.set()
    thread.join()
    fibonacci(21)

    assert errors == ["step_limit"]
    assert not is_watched(fibonacci)


@pytest.mark.parametrize("method", ["may_campaign", "writes_at_once", "waits_for_disk"])
def test_a_method_that_runs_before_or_after_the_handler_is_stopped_too(method):
    server = type("Mine", (with_rules(Server, "slow disk"),), {method: lambda self, *_: count_for_ever()})
    with pytest.raises(HandlerError, match="count_for_ever on S1"):
        Cluster(3, server=server).timeout("S1")


ENDLESS = """
import sys
from raft_lab import Cluster, RaftLabError, Server

class Mine(Server):
    def on_election_timeout(self):
        while self.id == "S1":
            pass
        super().on_election_timeout()

def attempt():
    try:
        Cluster(3, server=Mine).timeout("S1")
    except RaftLabError as error:
        print("Result:", error)
"""


def output_of(code, typed=""):
    """Run code in a new Python, where it has no file, and where no tool has an ID yet."""
    command = [sys.executable, "-c", ENDLESS + code]
    return subprocess.run(command, input=typed, capture_output=True, encoding="utf-8", timeout=60, check=True).stdout


@pytest.mark.slow
@pytest.mark.parametrize("taken", [(), (3, 4), (1, 2, 3, 4, 5)])
def test_an_endless_handler_stops_with_whichever_id_other_tools_have_left(taken):
    output = output_of(f"for number in {taken}: sys.monitoring.use_tool_id(number, 'other')\nattempt()")
    assert "Result: Mine takes too long" in output


@pytest.mark.slow
def test_an_endless_handler_stops_after_another_tool_has_taken_our_id_away():
    theft = "sys.monitoring.free_tool_id(4); sys.monitoring.use_tool_id(4, 'other')"
    assert output_of(f"attempt(); {theft}; attempt()").count("Result: Mine takes too long") == 2


@pytest.mark.slow
def test_without_a_free_id_no_handler_runs_and_the_error_names_the_other_tools():
    output = output_of("for number in range(6): sys.monitoring.use_tool_id(number, f'tool {number}')\nattempt()")
    assert "all are taken by tool 0, tool 1" in output


@pytest.mark.slow
@pytest.mark.parametrize("start", ["breakpoint()", "import pdb; pdb.Pdb().set_trace()"])
def test_an_endless_handler_stops_at_a_debuggers_prompt_and_the_debugger_goes_on(start):
    typed = ["attempt()", "print('Term:', Cluster(3, server=Mine).timeout('S2').world.servers['S2'].current_term)"]
    typed += ["until 99", "continue"]

    output = output_of(f"{start}\nprint('The end')", "\n".join(typed))

    assert "Result: Mine takes too long" in output
    assert "Term: 1" in output
    assert output.index("The end") < output.rindex("(Pdb)")
