"""A hosted page does what a long-lived object would do, and works wherever a `Server` does."""

import copy
import pickle
from collections import defaultdict

import pytest

from one_page.written_pages import SAFE, WRONG, page_with, stormy_run
from raft_lab import ActionRefused, Cluster, Command, RaftLabError, Server, Shop, as_server, explore, fuzz, without
from raft_lab.check.directed_runs import directed
from raft_lab.check.fuzz.generation.random_run import scenario
from raft_lab.one_page import Raft
from raft_lab.one_page.declaration import HANDLERS
from raft_lab.one_page.host import hosted
from raft_lab.one_page.wire import plain_message
from raft_lab.raft.own_messages import handler_of
from raft_lab.raft.state import Receive
from raft_lab.sim.narration.narrator import narrate
from raft_lab.view.lab.encoding.badge import badge_of
from raft_lab.view.lab.encoding.servers import encode_server
from sim.explanation_facts import is_true

PAGES = SAFE | WRONG
SEEDS = [pytest.param([1], marks=pytest.mark.slow), pytest.param(range(2, 4), marks=pytest.mark.nightly)]


class Recorder:
    """A host that only notes what it is asked to do."""

    def __init__(self, entries_per_message):
        self.entries_per_message = entries_per_message
        self.calls = defaultdict(list)

    def __getattr__(self, name):
        return lambda *arguments: self.calls[name].append(copy.deepcopy(arguments))


def data_of(page):
    return {name: value for name, value in vars(page).items() if name != "host" and not callable(value)}


def compare_with_long_lived_objects(page, seed):
    run = stormy_run(as_server(page), seed)
    host = Recorder(1 if run.server.rules_on else 100)
    peers = {name: [other for other in run.start.servers if other != name] for name in run.start.servers}
    objects = {name: page(name, list(peers[name]), host) for name in peers}
    originals = {}
    for before, action, done in run.steps(150):
        name = action.actor
        if action.verb == "crash":
            saved = {field: getattr(objects[name], field) for field in page.persistent}
            vars(objects[name]).clear()
            objects[name].__init__(name, list(peers[name]), host)
            vars(objects[name]).update(saved)
        if action.verb not in ("deliver", "timeout", "heartbeat", "propose"):
            continue
        live, host.calls = objects[name], defaultdict(list)
        event = Receive(action.message) if action.verb == "deliver" else action.event
        if action.verb == "deliver":
            m = copy.deepcopy(originals[action.message])
            live.on_any_message(m)
            getattr(live, handler_of(type(m).__name__))(action.message.src, m)
        elif action.verb == "propose":
            live.on_client_request(Command(event.op, event.client, event.seq))
        else:
            getattr(live, handler_of(type(event).__name__))()
        sent = sorted(host.calls["send"], key=lambda arguments: arguments[0])
        assert [(m.dst, plain_message(run.server._declared, m)) for m in done.sent] == sent
        originals.update(zip(done.sent, (message for _, message in sent), strict=True))
        assert bool(done.timer_reset) == bool(host.calls["reset_election_timer"])
        reference = Server(before.servers[name])
        for _, command in host.calls["apply"]:
            if isinstance(command, Command):
                reference.apply_command(command)
        assert done.world.servers[name].machine == reference.machine
        rebuilt = run.server(done.world.servers[name])
        rebuilt._build()
        assert data_of(rebuilt._instance.object) == data_of(live)


@pytest.mark.sample(5)
@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.parametrize("name", PAGES)
def test_a_page_does_what_a_long_lived_object_does(name, seeds):
    for seed in seeds:
        compare_with_long_lived_objects(page_with(*PAGES[name]), seed)


@pytest.mark.sample(5)
@pytest.mark.parametrize("seeds", SEEDS)
@pytest.mark.parametrize("name", ["ours", "a saved commit index", *WRONG])
def test_the_lab_tells_only_true_facts_about_a_page(name, seeds):
    server = as_server(page_with(*PAGES[name]), Shop)
    for seed in seeds:
        for move in stormy_run(server, seed).steps(150):
            sentence = narrate(*move)
            assert [fact for fact in sentence.facts if not is_true(fact, *move)] == [], sentence.text


def with_an_order(server, size=3):
    cluster = Cluster(size, server=server)
    cluster.run_until(leader=True)
    cluster.order("Ben", seat=14)
    cluster.run(120)
    return cluster


@pytest.mark.sample(5)
@pytest.mark.slow
@pytest.mark.parametrize("name", SAFE)
def test_the_shop_sells_tickets_at_every_stage(name):
    page = page_with(*SAFE[name])
    for count, size in ((2, 3), (3, 3), (6, 3), (6, 1), (8, 3)):
        cluster = with_an_order(hosted(page, Shop, list(HANDLERS)[:count]), size)
        assert cluster.world.customers.tickets("Ben")
        assert not cluster.violations


@pytest.mark.parametrize("name", ["helpers", "own fields in messages", "defaultdicts", "an enum of roles"])
def test_a_saved_run_opens_with_the_same_code_in_a_new_class(name, tmp_path):
    cluster = Cluster.at(with_an_order(as_server(page_with(*SAFE[name]), Shop)).world)
    cluster.timeout("S1")
    cluster.lab()
    cluster.run(30)
    cluster.save(tmp_path / "run.json")
    again = Cluster.load(tmp_path / "run.json", as_server(page_with(*SAFE[name]), Shop))
    assert again.world.servers == cluster.world.servers


def test_a_shared_run_says_which_class_it_needs_unless_the_page_is_ours():
    ours, server = with_an_order(as_server(Raft, Shop)), as_server(page_with(*SAFE["own fields in messages"]), Shop)
    theirs = with_an_order(server)
    assert Cluster.from_share(ours.share()).world == ours.world == pickle.loads(pickle.dumps(ours.world))
    assert Cluster.from_share(theirs.share(), server).world == theirs.world
    with pytest.raises(RaftLabError, match=r"Cluster.from_share\(text, as_server\(Raft, Shop\)\)"):
        Cluster.from_share(theirs.share())
    assert (badge_of(ours.now), badge_of(theirs.now)) == ("Raft on one page", "your code")


def test_the_lab_shows_own_fields_until_other_servers_take_over():
    cluster = with_an_order(as_server(Raft, Shop))
    assert encode_server(cluster["S3"], cluster.now)["extra"] == {"votes": "{'S1', 'S3'}"}
    cluster.swap(Server)
    assert not cluster["S3"].extra


def test_a_retry_counts_once_and_what_figure_2_lacks_is_refused():
    cluster = Cluster(3, server=as_server(Raft))
    cluster.run_until(leader=True)
    for seq in (0, 1, 1):
        cluster.propose("add x 1", client="alice", seq=seq)
    cluster.run(50)
    cluster.read("S3", how="local")
    assert "x = 1." in cluster.now.sentence.text
    cluster.read("S3")
    assert "has only commands and local reads" in cluster.now.sentence.text
    cluster.transfer_leadership("S1")
    assert "has no leadership transfer" in cluster.now.sentence.text
    with pytest.raises(ActionRefused, match="has no snapshots"):
        cluster.compact("S3")
    with pytest.raises(ActionRefused, match="has fixed members"):
        cluster.reconfigure(add=["S4"])
    with pytest.raises(RaftLabError, match="its rules are in its own code"):
        without(as_server(Raft), "durable vote")


@pytest.mark.slow
def test_explore_and_fuzz_accept_our_page(only_directed_runs):
    only_directed_runs(directed.rivals, directed.ordinary_day)
    report = explore(Cluster(3, server=as_server(Raft)), states=1000, reads=1)
    assert not (report.difference)
    assert not (report.counterexample)
    assert not (report.failure)
    assert report.refused == ("reads",)
    assert not fuzz(as_server(Raft), seeds=3, progress=False).is_wrong


def test_fuzz_skips_a_scenario_that_needs_another_design():
    assert scenario("late_short_request", as_server(page_with(*SAFE["a pipeline at heartbeats"]))) is None


@pytest.mark.nightly
@pytest.mark.at_night(1)
@pytest.mark.parametrize("name", SAFE)
def test_fuzz_accepts_every_safe_design(name):
    report = fuzz(as_server(page_with(*SAFE[name])), seeds=8, progress=False)
    assert not report.is_wrong, report


@pytest.mark.nightly
@pytest.mark.parametrize("name", ["forgets its vote", "entries twice", "applies twice"])
def test_fuzz_finds_a_mistake(name):
    assert fuzz(as_server(page_with(*WRONG[name])), seeds=range(20), findings=1, progress=False).is_wrong
