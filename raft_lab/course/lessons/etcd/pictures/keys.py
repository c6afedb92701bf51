"""Stories in which requests to etcd become entries in Raft's log."""

from collections.abc import Callable, Sequence

from raft_lab.course.pictures.stack.clients import TwoWorkers, WatchingPage
from raft_lab.course.pictures.stack.film import Film
from raft_lab.course.staging.directing import Stuck
from raft_lab.kv import KVServer
from raft_lab.raft import Server
from raft_lab.sim import Cluster, Timing
from raft_lab.sim.traits import ServerTraits
from raft_lab.view.lab.encoding.badge import badge_of

# All messages take equally long, so none overtakes another. The timeouts are etcd's.
_TIMING = Timing(latency_us=(5_000, 5_000), heartbeat_us=100_000, election_timeout_us=(1_000_000, 2_000_000))
_ETCDS_RULES = ["pre-vote", "check-quorum", "commit notice"]
_UNTIL_ALL_KNOW_MS = 50
_UNTIL_TIMEOUT_MS = 7_100
_PATIENCE_MS = 5_000


def led_by_s1(*, rules: Sequence[str] = (), without: Sequence[str] = (), server: type[Server] = KVServer) -> Cluster:
    """Return three servers of etcd, with these rules turned on and off. S1 leads. A page keeps to its own rules."""
    if not (isinstance(server, type) and issubclass(server, KVServer)):
        raise TypeError(f"server must be KVServer, or a page as in as_server(Raft, KVServer), not {server!r:.100}")
    optional_rules = () if ServerTraits(server).is_page else rules
    cluster = Cluster(3, server=server, timing=_TIMING, rules=optional_rules, without=without)
    cluster.elect("S1")
    wait_for(cluster, "the followers do not hear from S1", lambda: all(cluster[name].leader_id for name in cluster))
    return cluster


def wait_for(cluster: Cluster, or_else: str, is_done: Callable[[], object]) -> None:
    """Let as much time pass as the engine needs for a commit. A page may need more, until `is_done` returns true."""
    for _ in range(_PATIENCE_MS // _UNTIL_ALL_KNOW_MS):
        cluster.run(_UNTIL_ALL_KNOW_MS)
        if is_done():
            return
    raise Stuck(f"The story cannot go on with these servers: {or_else}.")


def run_until_appended(cluster: Cluster, count: int) -> None:
    """Let time pass until the leader has appended this many more entries."""
    leader = cluster._leader_to_ask
    last_index = cluster[leader].log.last_index + count
    cluster.run_until(lambda: cluster[leader].log.last_index >= last_index)


def colours(*, loses_majority: bool = False, server: type[Server] = KVServer) -> Film:
    """Return the talk's demo: a page follows its key through the crash of the leader, and perhaps of a follower."""
    cluster = led_by_s1(rules=_ETCDS_RULES, server=server)
    page = WatchingPage(cluster)
    film = Film(cluster, page, badge_of(cluster.now))
    film.open("The page takes its colour from a key.", "The key is in the database etcd, and the page watches it.")

    with film.move("Ada wants a pink page. *Put that colour into the key.*", "Put pink", "Where does the put go?"):
        page.put("pink")
        run_until_appended(cluster, 1)
        film.sum_up(
            f"Ada’s put becomes entry {cluster['S1'].log.last_index}.",
            "It went to Raft’s leader, S1. No other server has it yet, so it changes nothing.",
        )
    text = "The put is *an entry in Raft’s log*. It is not committed yet, so the page has not changed."
    with film.move(text, "Send the copies", "When does the page change?"):
        _await_colour(cluster, page, "pink")
        film.sum_up(
            "The page turns pink.",
            "A majority stored the entry, so S1 committed it. Only then did etcd change the key, and tell the page.",
        )
    text = "First the commit, then the colour. But the page gets its news from S1. *What if S1 dies?*"
    with film.move(text, "Kill the leader", "Watch S2 and S3."):
        cluster.crash("S1")
        cluster.run_until(leader=True)
        wait_for(cluster, "the new leader does not apply the put", lambda: _is_applied_everywhere(cluster))
        leader = cluster._leader_to_ask
        film.sum_up(
            f"{leader} is Raft’s new leader.",
            "S1 crashed, so its heartbeats stopped. S2 and S3 are still a majority, and held an election.",
        )
    text = f"{leader} leads now, and it has the entry, so the key is still pink. *Does the page still follow?*"
    with film.move(text, "Put green", "Two of three servers are a majority."):
        page.put("green")
        _await_colour(cluster, page, "green")
        film.sum_up(
            "The page turns green.",
            "S2 and S3 both stored Ada’s put, so it is committed. The page has moved its watch to a running server.",
        )
    if loses_majority:
        _put_without_majority(film, page)
    if cluster.violations:  # then some of the sentences above are false
        raise Stuck(f"The story cannot go on with these servers. {cluster.violations[0][1].reason}")
    return film


def _await_colour(cluster: Cluster, page: WatchingPage, colour: str) -> None:
    wait_for(cluster, f"the page does not turn {colour}", lambda: page.colour == colour)


def _is_applied_everywhere(cluster: Cluster) -> bool:
    """Return whether all running servers know the leader, and have applied its whole log."""
    running = [cluster[name] for name in cluster if name not in cluster.world.crashed]
    last_index = max(state.log.last_index for state in running)
    return all(state.leader_id and state.last_applied == last_index for state in running)


def _put_without_majority(film: Film, page: WatchingPage) -> None:
    cluster = film.cluster
    [follower] = {"S2", "S3"} - {cluster._leader_to_ask}
    text = f"The page missed nothing. Now *kill {follower}, too*, and let Ada put a third colour."
    with film.move(text, f"Kill {follower}", "Can one server commit an entry?"):
        cluster.crash(follower)
        page.put("navy")
        cluster.run(_UNTIL_TIMEOUT_MS)
        film.sum_up(
            "The put of navy times out.",
            f"With {follower} down, only the leader stored the entry. One of three is no majority, so the leader "
            "could not commit, and stepped down.",
        )
    text = "Without a majority, nothing is committed, and Ada gives up. *But her entry is still in a log.*"
    with film.move(text, f"Restart {follower}", "Watch the page."):
        cluster.restart(follower)
        cluster.run_until(leader=True)
        _await_colour(cluster, page, "navy")
        film.sum_up(
            "The page turns navy.",
            f"{cluster._leader_to_ask} still had Ada’s entry. It won an election with {follower}’s vote, copied the "
            f"entry to {follower}, and committed it.",
        )


def two_transactions() -> Film:
    """Return the story in which two workers see a free seat, and only the first transaction in the log gets it."""
    cluster = led_by_s1()
    workers = TwoWorkers(cluster)
    film = Film(cluster, workers)
    film.open("Ben and Cleo both want seat 14.", "To sell it, a worker puts its customer’s name into the key.")

    text = "Two workers sell seats at the same time. *Let both look at seat 14.*"
    with film.move(text, "Let both look", "What does each worker see?"):
        workers.get("Ben")
        workers.get("Cleo")
        cluster.run(_UNTIL_ALL_KNOW_MS)
        film.sum_up("Both workers see that the seat is free.", "A read reserves nothing, and adds nothing to the log.")
    text = "With plain puts, both would now sell it. So each sends a *transaction*: “put this name, if still free”."
    with film.move(text, "Send both", "Watch the log of S1."):
        for customer in ("Ben", "Cleo"):
            workers.put_if_free(customer)
            run_until_appended(cluster, 1)
        film.sum_up(
            "Both transactions are in the log of S1.",
            "Ben’s arrived first, so it is ahead of Cleo’s. Neither is committed or checked yet.",
        )
    text = "In a log, *one entry must come first*. etcd checks and carries out one after the other."
    with film.move(text, "Commit them", "Is the seat still free for the second entry?"):
        cluster.run(_UNTIL_ALL_KNOW_MS)
        film.sum_up(
            "Ben gets seat 14, and Cleo gets no ticket.",
            "etcd checked Ben’s entry first, found the seat free, and wrote his name. At Cleo’s entry, the seat was "
            "taken.",
        )
    return film
