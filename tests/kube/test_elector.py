"""client-go's own test scenarios on our elector: its requests, its reactions to the answers, and its callbacks."""

from dataclasses import replace

import pytest

from kube.scripted import (
    BEGIN,
    CONFLICT,
    NOT_FOUND,
    SECOND,
    Candidate,
    FakeClock,
    OneObject,
    Reports,
    ScriptedApi,
    object_with,
)
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.election.context import Ask, NoAnswer, Sleep
from raft_lab.kube.election.elector import BadConfig, LeaderCallbacks, LeaderElectionConfig, LeaderElector, elector_with
from raft_lab.kube.election.locks import ObjectLock
from raft_lab.kube.records import LeaderElectionRecord, annotation_of, of_spec

Record = LeaderElectionRecord
NEVER, PAST, FUTURE = -(1 << 62), BEGIN - 3_600_000 * SECOND, BEGIN + 3_600_000 * SECOND
LOCKS = ["leases", "endpoints", "configmaps"]


def api_with(record, lock_type):
    """Return an API whose object contains this record, and which accepts every write."""
    return ScriptedApi(
        get=lambda request: object_with(record, lock_type),
        update=lambda request: request.object,
        create=lambda request: request.object,
    )


# The stored record, the record seen before, and when -> whether the try succeeds, the holder, transitions, requests
TRIES = {
    "an object without a record": (None, Record(), NEVER, True, "baz", 1, ["get", "update"]),
    "a record of nobody": (Record(), Record(), NEVER, True, "baz", 1, ["get", "update"]),
    "a record that is long old": (Record("bing"), Record("bing"), PAST, True, "baz", 1, ["get", "update"]),
    "an empty holder, just seen": (Record(""), Record(), FUTURE, True, "baz", 1, ["get", "update"]),
    "somebody else's, just seen": (Record("bing"), Record(), FUTURE, False, "bing", 0, ["get"]),
    "one's own": (Record("baz"), Record("baz"), FUTURE, True, "baz", 0, ["get", "update"]),
}


@pytest.mark.parametrize("lock_type", LOCKS)
@pytest.mark.parametrize("name", TRIES)
def test_one_try(name, lock_type):
    stored, seen, seen_at, works, holder, transitions, calls = TRIES[name]
    api = api_with(stored, lock_type)
    baz = Candidate(api, lock_type)
    baz.observes(seen, seen_at)

    assert baz.do(baz.elector.try_acquire_or_renew(baz.context)) is works

    assert baz.elector.leader == holder
    assert baz.elector.observed_record.leader_transitions == transitions
    assert api.calls == calls
    baz.elector.maybe_report_transition()
    assert baz.reports.calls == [f"leader is {holder!r}"]
    assert baz.reports.events == []


@pytest.mark.parametrize("lock_type", LOCKS)
def test_where_there_is_no_object_it_makes_one(lock_type):
    api = ScriptedApi(get=lambda request: NOT_FOUND, create=lambda request: request.object)
    baz = Candidate(api, lock_type)

    assert baz.do(baz.elector.try_acquire_or_renew(baz.context))

    assert api.calls == ["get", "create"]
    assert (baz.elector.leader, baz.elector.observed_record.leader_transitions) == ("baz", 0)


@pytest.mark.parametrize("lock_type", LOCKS)
def test_a_record_that_was_just_seen_for_the_first_time_is_waited_for_as_long_as_it_says(lock_type):
    api = api_with(Record("bing", 3), lock_type)
    baz = Candidate(api, lock_type)
    assert not baz.do(baz.elector.try_acquire_or_renew(baz.context))
    baz.clock.step(3 * SECOND - 100)
    assert not baz.do(baz.elector.try_acquire_or_renew(baz.context))
    baz.clock.step(100)

    assert baz.do(baz.elector.try_acquire_or_renew(baz.context))

    assert api.calls == ["get", "get", "get", "update"]
    assert baz.elector.observed_record.leader_transitions == 1


def test_the_record_says_how_long_it_is_waited_for_and_not_the_one_who_waits():
    """Until v0.26 it was the one who waits."""
    baz = Candidate(api_with(Record("bing", 60), "leases"), lease_duration_us=10 * SECOND)
    assert not baz.do(baz.elector.try_acquire_or_renew(baz.context))
    baz.clock.step(59 * SECOND)
    assert not baz.do(baz.elector.try_acquire_or_renew(baz.context))


def test_the_times_in_the_record_do_not_matter():
    baz = Candidate(api_with(Record("bing", 3, BEGIN + 10**13, BEGIN + 10**13), "leases"))
    assert not baz.do(baz.elector.try_acquire_or_renew(baz.context))
    baz.clock.step(3 * SECOND)
    assert baz.do(baz.elector.try_acquire_or_renew(baz.context))


def test_a_new_process_says_that_it_leads_as_soon_as_it_has_read_its_own_identity():
    """Kubernetes' own components have a new identity in every process."""
    api = ScriptedApi(get=lambda request: object_with(Record("baz", 15)), update=lambda request: CONFLICT)
    baz = Candidate(api)
    assert not baz.do(baz.elector.try_acquire_or_renew(baz.context))
    assert baz.elector.is_leader


def exact(api, **config):
    """Return a candidate whose clock does not move when it is read."""
    baz = Candidate(api, **config)
    baz.clock.tick_us = 0
    return baz


def tries(baz):
    return baz.do(baz.elector.try_acquire_or_renew(baz.context))


@pytest.mark.parametrize(("waited_us", "takes"), [(3 * SECOND - 1, False), (3 * SECOND, True)])
def test_a_lease_expires_exactly_its_duration_after_it_was_seen_to_change(waited_us, takes):
    baz = exact(api_with(Record("bing", 3), "leases"))
    tries(baz)
    baz.clock.step(waited_us)
    assert tries(baz) is takes


def test_a_change_starts_the_wait_again_even_if_its_time_is_earlier():
    api = OneObject(object_with(Record("bing", 3, BEGIN, BEGIN)))
    baz = exact(api)
    for renewed_us in (BEGIN, BEGIN + SECOND, BEGIN - SECOND):
        api.written(object_with(Record("bing", 3, BEGIN, renewed_us)))
        assert not tries(baz)
        baz.clock.step(3 * SECOND)


def test_a_takeover_writes_a_new_record_and_a_renewal_changes_only_its_renew_time():
    api = OneObject(object_with(Record("", 60, 0, 0, leader_transitions=4)))
    baz = exact(api, lease_duration_us=10_900_000)
    assert tries(baz)
    assert of_spec(api.object["spec"]) == Record("baz", 10, BEGIN, BEGIN, 5)
    for seconds, calls in [(9, ["update"]), (10, ["get", "update"])]:  # it reads first if its lease has expired
        api.calls.clear()
        baz.clock.step(seconds * SECOND)
        baz.elector.observed_raw_record = annotation_of(baz.elector.observed_record).encode()
        assert tries(baz)
        assert (of_spec(api.object["spec"]), api.calls) == (Record("baz", 10, BEGIN, baz.clock.time_us, 5), calls)


@pytest.mark.parametrize(
    ("answers", "calls"),
    [
        ({"get": NoAnswer("timeout")}, ["get"]),
        ({"get": CONFLICT}, ["get"]),
        ({"get": ApiError(503, "ServiceUnavailable", "")}, ["get"]),
        ({"get": {"spec": {"holderIdentity": 7}}}, ["get"]),
        ({"get": NOT_FOUND, "create": CONFLICT}, ["get", "create"]),
        ({"get": object_with(None), "update": CONFLICT}, ["get", "update"]),
    ],
)
def test_an_attempt_ends_with_its_first_failure(answers, calls):
    api = ScriptedApi(**{verb: lambda _, answer=answer: answer for verb, answer in answers.items()})
    baz = Candidate(api)
    assert (tries(baz), baz.elector.is_leader, api.calls) == (False, False, calls)


def test_your_own_rule_gets_times_of_day_and_decides_only_about_the_leases_of_others():
    asked = []

    def after_a_second(record, observed_at, now):
        asked.append((record.holder_identity, observed_at, now))
        return now - observed_at >= SECOND

    baz = exact(OneObject(object_with(Record("bing", 60))))
    baz.clock.wall_us = lambda: baz.clock.time_us + 7
    baz.elector = elector_with(after_a_second)(baz.elector.config, baz.clock)
    assert not tries(baz)
    baz.clock.step(SECOND)
    assert tries(baz)
    baz.clock.step(60 * SECOND)
    assert tries(baz)
    assert asked == [("bing", BEGIN + 7, BEGIN + 7), ("bing", BEGIN + 7, BEGIN + SECOND + 7)]


# Release


def test_release_gives_the_lease_back_and_says_so():
    api = OneObject()
    baz = Candidate(api)
    baz.do(baz.elector.try_acquire_or_renew(baz.context))
    baz.elector.maybe_report_transition()

    assert baz.do(baz.elector.release())
    baz.elector.maybe_report_transition()

    assert api.calls == ["get", "create", "get", "update"]
    assert baz.reports.calls == ["leader is 'baz'", "leader is ''"]
    spec = api.object["spec"]
    assert (spec["holderIdentity"], spec["leaseDurationSeconds"], spec["leaseTransitions"]) == ("", 1, 0)
    assert spec["renewTime"] == spec["acquireTime"] is not None


def test_release_keeps_the_number_of_transitions():
    """The number is a fencing token. If it started again, a former leader would have a newer token than the next."""
    api = OneObject()
    api.written(object_with(Record("baz", 10, leader_transitions=4)))
    baz = Candidate(api)
    baz.observes(Record("baz", 10, leader_transitions=4), BEGIN)

    assert baz.do(baz.elector.release())
    assert (api.object["spec"]["holderIdentity"], api.object["spec"]["leaseTransitions"]) == ("", 4)

    assert baz.do(baz.elector.try_acquire_or_renew(baz.context))
    assert (api.object["spec"]["holderIdentity"], api.object["spec"]["leaseTransitions"]) == ("baz", 5)


def test_release_tries_again_when_a_renewal_has_come_in_between():
    conflicts = iter([CONFLICT])
    api = ScriptedApi(
        get=lambda request: object_with(Record("baz", 10)), update=lambda request: next(conflicts, request.object)
    )
    baz = Candidate(api)
    baz.observes(Record("baz"), BEGIN)

    assert baz.do(baz.elector.release())
    assert api.calls == ["get", "update", "get", "update"]


@pytest.mark.parametrize("error", [NOT_FOUND, ApiError(500, "InternalError", "etcdserver: no leader"), NoAnswer()])
def test_release_fails_when_the_record_cannot_be_read(error):
    answers = iter([error])  # it asks only once
    baz = Candidate(ScriptedApi(get=lambda request: next(answers)))
    baz.observes(Record("baz"), BEGIN)
    assert baz.do(baz.elector.release()) is False


def test_a_release_has_a_renew_deadline_of_its_own():
    baz = exact(OneObject())
    baz.context.cancel()
    context = next(baz.elector.release()).context
    assert (context.done, context.deadline_us) == (False, BEGIN + 5 * SECOND)


def test_release_leaves_alone_what_belongs_to_somebody_else():
    api = api_with(Record("bing", 10), "leases")
    baz = Candidate(api)
    baz.observes(Record("bing"), BEGIN)
    assert baz.do(baz.elector.release())
    assert api.calls == ["get"]


@pytest.mark.parametrize(("config", "holder"), [({}, "bing"), ({"release_checks_holder": False}, "")])
def test_only_before_0_38_a_release_erases_a_successor_that_it_has_not_heard_of(config, holder):
    api = OneObject()
    api.written(object_with(Record("bing", 10)))
    baz = Candidate(api, **config)
    baz.observes(Record("baz", 10), BEGIN)
    assert baz.do(baz.elector.release())
    assert api.object["spec"]["holderIdentity"] == holder


QUICK = {"lease_duration_us": 15 * SECOND, "renew_deadline_us": 2 * SECOND, "retry_period_us": SECOND}


def test_canceled_in_the_middle_of_an_update_it_gives_the_lease_back():
    api = OneObject()
    baz = Candidate(api, release_on_cancel=True, **QUICK)
    updates = 0

    def update(request):
        nonlocal updates
        updates += 1
        if updates % 2 == 1 and updates < 5:
            return NoAnswer("context canceled")  # the fast path is left out
        if updates == 4:
            baz.context.cancel()
            return NoAnswer("context canceled")
        return api.update(request)

    api.answers["update"] = update
    baz.do(baz.elector.run(baz.context))

    assert updates == 5
    assert api.object["spec"]["holderIdentity"] == ""
    assert baz.reports.events == ["baz became leader", "baz stopped leading"]


def test_canceled_in_the_middle_of_a_get_it_gives_the_lease_back():
    api = OneObject()
    baz = Candidate(api, release_on_cancel=True, **QUICK)
    gets = updates = 0

    def get(request):
        nonlocal gets
        gets += 1
        if gets == 4:
            baz.context.cancel()
            return NoAnswer("context canceled")
        return api.get(request)

    def update(request):
        nonlocal updates
        updates += 1
        return NoAnswer("context canceled") if updates % 2 == 1 else api.update(request)  # the fast path is left out

    api.answers |= {"get": get, "update": update}
    baz.do(baz.elector.run(baz.context))

    assert api.object["spec"]["holderIdentity"] == ""
    assert baz.reports.events == ["baz became leader", "baz stopped leading"]


# Run


def renewing(cancel_at, conflict_at=None):
    """Run a leader that is canceled during an update, and return its requests."""
    api = OneObject()
    baz = Candidate(api, **QUICK)
    updates = 0

    def update(request):
        nonlocal updates
        updates += 1
        if updates == conflict_at:
            return CONFLICT
        if updates == cancel_at:
            baz.context.cancel()
        return api.update(request)

    api.answers["update"] = update
    baz.do(baz.elector.run(baz.context))
    assert baz.reports.calls == ["leader is 'baz'", "started", "stopped"]
    assert baz.reports.leading.canceled
    return api.calls


def test_a_leader_renews_by_one_update_each():
    assert renewing(cancel_at=2) == ["get", "create", "update", "update"]


def test_when_somebody_has_written_in_between_it_reads_first():
    assert renewing(cancel_at=4, conflict_at=2) == ["get", "create", "update", "update", "get", "update", "update"]


def test_on_stopped_leading_is_called_although_it_never_led():
    baz = Candidate(api_with(Record("bing", 3600), "leases"))
    waits = baz.elector.run(baz.context)
    wish = next(waits)
    assert isinstance(wish, Ask)
    assert isinstance(waits.send(object_with(Record("bing", 3600))), Sleep)
    baz.context.cancel()
    with pytest.raises(StopIteration):
        waits.send(None)
    assert baz.reports.calls == ["leader is 'bing'", "stopped"]


def test_a_callback_that_fails_ends_the_work_and_the_end_is_still_reported():
    baz = Candidate(OneObject())

    def fail(context):
        baz.reports.started(context)
        raise ZeroDivisionError

    callbacks = replace(baz.reports.callbacks(), on_started_leading=fail)
    with pytest.raises(ZeroDivisionError):
        baz.do(LeaderElector(replace(baz.elector.config, callbacks=callbacks), baz.clock).run(baz.context))
    assert baz.reports.calls == ["leader is 'baz'", "started", "stopped"]
    assert (baz.reports.leading.canceled, baz.context.canceled) == (True, False)


@pytest.mark.parametrize(
    ("read_takes_s", "attempts_s"),
    [
        (0, [0, 2, 4, 6, 8]),
        (0.5, [0, 2, 4, 6, 8]),
        (1.999999, [0, 2, 4, 6, 8]),
        (3, [0, 3, 6, 9]),  # the next beat has passed, so it tries again at once
    ],
)
def test_a_leader_that_cannot_renew_tries_on_a_fixed_beat(read_takes_s, attempts_s):
    assert failed_renewals(lambda _: read_takes_s) == attempts_s


def test_beats_that_a_leader_has_missed_are_skipped():
    assert failed_renewals(lambda attempt: 5 if attempt == 1 else 0) == [0, 5, 6, 8]


def failed_renewals(read_takes_s):
    """Return when a leader begins its attempts, if every request fails. Its renew deadline is 10 s."""
    attempts_s = []

    def get(request):
        attempts_s.append((baz.clock.time_us - BEGIN) / SECOND)
        baz.clock.step(round(read_takes_s(len(attempts_s)) * SECOND))
        return NoAnswer("timeout")

    baz = exact(ScriptedApi(get=get), lease_duration_us=15 * SECOND, renew_deadline_us=10 * SECOND)
    baz.do(baz.elector.renew(baz.context))
    return attempts_s


def test_waits_between_tries_differ_by_up_to_2_2_times_the_retry_period():
    def first_wait(jitter):
        baz = Candidate(api_with(Record("bing", 60), "leases"))
        baz.elector.jitter = lambda: jitter
        running = baz.elector.run(baz.context)
        next(running)
        return running.send(object_with(Record("bing", 60))).us

    assert (first_wait(0.0), first_wait(0.5), first_wait(1.0)) == (2 * SECOND, 3.2 * SECOND, 4.4 * SECOND)


def lost_at(**api_and_config):
    """Return when a leader gives up if the API fails after the first renewal, in seconds after that renewal."""
    api = OneObject()
    baz = Candidate(api, **api_and_config)
    renewed = []

    def update(request):
        if renewed:
            raise ApiError(500, "InternalError", "etcdserver: request timed out")
        renewed.append(baz.clock.time_us)
        api.answers["get"] = lambda request: ApiError(500, "InternalError", "etcdserver: request timed out")
        return api.update(request)

    api.answers["update"] = update
    baz.do(baz.elector.run(baz.context))
    assert baz.reports.calls[-1] == "stopped"
    return (baz.clock.time_us - renewed[0]) / SECOND


@pytest.mark.parametrize(
    ("lease", "deadline", "retry", "stops"), [(15, 10, 2, 12), (6, 4, 1, 5), (4, 3.9, 3, 6.9), (10, 5, 2.5, 7.5)]
)
def test_a_leader_stops_at_its_last_renewal_plus_retry_period_plus_renew_deadline(lease, deadline, retry, stops):
    durations = (int(seconds * SECOND) for seconds in (lease, deadline, retry))
    names = ("lease_duration_us", "renew_deadline_us", "retry_period_us")
    assert lost_at(**dict(zip(names, durations, strict=True))) == pytest.approx(stops, abs=0.001)


def test_is_leader_flips_early_and_the_work_is_told_late():
    """Somebody edits the record. The next try sees it; the work goes on until RenewDeadline is over."""
    api = OneObject()
    baz = Candidate(api, lease_duration_us=15 * SECOND, renew_deadline_us=10 * SECOND, retry_period_us=2 * SECOND)
    seen = []

    def update(request):
        api.object = object_with(Record("intruder", 15))
        return CONFLICT

    def get(request):
        if baz.reports.leading:
            seconds = round((baz.clock.time_us - BEGIN) / SECOND, 3)
            seen.append((seconds, baz.elector.is_leader, list(baz.reports.calls)))
        return api.get(request)

    api.answers |= {"get": get, "update": update}
    baz.do(baz.elector.run(baz.context))

    assert seen[0] == (0.0, True, ["leader is 'baz'", "started"])
    assert seen[1:] == [(at, False, ["leader is 'baz'", "started"]) for at in (2.0, 4.0, 6.0, 8.0)]
    assert round((baz.clock.time_us - BEGIN) / SECOND, 3) == 10.0
    assert baz.reports.calls == ["leader is 'baz'", "started", "leader is 'intruder'", "stopped"]


# Setting up


def config(**changes):
    reports = Reports()
    usual = {"lock": ObjectLock("leases", "foo", "bar", "baz"), "callbacks": reports.callbacks()}
    return LeaderElectionConfig(**{**usual, **changes})


nothing = LeaderCallbacks(lambda context: None, lambda: None)

OBJECTIONS = [
    ({"lease_duration_us": 10 * SECOND}, "leaseDuration must be greater than renewDeadline"),
    (
        {"renew_deadline_us": 1_200_000, "retry_period_us": SECOND},
        "renewDeadline must be greater than retryPeriod*JitterFactor",
    ),
    (
        {"lease_duration_us": 0, "renew_deadline_us": -1, "retry_period_us": -2},
        "leaseDuration must be greater than zero",
    ),
    (
        {"lease_duration_us": 1, "renew_deadline_us": 0, "retry_period_us": -1},
        "renewDeadline must be greater than zero",
    ),
    ({"renew_deadline_us": SECOND}, "renewDeadline must be greater than retryPeriod*JitterFactor"),
    ({"lease_duration_us": 2, "renew_deadline_us": 1, "retry_period_us": 0}, "retryPeriod must be greater than zero"),
    ({"lock": ObjectLock("leases", "foo", "bar", "")}, "Lock identity is empty"),
]


@pytest.mark.parametrize(("changes", "words"), OBJECTIONS)
def test_what_makes_no_sense_is_refused_in_client_gos_words(changes, words):
    with pytest.raises(BadConfig) as error:
        LeaderElector(config(**changes), FakeClock())
    assert str(error.value) == words


def test_the_defaults_are_client_gos_and_a_few_microseconds_are_enough():
    usual = config()
    assert (usual.lease_duration_us, usual.renew_deadline_us, usual.retry_period_us) == (15e6, 10e6, 2e6)
    assert usual.release_on_cancel is False
    config(lease_duration_us=3, renew_deadline_us=2, retry_period_us=1).check()


def test_of_two_objections_the_first_is_told():
    with pytest.raises(BadConfig, match=r"^leaseDuration must be greater than renewDeadline$"):
        LeaderElector(config(lease_duration_us=1, lock=ObjectLock("leases", "foo", "bar", "")), FakeClock())


@pytest.mark.parametrize(
    ("lease", "deadline", "retry"), [(15, 10, 2), (15, 2, 1), (4, 3.9, 3), (2, 1.201, 1), (0.9, 0.5, 0.1)]
)
def test_what_is_accepted_although_some_of_it_is_dangerous(lease, deadline, retry):
    durations = {
        "lease_duration_us": int(lease * SECOND),
        "renew_deadline_us": int(deadline * SECOND),
        "retry_period_us": int(retry * SECOND),
    }
    assert not LeaderElector(config(**durations), FakeClock()).is_leader
