"""Stories in which two pods want the Lease: a race, and a Raft without one of its rules."""

from raft_lab.course.lessons.etcd.pictures.keys import led_by_s1, run_until_appended, wait_for
from raft_lab.course.pictures.stack.film import Film
from raft_lab.course.pictures.stack.pods import TwoPods
from raft_lab.kube import Electors
from raft_lab.kv import KVServer
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.traits import ServerTraits

FORMER_PODS = ("former-a", "former-b")
_LATENCY_S = 0.03  # longer than a commit takes, so that a story can stop between a commit and its answer
_UNTIL_ANSWERED_S = 0.2
_IN_AN_ANNOTATION = "endpoints"
"""The talk's lock. Its times are whole seconds, so the renewal that follows a takeover at once adds no entry."""


def free_lease(without: list[str] | None = None, lock: str = "leases", server: type[Server] = KVServer) -> Electors:
    """Return an election whose former pods have released the Lease, and have ended.

    Their race has opened two sessions of the API server. So from now on, each write is just one entry, as in etcd.
    """
    cluster = led_by_s1(without=without or (), server=server)
    electors = Electors(cluster, latency=(_LATENCY_S, _LATENCY_S), work_every=0, lock=lock)
    for pod in FORMER_PODS:
        electors.start(pod, release_on_cancel=True)
    _run_until_quiet(electors)
    for pod in FORMER_PODS:
        electors.stop(pod)
    _run_until_quiet(electors)
    return electors


def _run_until_quiet(electors: Electors) -> None:
    """Let time pass until no pod waits for an answer. The engine is quicker than most pages."""

    def is_quiet() -> bool:
        return all(call.received_us is not None for call in electors.network.calls)

    electors.run(_UNTIL_ANSWERED_S)
    if ServerTraits(electors.cluster.world.behaviour).is_page:
        wait_for(electors.cluster, "the pods get no answer", is_quiet)


def race(*, has_crashes: bool = False) -> Film:
    """Return the race for the talk's annotation. Then perhaps Raft's leader crashes, and after it the leading pod."""
    electors = free_lease(lock=_IN_AN_ANNOTATION)
    cluster = electors.cluster
    pods = TwoPods(electors, shows_details=True)
    film = Film(cluster, pods)
    electors.start("pod-a")
    electors.start("pod-b")
    film.open("Two pods, but only one may print tickets.", "The pod that gets its name into the Lease leads.")

    text = "Ben and Cleo wait for a ticket, and no pod leads yet. *Let both pods read the Lease.*"
    with film.move(text, "Let both read", "They ask the API server."):
        _run_until_answered(electors)
        film.sum_up(
            "Both pods see that the Lease is free.",
            "The API server read it from etcd, and gave both the same revision.",
        )
    text = "*Both see the same free Lease.* So each writes its own name, “if the revision is still the same”."
    with film.move(text, "Let both write", "Where do the two writes go?"):
        run_until_appended(cluster, 2)
        film.sum_up(
            "Both writes are in the log of S1.",
            "pod-a’s arrived first. Each counts only if the Lease still has the revision that its pod read.",
        )
    text = "The API server sent both writes to etcd, as transactions. *In Raft’s log, one comes first.*"
    with film.move(text, "Commit them", "Watch the Lease’s revision."):
        cluster.run_until(lambda: cluster["S1"].commit_index == cluster["S1"].log.last_index)
        film.sum_up(
            "The Lease now says “pod-a”.",
            "Both entries are committed. pod-a’s passed its check, and raised the revision. So pod-b’s changed "
            "nothing.",
        )
    text = "The first entry changed the revision, so *the second fails its check*. The pods do not know that yet."
    with film.move(text, "Send the answers", "What does each pod hear?"):
        _run_until_answered(electors)
        pods.sell()
        film.sum_up(
            "pod-a prints seat 14 for Ben.",
            "pod-a heard “OK”, so it leads. pod-b heard “conflict”, so it stays on standby.",
        )
    if has_crashes:
        _crash_both_leaders(film, electors, pods)
    return film


def _run_until_answered(electors: Electors) -> None:
    """Let time pass until the requests that are under way have their answers."""
    calls = electors.network.calls[:]
    electors.run_until(lambda: all(call.received_us is not None for call in calls))


def _crash_both_leaders(film: Film, electors: Electors, pods: TwoPods) -> None:
    text = "pod-a leads the pods, and S1 leads Raft. *Does pod-a lose its job if S1 dies?*"
    with film.move(text, "Kill Raft’s leader", "Watch both crowns."):
        electors.run(_UNTIL_ANSWERED_S)
        electors.cluster.crash("S1")
        versions = len(electors.leases)
        electors.run_until(lambda: len(electors.leases) > versions)
        _run_until_answered(electors)
        film.sum_up(
            "Raft has a new leader, but the pods do not.",
            f"S1 crashed, and {electors.cluster._leader_to_ask} won the election. It had the Lease in its log, so "
            "pod-a’s next renewal succeeded.",
        )
    text = "No: Raft’s new leader has the Lease in its log, and *pod-a keeps renewing it*. What if pod-a dies?"
    with film.move(text, "Kill pod-a", "Nobody renews the Lease now. Watch pod-b."):
        electors.crash("pod-a")
        electors.run_until(lambda: electors["pod-b"].works)
        pods.sell()
        film.sum_up(
            "pod-b takes over, and prints seat 15 for Cleo.",
            "Nobody told pod-b that pod-a had crashed. Once it had seen no renewal for 15 s, it wrote its own name "
            "into the Lease.",
        )


def same_crash_twice() -> Film:
    """Return the crash of Raft's leader with the election restriction, and then without it."""
    film = _crash_with_the_rule()
    text = "Raft has a new leader, and *pod-a still leads*. What if *voters did not compare logs*?"
    film.cut_to(_crash_without_the_rule(), text, "Turn the rule off")
    return film


def _crash_with_the_rule() -> Film:
    electors = free_lease(lock=_IN_AN_ANNOTATION)
    pods = TwoPods(electors)
    film = Film(electors.cluster, pods)
    electors.start("pod-a")
    film.open("Today, pod-a starts first.", "Whichever pod has the Lease may print the tickets.")

    text = "Can a crash make etcd forget who may print? First, *let pod-a take the Lease*."
    with film.move(text, "Take the Lease", "Just then, one of etcd’s servers is down."):
        _take_lease_without_s3(electors)
        film.sum_up(
            "pod-a has the Lease, but S3 does not know that.",
            "While S3 was down, S1 and S2 stored pod-a’s entry, and that majority committed it. Now S3 is back.",
        )
    text = "pod-a’s entry is committed, but *S3 was down, and has missed it*. Now crash Raft’s leader."
    with film.move(text, "Crash S1", "S3 asks for votes first."):
        _let_s3_ask_to_replace_s1(electors.cluster)
        film.sum_up(
            "S2 refuses to vote for S3.",
            "S1 crashed, and S3 asked for votes first. But S3 lacks pod-a’s entry, so its log is behind S2’s.",
        )
    text = "*Voters compare logs*, so S3 cannot win without pod-a’s entry. Let S2 try, and then start pod-b."
    with film.move(text, "Go on", "S2 wins. What does pod-b read?"):
        _finish_election(electors.cluster)
        electors.start("pod-b")
        _run_until_answered(electors)
        pods.sell()
        film.sum_up(
            "Only pod-a prints seat 14.",
            "S2 won the election, and copied pod-a’s entry to S3. So pod-b read “pod-a”, and stays on standby.",
        )
    return film


def _crash_without_the_rule() -> Film:
    electors = free_lease(["election restriction"], _IN_AN_ANNOTATION)
    pods = TwoPods(electors)
    film = Film(electors.cluster, pods, "Rule off: voters do not compare logs")
    electors.start("pod-a")
    _take_lease_without_s3(electors)
    film.open("pod-a has the Lease, as before.", "Again, S3 has missed its entry.")

    text = "Everything is as before, except that *a server without the entry can now win*."
    with film.move(text, "Crash S1 again", "Watch pod-a’s entry on S2."):
        _let_s3_ask_to_replace_s1(electors.cluster)
        _finish_election(electors.cluster)
        film.sum_up(
            "S2 erases pod-a’s committed entry.",
            "S1 crashed, and S2 voted for S3 without comparing logs. S3 won, and S2 copied its log, in which the "
            "Lease is free.",
        )
    text = "S3 won, and overwrote the entry. *etcd now says that the Lease is free*, but nobody tells pod-a."
    with film.move(text, "Start pod-b", "What does pod-b read this time?"):
        electors.start("pod-b")
        electors.run_until(lambda: electors["pod-b"].works)
        pods.sell()
        film.sum_up(
            "Two tickets. One seat.",
            "pod-b read that the Lease was free, and took it. pod-a still believes that it leads, so both printed "
            "seat 14.",
        )
    return film


def _take_lease_without_s3(electors: Electors) -> None:
    electors.cluster.crash("S3")
    electors.run_until(lambda: electors["pod-a"].works)
    electors.run(_UNTIL_ANSWERED_S)
    electors.cluster.restart("S3")


def _let_s3_ask_to_replace_s1(cluster: Cluster) -> None:
    """Crash S1, let the timer of S3 run out first, and stop when S2 has decided on its vote."""
    cluster.crash("S1")
    cluster.timeout("S3")
    cluster.run_until(lambda: cluster["S2"].current_term == cluster["S3"].current_term)


def _finish_election(cluster: Cluster) -> None:
    cluster.run_until(leader=True)
    cluster.run(50)  # until the new leader has repaired its follower's log
