"""How share lines and links spell each action and setting."""

import hashlib
from dataclasses import replace

import pytest

from raft_lab import ActionRefused, Cluster, Paxos, Server, Shop, TraceError, with_quorums, with_rules
from raft_lab.base.files import Unreadable
from raft_lab.check.search.memo import MemoizedServer
from raft_lab.sim.actions import Arguments, Instruct, Propose
from raft_lab.sim.saved import links, share
from raft_lab.sim.saved.action_text import action_text, read_action
from raft_lab.sim.saved.class_table import MODULES, SERVERS
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.sim.saved.pasted import line_in
from raft_lab.sim.saved.server_classes import name_without_quorums, saved_name, server_named, servers_by_name
from raft_lab.sim.saved.violations import with_servers
from raft_lab.sim.tape import Violation


def two_elections() -> Cluster:
    """S1 has asked S2 and S3 for their votes twice. Its first request to S3, the second message, is lost."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.drop("S1", "S3")
    cluster.timeout("S1")
    return cluster


ACTIONS = {
    "deliver:S1>S3": lambda c: c.deliver("S1", "S3"),
    "deliver:S1>S2#1": lambda c: c.deliver(c.messages[0]),
    "drop:S1>S2#3": lambda c: c.drop(c.messages[1]),
    "hold:S1>S3": lambda c: (c.duplicate("S1", "S3"), c.hold("S1", "S3")),
    "delay:S1>S3:1500": lambda c: c.delay("S1", "S3", ms=1.5),
    "propose:S1:set+x+1": lambda c: c.propose("set x 1", "S1"),
    "propose:S1:a%3Ab:Ben": lambda c: c.propose("a:b", "S1", client="Ben"),
    "propose:S1::Ben:2": lambda c: c.propose("", "S1", client="Ben", seq=2),
    "propose:S1:{%22is%22%3A": lambda c: c.propose('{"is":', "S1"),
    "read:S1:r": lambda c: c.read("S1", name="r"),
    "read:S1:r:local": lambda c: c.read("S1", name="r", how="local"),
    "set_latency:S1:S2:0": lambda c: c.set_latency("S1", "S2", None),
    "set_latency:S1:S2:2000:yes": lambda c: c.set_latency("S1", "S2", 2, one_way=True),
    "partition:S1,S3|S2": lambda c: c.partition({"S3", "S1"}),
    "heal": lambda c: (c.cut("S1", "S2"), c.heal()),
    "swap": lambda c: c.swap(Server),
    "swap:server~Shop:rules~pre-vote:without~no-op": lambda c: c.swap(Shop, rules="pre-vote", without="no-op"),
}


@pytest.mark.parametrize("text", ACTIONS)
def test_an_action_is_its_verb_and_the_fields_that_it_needs(text):
    cluster = two_elections()
    ACTIONS[text](cluster)
    step = cluster.now
    assert action_text(step) == share.part(step) == text
    assert read_action(text, {"Server": Server})(step.parent) == step.action


@pytest.mark.parametrize(
    ("text", "fields"),
    [
        ("set_latency:S1:S2:5:no", ("S1", "S2", 5, False)),
        ("stall:-5", (-5,)),
        (f"stall:{'9' * 20}", (10**20 - 1,)),
        ("reconfigure:S1:S1,S2::yes", ("S1", {"S1", "S2"}, set(), True)),
    ],
)
def test_the_fields_of_an_action_are_read_by_their_types(text, fields):
    assert tuple(vars(read_action(text, {})(Cluster(1).now)).values()) == fields


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("deliver:S1>S2", "more than one message"),
        ("deliver:S1>S2#2", "no message"),
        ("deliver:S2>S1", "no message"),
        ("cut:S1", "should say src, dst"),
        ("cut:S1:S2:S3", "should say src, dst"),
        ("stall:1.5", "expected a whole number"),
        (f"stall:{'9' * 21}", "expected a whole number"),
        ("swap:rules~pre-vote:x", "should say which rules"),
    ],
)
def test_an_unclear_action_is_refused(text, why):
    with pytest.raises(Unreadable, match=why):
        read_action(text, {"Server": Server})(two_elections().now)


def test_a_command_that_cannot_be_kept_is_refused():
    cluster = Cluster(1, server=type("Mine", (Server,), {"commands": (complex,)}))
    cluster.propose(0.5j, "S1")
    with pytest.raises(TraceError, match="a complex cannot be saved"):
        cluster.share()


SETTINGS = {
    "3;seed=0": lambda: Cluster(3),
    "S2,S1;seed=-4": lambda: Cluster(["S2", "S1"], seed=-4),
    "%312;seed=0": lambda: Cluster(["12"]),
    "a%2Cb,c+d;seed=0": lambda: Cluster(["a,b", "c d"]),
    "2;seed=0;server=Paxos": lambda: Cluster(2, server=Paxos),
    "3;seed=0;server=Shop-elect-3-commit-1": lambda: Cluster(3, server=with_quorums(Shop, elect=3, commit=1)),
    "2;seed=0;rules=pre-vote,slow+disk": lambda: Cluster(2, rules=["pre-vote", "slow disk"]),
    "2;seed=0;without=durable+vote": lambda: Cluster(2, without=["durable vote"]),
    "3;seed=0;logs=S1:1.a+b,2.no-op|S3:1.a+b": lambda: Cluster(
        3, logs={"S1": [(1, "a b"), (2, "no-op")], "S3": [(1, "a b")]}
    ),
}


@pytest.mark.parametrize("text", SETTINGS)
def test_a_line_has_the_settings_that_are_not_the_usual_ones(text):
    cluster = SETTINGS[text]()
    assert share.part(cluster.now) == f"raft-lab:4;{text}"
    again = Cluster.from_share(f"raft-lab:1;{text}")
    assert (again.world, again.schedule, again.origin) == (cluster.world, cluster.schedule, cluster.origin)


def test_a_line_without_a_seed_has_seed_0():
    assert Cluster.from_share("raft-lab:1;3").seed == 0


def test_rules_that_belong_to_a_class_are_not_settings():
    class Mine(with_rules(Server, "pre-vote")):
        pass

    assert share.part(Cluster(1, server=Mine).now) == "raft-lab:4;1;seed=0;server=Mine"


@pytest.mark.parametrize(
    ("settings", "why"),
    [
        ("logs=S1:1", "a log looks like"),
        ("logs=S1:x.y", "a log looks like"),
        ("from=1AAAA;logs=S1:1.x", "no setting 'logs'"),
        ("from=0AAAA", "has version '0'"),
        ("zoom=1;colour=2", "no setting 'colour'"),
        ("seed=1=2", "seed is '1=2'"),
        ("step:0", "no action 'step:0'"),
        ("step:x", "no action 'step:x'"),
        ("end=12345", "cut short"),
    ],
)
def test_a_malformed_setting_is_named(settings, why):
    with pytest.raises(TraceError, match=why):
        Cluster.from_share(f"raft-lab:1;3;{settings}")


def test_a_line_still_opens_if_its_logs_would_need_two_leaders_in_a_term():
    line = "raft-lab:1;2;seed=3;logs=S1:1.a,3.c|S2:2.b,2.b,3.d"
    with pytest.raises(ValueError, match="no run can produce"):
        Cluster(2, logs={"S1": [(1, "a"), (3, "c")], "S2": [(2, "b"), (2, "b"), (3, "d")]})
    cluster = Cluster.from_share(line)
    assert (cluster["S2"].log.last_index, cluster.seed) == (3, 3)


def test_only_a_cluster_at_its_very_beginning_is_new():
    waited = Cluster(3).run(1)
    falling_terms = replace(Cluster(1, server=Paxos, logs={"S1": [(2, "a"), (1, "b")]}).world, behaviour=Server)
    by_hand = map(Cluster.at, (Cluster(3).cut("S1", "S2").world, falling_terms))
    for cluster in (Cluster.resume(waited.world, waited.schedule), *by_hand):
        assert ";from=1" in share.part(cluster.now)


def test_the_lab_puts_a_line_together_from_the_parts_of_its_steps():
    cluster = Cluster(3)
    crash, timer = cluster.crash("S1"), cluster.step()
    assert (share.part(crash), share.part(timer)) == ("crash:S1", "")
    line = f"{share.part(cluster.tape.start)};crash:S1;step:1;{share.ending(timer)}"
    assert Cluster.from_share(line).differs == ""
    assert Cluster.from_share(line.replace("step:1", "step:2")).differs


def test_a_line_with_clients_notices_a_change_that_ends_in_the_same_terms_and_indexes():
    cluster = Cluster(3)
    cluster.propose("set x 1", "S1")
    line = cluster.share(with_clients=True)
    assert Cluster.from_share(line).differs == ""
    for other in "23456789":
        with pytest.raises(TraceError, match="lost or changed"):
            Cluster.from_share(line.replace("x+1", f"x+{other}"))
    with pytest.raises(TraceError, match="lost or changed"):
        Cluster.from_share(line[:-1])
    old = Cluster.from_share(line.replace("raft-lab:4", "raft-lab:1"))  # version 1 has no hash of the line
    assert (old.now.action, old.differs) == (Propose("S1", "set x 1"), "")


def test_a_way_can_switch_rules():
    cluster, follower = Cluster(1), Cluster(1)
    cluster.switch("pre-vote", on=True)
    follower.follow_way(cluster.share_way())
    assert follower.world == cluster.world


def test_a_cluster_that_starts_with_your_class_has_no_link():
    assert "needs the class Mine" in links.why_no_link(Cluster(1, server=type("Mine", (Server,), {})).now)


def test_a_way_must_lead_to_the_same_state():
    cluster = Cluster(3)
    cluster.timeout("S1")
    assert cluster.share_way().startswith("raft-lab-way:2;timeout:S1;end=")
    with pytest.raises(TraceError, match="no longer ends as it did"):
        Cluster(4).follow_way(cluster.share_way())
    with pytest.raises(TraceError, match="It is a whole run"):
        Cluster(3).follow_way(cluster.share())


@pytest.mark.parametrize("text", ["raft-lab:x;3", "raft-lab-wax:1;3", "a:1;3", "z:1;3"])
def test_a_text_that_resembles_nothing_gets_no_advice(text):
    for read in (Cluster.from_share, Cluster(3).follow_way):
        with pytest.raises(TraceError, match=r"and a version(\. It is a whole run.*)?$") as caught:
            read(text)
        assert ("whole run" in str(caught.value)) == (text.startswith("raft-lab:") and read.__name__ == "follow_way")


@pytest.mark.parametrize(
    ("text", "shown"), [("x" * 60, "x" * 60), ("a" * 40 + "b" * 6 + "c" * 15, "a" * 40 + "…" + "c" * 15)]
)
def test_a_long_line_is_shortened_in_an_error(text, shown):
    with pytest.raises(TraceError, match=f"the share string '{shown}' cannot be read"):
        Cluster.from_share(text)


# --- Pasted lines ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("pasted", "line"),
    [
        *((f"see {marks[0]}run:a;b{marks[1]} here", "run:a;b") for marks in ('""', "''", "``", "“”", "„“", "‘’", "«»")),
        ('"run:a" + ";b" "c" \\\n "d"', "run:a;bcd"),
        ("no such\nline", "nosuchline"),
        ("run:a;end=12ab).", "run:a;end=12ab"),
        ("run:a.", "run:a."),
        ("> run:S1\n> >S2", "run:S1>S2"),
        ("> > run:S1\n> > >S2\n> ;b", "run:S1>S2;b"),
        ("> earlier\nrun:S1\n>S2", "run:S1>S2"),
        ("-> run:S1\n>S2", "run:S1>S2"),
        ("x" * 996 + "run:a", "run:a"),
        ("x" * 997 + "run:a", "x" * 997 + "run:a"),
    ],
    ids=lambda text: text[:20],
)  # fmt: skip
def test_a_line_is_found_in_the_text_around_it(pasted, line):
    assert line_in(pasted, "run:") == line


# --- Links ----------------------------------------------------------------------------------------------


def test_a_link_spells_the_characters_that_programs_change():
    cluster = two_elections()
    cluster.deliver(cluster.messages[0])
    cluster.partition({"S1"})
    cluster.propose('{"is":', "S1")
    text, _, checksum = links.write(cluster.now).rpartition("-")
    assert ";deliver:S1/S2@1;partition:S1//S2,S3;propose:S1:?!22is!22!3A;" in text
    assert int(checksum, 16) == int.from_bytes(text.encode()) % 65521


def test_a_link_can_say_how_to_show_the_run():
    text = links.write(Cluster(3).now, view=["puzzle=p", "claim=c", "printer=yes"])
    line, view = links.read(text, OF_LINKS)
    assert (line.partition(";end=")[0], view) == (
        "raft-lab:4;3;seed=0",
        {"puzzle": "p", "claim": "c", "printer": "yes"},
    )


@pytest.mark.parametrize(
    ("text", "is_link"),
    [
        ("play.html#raft-lab:1;3", True),
        ("play.html%23RAFT-LAB%3a1", True),
        ("raft-lab:4;3;end=abcdef-1234", True),
        ("raft-lab:4;3;end=abcdef", False),
        (3, False),
    ],
)
def test_a_link_is_known_by_its_address_or_its_checksum(text, is_link):
    assert links.is_link(text) is is_link


def test_a_broken_link_is_called_a_link_and_keeps_its_reason():
    with pytest.raises(share.BadLink) as caught:
        Cluster.from_share("play.html#raft-lab:4;3")
    assert caught.value.why == "it was cut short. Copy the whole link again"


@pytest.mark.parametrize("site", ["ftp://ada.example/", "https:///course"])
def test_a_site_needs_a_web_address_with_a_host(site):
    with pytest.raises(ValueError, match="site is an address"):
        links.address(site, "")


def test_plain_arguments_of_an_instruction_are_read_from_a_list():
    line, _ = links.read("raft-lab:1;3;instruct:pods:pause:pod-a,2.5", OF_LINKS)
    action = read_action(line.split(";")[-1], {})(Cluster(1).now)
    assert action == Instruct("pods", "pause", Arguments(("pod-a", 2.5)))


# --- Names ----------------------------------------------------------------------------------------------


def test_a_class_of_yours_keeps_its_name_unless_we_have_one_like_it():
    mine, shop, server = (type(name, (Server,), {"saved_as": "Other"}) for name in ("Mine", "Shop", "Server"))
    sized = with_quorums(shop, elect=3, commit=2)
    assert list(map(saved_name, (mine, shop, server, Shop))) == ["Mine", "your Shop", "your Server", "Shop"]
    assert saved_name(sized) == "your Shop-elect-3-commit-2"
    assert list(map(name_without_quorums, (saved_name(sized), "Shop"))) == ["your Shop", "Shop"]
    assert servers_by_name([mine, sized]) == {"Server": Server, "Mine": mine, "Shop": shop, "your Shop": shop}
    assert server_named(saved_name(sized), {"your Shop": shop}) is sized
    with pytest.raises(ValueError, match="only subclasses of Server"):
        servers_by_name([int])


def test_a_saved_violation_is_about_the_servers_that_it_names():
    saved = Violation("Election Safety", "S10 and S2's rival, a.b, both lead")
    assert with_servers(saved, ["S1", "S2", "S10", "0", "a.b", "a+b"]).servers == ("S2", "S10", "a.b")


def test_a_cluster_whose_servers_are_not_a_class_cannot_be_shared_or_switched():
    cluster = Cluster.at(replace(Cluster(1).world, behaviour=MemoizedServer(Server)))
    with pytest.raises(TraceError, match="does not begin with a new cluster"):
        cluster.share()
    with pytest.raises(TraceError, match="subclass of Server can be shared"):
        share.beginning(cluster.now)
    with pytest.raises(ActionRefused, match="not a Server class"):
        cluster.switch("no-op", on=False)


def test_the_end_of_a_link_is_a_hash_of_the_clock_and_of_each_servers_term_last_entry_and_commit_index():
    cluster = Cluster(1, logs={"S1": [(1, "a"), (2, "b"), (2, "c"), (2, "d")]})
    state = replace(cluster["S1"], current_term=7, commit_index=3, last_applied=1)
    step = Cluster.at(cluster.world.with_state(state), now_us=50).now
    assert share.ending(step) == f"end={hashlib.sha256(b'[50, [7, 2, 4, 3]]').hexdigest()[:6]}"


def test_the_names_that_saved_runs_can_contain_are_never_withdrawn():
    names = """
        Paxos OwnTerms Copy SwitchesAtOnce PrimaryAndBackup PaxosShop Shop OnePage OnePageShop KVServer RaftWithOrders
        ForgetsSessions MosShop ShopOnCall ShopWithoutADisk HastyShop JonasShop AttackedShop AttackedPaxosShop
    """
    numbered = {"TheosShop": "012345", "Suspect": "123", "SuspectShop": "123", "MosShop": "12345"}
    assert SERVERS.keys() >= {*names.split(), *(name + n for name, numbers in numbered.items() for n in numbers)}
    assert MODULES.keys() >= {*SERVERS, "Clients", "Electors", "Program", "EXTENDED", "KINDS"}
