"""The edges of the tape: its first and last step, deleted steps, copies, and what a file keeps of it."""

import copy
import json
import pickle

import pytest
from IPython.lib.pretty import pretty

from raft_lab import Cluster, RaftLabError, Server, TraceError, UnknownName
from raft_lab.kube import Electors
from raft_lab.kv import Clients, KVServer
from raft_lab.kv.clients.call import Patience
from raft_lab.sim.actions import Instruct, Propose, Timeout
from raft_lab.sim.cluster.history import step_code
from raft_lab.sim.recording import Record
from raft_lab.sim.saved import links, share, trace
from raft_lab.sim.saved.values import encode
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.tape import Step, Violation
from sim.test_bad_input import resealed


def branched() -> Cluster:
    """Steps 1 and 2 begin two branches. Step 3 follows step 1, has a name, and the cluster is back at step 1."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.back()
    cluster.step()
    cluster.goto(1)
    cluster.crash("S2")
    cluster.name(" without S2 ")
    cluster.back()
    return cluster


def outline(cluster: Cluster) -> tuple:
    tape = cluster.tape
    steps = [(s.id, s.parent and s.parent.id, s.action, s.timed, s.world, s.schedule, s.violations) for s in tape]
    return steps, cluster.now.id, tape.names, [step.id for step in cluster.branches], cluster.origin


def test_the_tape_ends_with_its_last_step():
    cluster = branched()
    assert cluster.goto(3).id == 3
    for number in (-1, 4, 5, "1", 1.5):
        with pytest.raises(UnknownName, match=f"there is no step {number!r}; the tape holds steps 0 to 3$"):
            cluster.goto(number)
    for number in (-1, 4, 5):
        with pytest.raises(IndexError, match=r"the tape holds steps 0 to 3$"):
            cluster.tape[number]
    other = Cluster(3)
    for _ in range(5):
        with pytest.raises(UnknownName, match="a step of another cluster"):
            cluster.goto(other.step())


def test_forward_goes_one_step_along_the_branch_that_was_repeated_last():
    cluster = branched()
    cluster.goto(2)
    cluster.back()
    cluster.timeout("S1")
    cluster.back()
    assert (cluster.forward().id, cluster.forward().id, cluster.back().id) == (1, 3, 1)


def test_a_name_has_up_to_80_characters_and_a_blank_one_removes_it():
    cluster = branched()
    assert cluster.name("x" * 80, 2).id == 2
    assert cluster.tape.names == {3: "without S2", 2: "x" * 80}
    cluster.name("  ", 3)
    assert list(cluster.tape.names) == [2]


def test_a_step_names_each_earlier_change_of_the_rules_with_its_end():
    cluster = Cluster(1)
    for rule, on in [
        ("no-op", False),
        ("no-op", True),
        ("durable vote", False),
        ("durable vote", True),
        ("no-op", False),
    ]:
        cluster.switch(rule, on)
    assert [step.modified for step in cluster.history] == [
        "",
        "without no-op",
        "without no-op until step 2",
        "without durable vote; without no-op until step 2",
        "without no-op until step 2; without durable vote until step 4",
        "without no-op; without durable vote until step 4",
    ]


def test_a_rule_that_is_still_off_has_no_end():
    cluster = Cluster(1)
    cluster.switch("no-op", False)
    assert cluster.switch("durable vote", False).modified == "without no-op, without durable vote"
    assert cluster.switch("no-op", True).modified == "without durable vote; without no-op until step 3"


def test_code_names_a_message_by_its_position_only_if_its_kind_is_not_enough():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.timeout("S1")
    cluster.drop(cluster.messages[2])
    cluster.drop("S1", "S2")
    cluster.step()
    assert cluster.code().splitlines()[3:] == [
        "cluster.drop(cluster.messages[2])",
        "cluster.drop('S1', 'S2')",
        "cluster.step()",
    ]
    assert (step_code(cluster.tape.start), step_code(cluster.now)) == ("", "cluster.step()")


def test_code_names_the_kind_of_a_message_that_is_the_only_one_of_its_kind():
    cluster = Cluster(3)
    for name in ("S1", "S2", "S2"):
        cluster.timeout(name)
    assert step_code(cluster.deliver("S1", "S2")) == "cluster.deliver('S1', 'S2')"
    assert step_code(cluster.drop(cluster.messages[-1])) == "cluster.drop('S2', 'S1', 'RequestVoteReply')"
    assert step_code(cluster.drop("S1", "S3")) == "cluster.drop('S1', 'S3')"


def test_a_cell_breaks_a_steps_sentence_between_words():
    step = Cluster(3).timeout("S1")
    lines = pretty(step).splitlines()
    assert (" ".join(lines), len(lines)) == (repr(step), 2)
    assert len(lines[0]) <= 88 < len(f"{lines[0]} {lines[1].split()[0]}")


def test_without_clients_their_requests_count_as_a_users_and_instructions_are_left_out():
    start = last = Cluster(1).now
    request, instruction = Propose("S1", "a"), Instruct("client", "run")
    for action, timed in [(Timeout("S1"), True), (instruction, False), (Timeout("S1"), True), (request, True)]:
        last = Step(last.id + 1, last, action, timed, start.transition, start.schedule)

    def moves(**options):
        return [getattr(move, "action", move) for move in last.moves(**options)]

    assert (moves(), moves(with_clients=True)) == ([2, request], [1, instruction, 2])
    assert (step_code(last.parent.parent), share.part(last.parent.parent)) == ("", None)


def test_violations_with_the_same_name_and_reason_are_equal_and_print_only_these():
    plain, detailed = Violation("One Vote", "why"), Violation("One Vote", "why", ("S1",), "kind", "entry", "failure")
    assert (detailed, repr(detailed), str(detailed)) == (plain, repr(plain), "One Vote is broken: why")


# --- Deleted steps --------------------------------------------------------------------------------------


def test_old_steps_are_deleted_in_blocks_of_256_and_the_others_keep_their_numbers(tmp_path):
    cluster = Cluster(1)
    cluster.timeout("S1")
    cluster.read(name="old")
    last_to_go = cluster.step(253)
    cluster.name("gone")
    first = cluster.step()
    cluster.name("kept")
    cluster.step(3)
    assert not cluster.let_go(keep=5)
    assert cluster.let_go(keep=4)
    assert not cluster.let_go(keep=0)

    assert ([step.id for step in cluster.history], len(cluster.tape)) == ([256, 257, 258, 259], 260)
    assert (cluster.tape.start, cluster.tape.names, cluster.world.ghosts.reads) == (first, {256: "kept"}, {})
    assert (cluster.tape.children(last_to_go), cluster.tape.onward(last_to_go)) == ([], None)
    assert "the steps before step 256 were deleted" in cluster.code()
    assert "its beginning was deleted" in links.why_no_link(first)
    with pytest.raises(UnknownName, match="no step 255; the tape holds steps 256 to 259"):
        cluster.goto(last_to_go)
    assert (cluster.goto(first).id, cluster.forward(3).id, outline(copy.copy(cluster))) == (256, 259, outline(cluster))

    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json")
    assert (loaded.now.id, loaded.tape.names, loaded.differs) == (3, {0: "kept"}, "")


def test_no_step_is_deleted_that_a_later_one_follows():
    cluster = branched()
    assert not cluster.tape.let_go(cluster.tape[2], cluster.now)
    assert not cluster.tape.let_go(cluster.tape[1], cluster.now)
    assert outline(cluster) == outline(branched())


# --- Copies ---------------------------------------------------------------------------------------------


@pytest.mark.parametrize("copied", [copy.copy, copy.deepcopy, lambda cluster: pickle.loads(pickle.dumps(cluster))])
def test_a_copy_has_the_same_run_but_is_independent(copied):
    cluster, heard = branched(), []
    cluster.on_change(lambda: heard.append("original"))
    other = copied(cluster)
    other.on_change(lambda: heard.append("copy"))
    assert outline(other) == outline(cluster)
    assert other.forward() is other.tape[3] is not cluster.tape[3]
    other.restart("S2")
    other.name("only in the copy")
    assert (outline(cluster), heard) == (outline(branched()), ["copy"] * 3)


def test_a_proposal_that_is_copied_along_belongs_to_the_copy():
    cluster = Cluster(2)
    cluster.elect("S1")
    proposal = cluster.propose("a")
    other, its_proposal = copy.deepcopy((cluster, proposal))
    other.deliver_all()
    assert (proposal.status, its_proposal.status) == ("pending", "committed")


# --- Files ----------------------------------------------------------------------------------------------


def test_a_file_keeps_branches_names_violations_and_the_present_step(tmp_path):
    cluster = branched()
    cluster.switch("one vote per term", on=False)
    cluster.timeout("S3")
    cluster.deliver("S1", "S2")
    broken = cluster.deliver("S3", "S2")
    cluster.goto(2)
    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json")
    assert (outline(loaded), loaded.differs, loaded.clients, loaded.was_live) == (outline(cluster), "", None, False)
    assert "S2" in loaded.tape[broken.id].violations[0].servers
    assert json.loads((tmp_path / "run.json").read_bytes())["version"] == 7


def test_a_file_with_clients_brings_them_back(tmp_path):
    Clients(Cluster(1)).cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json")
    assert (loaded.clients is not None, loaded.was_live) == (True, True)
    loaded.clients.patience = Patience(7)
    other = copy.copy(loaded)
    assert (other.clients is not loaded.clients, other.clients.patience) == (True, Patience(7))


def of_version_1(path, *steps: tuple, cursor: int) -> Cluster:
    """Open a file that has only actions. Each step is its parent and its action, and is named after its number."""
    start = Cluster(2).now
    content = {
        "format": trace.FORMAT, "version": 1, "origin": "", "seed": 4, "timing": encode(start.schedule.timing),
        "behaviour": {"class": "Server", "rules": [], "without": []}, "world": encode(start.world),
        "steps": [
            {"parent": parent, "verb": action.verb, "action": encode(action), "timed": False, "now_us": 0}
            for parent, action in steps
        ],
        "names": [[number, str(number)] for number in range(1, len(steps) + 1)], "cursor": cursor, "outcome": "",
    }  # fmt: skip
    path.write_text(resealed(content), encoding="utf-8")
    return Cluster.load(path)


@pytest.mark.parametrize(("cursor", "now"), [(1, 1), (3, 2)])
def test_an_old_file_opens_up_to_the_step_that_can_no_longer_be_repeated(tmp_path, cursor, now):
    steps = (0, Timeout("S1")), (0, Timeout("S2")), (2, Propose("S1", "a", seq=1))
    cluster = of_version_1(tmp_path / "run.json", *steps, cursor=cursor)
    assert (cluster.now.id, cluster.tape.names, len(cluster.branches)) == (now, {1: "1", 2: "2"}, 2)
    assert cluster.differs.startswith("Step 3 can no longer be repeated")
    with pytest.raises(TraceError, match="would lose a part"):
        cluster.save(tmp_path / "run.json")
    assert cluster.tape.start.schedule == Schedule.begin(Cluster(2).world, 4, cluster.schedule.timing)


@pytest.mark.parametrize(
    ("parent", "why"),
    [(0, "step 2 repeats another one"), (-1, "not before it"), (2, "not before it"), (3, "not before it")],
)
def test_each_step_of_a_file_is_new_and_follows_an_earlier_one(tmp_path, parent, why):
    with pytest.raises(RaftLabError, match=why):
        of_version_1(tmp_path / "run.json", (0, Timeout("S1")), (parent, Timeout("S1")), cursor=0)


@pytest.mark.parametrize(
    ("text", "why"), [('{"form', "was it cut short"), ('{"format":"x"}', "not a run"), ("{}", "not a run")]
)
def test_a_file_that_ends_within_its_first_words_was_cut_short(tmp_path, text, why):
    (tmp_path / "run.json").write_text(text, encoding="utf-8")
    with pytest.raises(TraceError, match=why):
        Cluster.load(tmp_path / "run.json", Server)


def test_an_old_file_with_an_unknown_action_names_it(tmp_path):
    with pytest.raises(TraceError, match="its step 1 is 'record', but there is no such action"):
        of_version_1(tmp_path / "run.json", (0, Record(Cluster(1)["S1"], "", "")), cursor=0)


@pytest.mark.parametrize("with_clients", [True, False])
def test_a_file_has_the_instructions_to_clients_only_if_it_is_saved_with_them(tmp_path, with_clients):
    pods = Electors(Cluster(1, server=KVServer))
    cluster = pods.cluster
    cluster.run_until(leader=True)
    pods.start("a")
    cluster.name("instructed")
    pods.run(0.1)
    cluster.save(tmp_path / "run.json", with_clients=with_clients)
    loaded = Cluster.load(tmp_path / "run.json")

    kept = [step for step in cluster.history if with_clients or not isinstance(step.action, Instruct)]
    assert any(isinstance(step.action, Propose) and step.timed for step in kept)
    assert [(step.action, step.timed) for step in loaded.history] == [
        (step.action, step.timed if with_clients else step.is_by_servers) for step in kept
    ]
    assert (loaded.world, loaded.differs) == (cluster.world, "")
