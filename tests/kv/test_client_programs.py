"""Programs that run as clients: when each gets its turn, how it ends, and what the tape keeps of it."""

import copy

import pytest

from kv.quiet import quiet_cluster, requests_in, settle
from raft_lab import ActionRefused, Cluster
from raft_lab.kv import KV, Clients, EtcdError, KVServer, Pause, Put, Range, Unknown, WatchCreate
from raft_lab.kv.clients.call import Patience
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.process import Until, one_request
from raft_lab.kv.clients.starters import program_from, starter
from raft_lab.kv.protocol.errors import LEASE_NOT_FOUND, NO_LEADER
from raft_lab.kv.protocol.requests import RegisterClient
from raft_lab.sim.actions import Arguments, Instruct, Propose, Read, Wait

PUT = Put("x", "1")


@pytest.fixture
def cluster():
    return quiet_cluster()


@pytest.fixture
def clients(cluster):
    return Clients(cluster)


def doing(*instructions):
    """Yield the instructions one after another, and return their outcomes."""
    outcomes = []
    for instruction in instructions:
        outcomes.append((yield instruction))  # noqa: PERF401 - a comprehension cannot yield
    return outcomes


def instructions_in(cluster):
    return [(step.action.client, step.action.what) for step in cluster.history if isinstance(step.action, Instruct)]


def delete_steps_before(cluster, step):
    assert cluster.tape.let_go(step, cluster.now)


# Clients and their names


def test_a_cluster_has_one_set_of_clients_and_new_patience_is_for_new_clients(cluster, clients):
    hasty = Patience(answer_us=5)
    before = clients.caller()

    assert Clients(cluster, hasty) is clients is cluster.clients
    assert (before.patience, clients.caller().patience, list(clients.callers)) == (Patience(), hasty, ["c1", "c2"])


def test_copied_clients_belong_to_a_copy_of_the_cluster(cluster, clients):
    other = copy.deepcopy(clients)

    assert other.cluster is not cluster
    assert other is Clients(other.cluster)


def test_a_name_that_is_taken_gets_a_number(clients):
    names = [clients.caller(name).name for name in ("mia", "", "mia", "", "mia")]

    assert names == ["mia", "c1", "mia2", "c2", "mia3"]


def test_the_name_of_a_session_in_a_snapshot_or_in_a_log_is_taken(cluster):
    cluster.propose(RegisterClient(), client="ann")
    settle(cluster)
    for server in cluster:
        cluster.compact(server)
    cluster.propose(RegisterClient(), client="bob")

    assert [Clients(cluster).caller(name).name for name in ("ann", "bob", "cleo")] == ["ann2", "bob2", "cleo"]


def test_clients_that_come_later_know_what_has_happened(cluster):
    cluster.propose(PUT)
    proposed = cluster.now
    cluster.run(3)

    clients = Clients(cluster)

    assert (clients.heard, clients.now_us, clients.others) == (cluster.now, 3000, [proposed])


# Pauses


@pytest.mark.parametrize(
    ("instruction", "due_us"), [(Pause(700), 1700), (Pause(1), 1001), (Pause(0), 1001), (Until(1500), 1500)], ids=str
)
def test_a_program_continues_exactly_when_its_pause_ends(cluster, clients, instruction, due_us):
    cluster.run(1)
    process = clients.start(doing(instruction))
    assert (clients.next(), clients.due_us, process.done) == ((due_us, Wait(due_us - 1000)), due_us, False)

    clients.act()

    assert (process.done, process.result, clients.now_us, cluster.now.timed) == (True, [None], due_us, True)
    assert (process.due_us, clients.processes) == (None, [])


def test_clients_without_a_program_never_act(cluster, clients):
    clients.act()

    assert (clients.next(), clients.due_us, clients.next_process(), cluster.now.id) == (None, None, None, 0)


def test_functions_are_called_in_order_of_their_times_and_ties_keep_their_order(clients):
    calls = []
    for name, us in (("late", 900), ("first", 500), ("second", 500), ("too late", 1001)):
        clients.at(us, lambda name=name: calls.append((name, clients.now_us)))

    clients.run(1)

    assert calls == [("first", 500), ("second", 500), ("late", 900)]


def test_the_next_process_is_the_one_that_is_due_first(clients):
    watch = clients.watch(WatchCreate("x"))
    _, _, early, _ = [clients.start(doing(one)) for one in (watch, Pause(900), Pause(500), Pause(700))]

    assert clients.next_process() is early


# Requests


def test_a_request_goes_out_at_once_and_each_call_is_noted(cluster, clients):
    cluster.run(1)
    began = cluster.now
    process = clients.start(doing(Range("x")), "mia")
    assert (clients.next(), process.due_us <= 1000) == ((1000, Read("S1", "mia#1")), True)

    clients.step()
    sent = cluster.now
    [call] = clients.asked
    assert (clients.sent, clients.others, call.returned, clients.due_us) == ({sent.id: call}, [], None, 301_000)

    clients.finish(process)
    assert (call.client, call.called, call.returned) == ("mia", began.id, cluster.now.id)
    assert (clients.now_us, process.asked) == (3000, None)  # one round trip


def test_a_request_goes_before_a_pause_that_ends_at_the_same_time(clients):
    clients.start(doing(Pause(1)))
    writer = clients.start(doing(PUT))

    assert clients.next_process() is writer


def test_two_equal_requests_belong_to_two_calls(clients):
    first, second = (clients.start(one_request(PUT), member="S1") for _ in range(2))

    assert [clients.finish(process).revision for process in (first, second)] == [2, 3]
    assert (list(clients.sent.values()), clients.others) == (clients.asked, [])


def test_a_client_chooses_again_if_its_server_crashes_before_the_request_is_sent(cluster, clients):
    clients.start(doing(Range("x")), "mia")

    cluster.crash("S1")

    assert clients.next() == (0, Read("S2", "mia#2"))


def test_a_client_hears_of_the_crash_of_a_server_that_it_has_asked(cluster, clients):
    clients.start(doing(Range("x")))
    clients.step()
    [timed] = clients.asked
    assert timed.call.asked == {"S1"}

    cluster.crash("S1")

    assert timed.call.asked == set()


def test_a_late_answer_cancels_a_repetition_that_was_not_sent_yet(cluster):
    clients = Clients(cluster, Patience(answer_us=500))
    process = clients.start(doing(PUT, Pause(9000)))
    clients.run_until(lambda: process.sends == Propose("S1", PUT, "c1", 1))
    clients.run_until(lambda: process.sends == Propose("S2", PUT, "c1", 1))

    cluster.deliver_all()

    assert (process.asked, process.sends, clients.due_us) == (None, None, clients.now_us + 9000)


def test_a_call_whose_outcome_is_unknown_never_returns(cluster):
    clients = Clients(cluster, Patience(deadline_us=5000))
    store = KV(cluster)
    store.put("x", "0")
    cluster.partition({"S1"})

    with pytest.raises(Unknown):
        store.put("x", "1")

    assert [call.returned is None for call in clients.asked] == [False, True]


def test_an_error_is_raised_inside_the_program_and_ends_it_unless_it_is_caught(clients):
    def twice():
        try:
            yield Put("x", lease=7)
        except EtcdError:
            yield Put("x", lease=8)

    process = clients.start(twice())

    with pytest.raises(EtcdError):
        clients.finish(process)
    assert (process.error, process.result, len(clients.asked)) == (LEASE_NOT_FOUND, None, 2)


def test_a_program_gets_its_own_copy_of_an_error_that_all_clients_share(cluster):
    clients = Clients(cluster, Patience(deadline_us=0))

    process = clients.start(doing(PUT))

    assert process.error == NO_LEADER
    assert process.error is not NO_LEADER


def test_a_process_shows_what_it_waits_for(clients):
    programs = doing(), doing(PUT), doing(Pause(5))

    assert [repr(clients.start(program)) for program in programs] == ["<c1: done>", "<c2: put x 1>", "<c3: waits>"]


# Watches


def test_a_program_that_waits_for_a_watch_continues_once_for_each_batch_of_news():
    def follow():
        watch = yield WatchCreate("x", start_revision=1)
        past = yield watch
        new = yield watch
        yield Pause(5000)
        return [[event.kv.value for response in batch for event in response.events] for batch in (past, new)]

    store = KV(cluster := quiet_cluster(1))
    store.put("x", "1")
    process = Clients(cluster).start(follow())
    assert (process.watch.taken, process.due_us) == (1, None)

    store.put("x", "2")
    store.put("x", "3")

    assert (process.done, process.watch) == (False, None)
    assert Clients(cluster).finish(process) == [[b"1"], [b"2"]]


def test_a_program_gets_the_news_that_its_watch_has_already_without_a_further_step():
    KV(cluster := quiet_cluster(1)).put("x", "1")
    watch = Clients(cluster).watch(WatchCreate("x", start_revision=1))

    assert Clients(cluster).proceed(ForwardingCaller("pod"), doing(watch)).result == [tuple(watch.responses)]


def test_watches_are_spread_over_the_members_unless_one_is_named(clients):
    servers = []
    for _ in range(4):
        servers.append(clients.watch(WatchCreate("x")).server)
        clients.start(doing(Range("x")))

    assert (servers, clients.watch(WatchCreate("x"), "S1").server) == (["S1", "S2", "S3", "S1"], "S1")


# Stopping


def test_stopping_ends_only_that_program_and_lets_it_clean_up(cluster, clients):
    cleaned = []

    def sleeper(name):
        try:
            yield Pause(5000)
        finally:
            cleaned.append(name)

    ann, bob, cleo = (clients.start(sleeper(name), name) for name in ("ann", "bob", "cleo"))

    clients.stop(bob)
    clients.stop(bob)

    assert (cleaned, clients.processes, bob.done, bob.result, bob.error) == (["bob"], [ann, cleo], True, None, None)
    assert instructions_in(cluster)[3:] == [("bob", "stop")]


def test_a_client_that_no_user_has_created_leaves_no_instruction_on_the_tape(cluster, clients):
    clients.caller("pod")  # the same name does not make it the same client
    process = clients.proceed(ForwardingCaller("pod"), doing(Pause(5000), Range("x"), Pause(5000)))

    clients.advance(process)
    assert process.sends == Read("S1", "pod#1")
    clients.stop(process)

    assert (process.done, clients.processes, cluster.now.id) == (True, [], 0)


def test_running_until_a_condition_takes_no_more_steps_than_allowed(cluster, clients):
    changes = []
    cluster.on_change(lambda: changes.append(cluster.now.id))

    clients.run_until(lambda: clients.heard.id == 2, max_steps=5)
    with pytest.raises(ActionRefused, match="after 3 steps"):
        clients.run_until(lambda: False, max_steps=3)

    assert changes == [2, 5]


def test_a_program_is_stopped_if_the_wait_for_it_is_interrupted(clients):
    def interrupt():
        raise KeyboardInterrupt

    clients.at(10, interrupt)
    process = clients.start(doing(Pause(5000)))

    with pytest.raises(KeyboardInterrupt):
        clients.finish(process)
    assert process.done


# Turns that are given by hand


def test_advancing_ends_a_pause_then_sends_the_request_and_then_repeats_it(cluster, clients):
    process = clients.start(doing(Pause(5000), Range("x")), "mia")
    sent = []

    for _ in range(3):
        clients.advance(process)
        sent.append([request.server for request in requests_in(cluster)])

    assert (sent, clients.now_us) == ([[], ["S1"], ["S1", "S2"]], 0)
    assert instructions_in(cluster) == [("mia", "run"), ("mia", "advance"), ("mia", "advance")]


def test_advancing_sends_nothing_to_a_crashed_server(cluster, clients):
    cluster.crash("S1")
    cluster.crash("S2")
    process = clients.start(doing(Range("x")))

    clients.advance(process)

    assert (requests_in(cluster), process.caller.target) == ([], "S3")


def test_a_process_that_has_ended_or_waits_for_a_watch_cannot_be_advanced(cluster, clients):
    stopped = clients.start(doing(Pause(5000)))
    clients.stop(stopped)
    watching = clients.start(doing(clients.watch(WatchCreate("x"))))
    before = cluster.now

    clients.advance(stopped)
    clients.advance(watching)

    assert (cluster.now, watching.done) == (before, False)


def test_a_process_whose_pause_has_just_run_out_has_had_that_turn(clients):
    process = clients.start(doing(Pause(1000), Pause(1000)))
    clients.run(1)

    clients.advance(process)
    assert not process.done
    clients.advance(process)
    assert process.done


@pytest.mark.parametrize(
    "look",
    [
        lambda clients, process: clients.next() is None,
        lambda clients, process: clients.next_process() is None,
        lambda clients, process: clients.advance(process) or not instructions_in(clients.cluster)[1:],
        lambda clients, process: clients.start(doing()) is not process and process.done,
        lambda clients, process: not clients.history().operations[0].unknown,
    ],
    ids=["next", "next_process", "advance", "start", "history"],
)
def test_clients_catch_up_with_steps_of_which_no_listener_has_heard_yet(cluster, clients, look):
    process = clients.start(doing(Range("x")))
    clients.step()

    with cluster.as_one_change():
        cluster.deliver_all()
        assert look(clients, process)


def test_turns_by_hand_take_effect_before_any_listener_hears_of_them(cluster, clients):
    with cluster.as_one_change():
        process = clients.start(doing(Range("x", serializable=True)))
        assert clients.processes == [process]
        clients.advance(process)
        assert process.done

    assert len(clients.asked) == 1


# Starting again after going back


def test_a_program_starts_again_with_all_of_its_arguments():
    def program(first, second=2, *more, option, other=5, **rest):
        yield first, second, more, option, other, rest

    start = starter(program(1, 20, 3, 4, option=6, extra=7))

    assert [next(program_from(start, {})) for _ in range(2)] == [(1, 20, (3, 4), 6, 5, {"extra": 7})] * 2


def test_a_single_request_goes_on_the_tape_as_itself():
    assert (starter(one_request(PUT)), next(program_from(PUT, {}))) == (PUT, PUT)


def test_a_program_that_has_begun_continues_once_and_returns_its_result(clients):
    begun = doing(Pause(1), Pause(1))
    next(begun)

    assert clients.finish(clients.start(begun)) == [None, None]


def test_after_going_back_a_process_has_no_result_until_it_gets_there_again(cluster, clients):
    process = clients.start(doing(PUT))
    started = cluster.now
    result, end = clients.finish(process), cluster.now

    cluster.goto(started)
    assert (process.done, process.result, clients.processes) == (False, None, [process])

    cluster.goto(end)
    assert (process.result, clients.others, len(clients.asked)) == (result, [], 1)


def test_on_another_branch_a_program_has_not_been_stopped(cluster, clients):
    process = clients.start(doing(Pause(5000)))
    started = cluster.now
    cluster.crash("S3")
    not_stopped = cluster.now
    cluster.goto(started)
    clients.stop(process)
    stopped = cluster.now

    cluster.goto(not_stopped)
    assert not process.done
    cluster.goto(stopped)
    assert process.done


def test_a_watch_is_restarted_only_once_and_only_if_the_tape_does_not_repeat_it(cluster, clients):
    early = clients.watch(WatchCreate("x"))
    between = cluster.now
    late = clients.watch(WatchCreate("y"))

    cluster.goto(between)
    assert clients.watches == [early]
    cluster.forward()
    assert clients.watches == [early, late]

    cluster.goto(between)
    cluster.run(1)
    assert clients.watches == [early, late]


def test_a_run_with_clients_that_is_opened_again_keeps_each_client_at_its_member():
    cluster = Cluster(3, server=KVServer)
    Clients(cluster).start(one_request(PUT), "mia", member="S3")

    opened = Cluster.from_share(cluster.share(with_clients=True))

    assert [(process.name, process.caller.member) for process in opened.clients.processes] == [("mia", "S3")]


def test_only_the_program_whose_session_sends_an_unexpected_command_is_ended(cluster, clients):
    processes = [clients.start(doing(Pause(5000)), name) for name in ("ann", "cleo", "bob")]
    clients.at(5000, lambda: None)

    cluster.read("S1")
    cluster.propose(PUT)
    cluster.propose(PUT, client="bob", seq=1)

    assert [process.done for process in processes] == [False, False, True]
    assert (len(clients.processes), len(clients.others)) == (3, 3)


def test_a_programs_mistake_is_raised_when_its_step_first_happens_even_in_the_first_step(cluster, clients):
    clients.at(10, lambda: 1 / 0)

    with pytest.raises(ZeroDivisionError):
        cluster.step()


class Pods:
    """Stands in for `Electors`, and notes what the clients ask of it."""

    def __init__(self):
        self.calls = []

    def begin(self, *arguments):
        self.calls.append(("begin", *arguments))

    def obey(self, what, how):
        self.calls.append((what, *how.by_place))
        return "done"

    def start_over(self):
        self.calls = []


def test_pods_carry_out_their_own_instructions_and_repeat_them_after_going_back(cluster, clients):
    pods = Pods()
    assert clients.instruct("pods", "elect", Arguments(("lease",)), pods) is pods
    assert clients.instruct("pods", "stop", Arguments(("pod-a",))) == "done"
    assert clients.instruct("pods", "delete", Arguments(("pod-b",))) == "done"

    cluster.back()

    assert (clients.elections, pods.calls) == ({"pods": pods}, [("begin", "lease"), ("stop", "pod-a")])


# When the beginning of a run is deleted


def test_without_the_beginning_programs_and_watches_wait_at_their_step():
    store = KV(cluster := quiet_cluster(1))
    clients = Clients(cluster)
    watch = store.watch("x")
    store.put("x", "1")
    start = cluster.now
    process = clients.start(doing(Pause(5000)))
    cluster.run(1)
    cluster.run(1)
    delete_steps_before(cluster, start)
    present = cluster.now

    cluster.back()

    assert (clients.processes, clients.watches, clients.heard) == ([process], [watch], present)
    cluster.forward()
    assert store.put("x", "2").revision == 3
    assert len(watch) == 2
    with pytest.raises(ActionRefused, match="beginning of this run was deleted"):
        store.history()


def test_without_the_beginning_pods_wait_until_the_cluster_is_back_at_their_step(cluster, clients):
    clients.instruct("pods", "elect", Arguments(), pods := Pods())
    start = cluster.now
    cluster.run(1)
    delete_steps_before(cluster, start)

    cluster.back()
    for use in (clients.next, lambda: clients.start(doing())):
        with pytest.raises(ActionRefused, match="go to step 2 first"):
            use()

    cluster.goto(2)
    assert (clients.next(), pods.calls) == (None, [("begin",)])


def test_clients_forget_the_calls_and_requests_from_before_the_new_beginning():
    store = KV(cluster := quiet_cluster(1), member="S1")
    clients = Clients(cluster)
    for key in "abc":
        store.put(key)  # steps 2, 5 and 8
        cluster.propose(PUT)  # steps 3, 6 and 9
    clients.start(one_request(Put("under way")))

    def kept_from(step):
        clients.let_go(cluster.tape[step])
        keys = [timed.call.request.key for timed in clients.asked]
        return keys, list(clients.sent), [other.id for other in clients.others]

    assert kept_from(5) == ([b"b", b"c", b"under way"], [8], [6, 9])
    assert kept_from(6) == ([b"c", b"under way"], [8], [9])


@pytest.mark.parametrize(("step", "kept"), [(0, 1), (1, 0)])
def test_a_call_with_an_unknown_outcome_is_forgotten_as_soon_as_any_step_is_deleted(cluster, clients, step, kept):
    cluster.crash("S1")
    process = clients.start(doing(PUT), member="S2")
    cluster.stall(7000)
    assert isinstance(process.error, Unknown)

    clients.let_go(cluster.tape[step])

    assert len(clients.asked) == kept


def test_watches_from_before_the_new_beginning_are_kept(cluster, clients):
    watches = [clients.watch(WatchCreate(key)) for key in "abc"]  # steps 1, 2 and 3
    cluster.run(1)
    delete_steps_before(cluster, cluster.tape[2])
    clients.let_go(cluster.tape.start)

    cluster.back()

    assert clients.watches == watches
