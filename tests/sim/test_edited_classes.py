"""After a rewind or a load, the code and the invariants of today run. What was saved is still shown."""

import random

import pytest

from raft_lab import INVARIANTS, ActionRefused, Cluster, Server, invariant


@pytest.fixture(autouse=True)
def standard_invariants():
    standard = list(INVARIANTS)
    yield
    INVARIANTS[:] = standard


def two_candidates(cluster):
    cluster.timeout("S1")
    cluster.timeout("S2")
    cluster.deliver_all()
    return len(cluster.violations)


def new_class(**members):
    return type("Mine", (Server,), members)


def run_of(cluster):
    return [(step.action, step.time_ms, repr(step.world.servers), step.violations) for step in cluster.history]


def test_a_loaded_run_shows_what_was_saved_but_new_steps_have_the_new_bug(tmp_path):
    cluster = Cluster(3, server=new_class())
    two_candidates(cluster)
    cluster.save(tmp_path / "run.json")
    broken = new_class(may_vote_for=lambda *_: True)

    loaded = Cluster.load(tmp_path / "run.json", broken)
    assert run_of(loaded) == run_of(cluster)
    assert "in step 3, S2 " in loaded.differs
    loaded.goto(0)
    assert two_candidates(loaded) == two_candidates(Cluster(3, server=broken)) > 0
    assert len(loaded.branches) == 2


def test_a_new_invariant_is_checked_after_going_back():
    cluster = Cluster(3)
    cluster.run(500)
    cluster.goto(0)
    invariant("No Leader", lambda world: not any(server.is_leader for server in world.servers.values()))
    new = Cluster(3)
    cluster.run(500), new.run(500)
    assert run_of(cluster) == run_of(new)
    assert cluster.violations


def test_the_same_code_adds_no_branch(tmp_path):
    server = new_class(volatile={"seen": []}, on_restart=lambda self: self.seen.append({"b": 1, "a": 2}))

    def play(cluster):
        cluster.elect("S1"), cluster.crash("S2"), cluster.restart("S2"), cluster.propose("set x 1")
        return cluster.run(300)

    cluster = Cluster(12, server=server)
    last = play(cluster)
    cluster.save(tmp_path / "run.json")
    for again in (cluster, Cluster.load(tmp_path / "run.json", server)):
        again.goto(0)
        assert (play(again).id, len(again.branches), again.differs) == (last.id, 1, "")


@pytest.mark.parametrize("rules", [(), ("check-quorum",)])
def test_a_new_branch_from_step_0_has_todays_first_values_also_in_its_file(rules, tmp_path):
    def may_vote_for(self, candidate):
        return self.votes > 1 or Server.may_vote_for(self, candidate)

    server = new_class(durable={"votes": 1}, may_vote_for=may_vote_for)
    cluster = Cluster(3, server=server, rules=rules)
    assert two_candidates(cluster) == 0
    server.durable = {"votes": 2}
    cluster.goto(0)
    new = Cluster(3, server=server, rules=rules)
    assert two_candidates(cluster) == two_candidates(new) > 0
    assert run_of(cluster)[1:] == run_of(new)[1:]

    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json", server)
    assert (run_of(loaded), bool(loaded.differs)) == (run_of(cluster), True)


def test_a_class_that_now_begins_with_other_timers_needs_a_new_cluster():
    server = new_class()
    cluster = Cluster(3, server=server)
    cluster.step()
    server.may_campaign = lambda self: self.id == "S3"
    cluster.back()
    with pytest.raises(ActionRefused, match="create a new cluster"):
        cluster.step()


def count(_server, data, _op):
    return {"count": data.get("count", 0) + 1}, "done"


EDITS = {
    "only the data": {"apply": lambda _, data, _op: ({"count": data.get("count", 0) + 2}, "done")},
    "only a type": {"apply": lambda _, data, _op: ({"count": data.get("count", 0) + 1.0}, "done")},
    "only a reply": {"apply": lambda *arguments: (count(*arguments)[0], "other")},
    "a program that fails": {"apply": lambda _, data, op: (data[op], None)},
    "a handler that fails": {"on_request_vote": lambda *_: 1 / 0},
    "only a timer": {"may_campaign": lambda _: True},
    "a first value": {"volatile": {"unused": 1}},
    "the first data": {"first_data": {"count": 0}},
}


@pytest.mark.parametrize("edit", EDITS.values(), ids=EDITS)
def test_each_kind_of_edit_is_noticed_and_no_saving_loses_the_run(edit, tmp_path):
    file = tmp_path / "run.json"
    original = {"apply": count, "volatile": {"unused": 0}, "may_campaign": lambda self: self.id != "S3"}
    cluster = Cluster(3, server=new_class(**original))
    cluster.run(500), cluster.propose("go"), cluster.run(200)
    cluster.save(file)

    edited = Cluster.load(file, new_class(**original | edit))
    assert edited.differs
    assert run_of(edited) == run_of(cluster)
    edited.save(file)
    restored = Cluster.load(file, new_class(**original))
    assert (run_of(restored), restored.differs) == (run_of(cluster), "")


def test_a_harmless_edit_is_no_difference_and_prints_nothing(tmp_path, capsys):
    def on_request_vote(self, m):
        print("asked by", m.src)
        Server.on_request_vote(self, m)

    cluster = Cluster(3, server=new_class())
    cluster.run(500)
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json", new_class(on_request_vote=on_request_vote)).differs == ""
    assert capsys.readouterr().out == ""


def test_a_new_server_after_deleted_steps_is_no_difference(tmp_path):
    cluster = Cluster(3)
    cluster.elect("S1"), cluster.run(200), cluster.elect("S2"), cluster.run(4000)
    assert cluster.let_go(20)
    cluster.boot("S4")
    cluster.save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").differs == ""


class Notebook:
    """A user's cells. Each edit is in force from some call on, so a new cluster can repeat the calls with theirs."""

    def __init__(self):
        settings = self.settings = {"votes_twice": False}

        class Mine(Server):
            volatile = {"asked": {}}

            def may_vote_for(self, candidate):
                self.asked[candidate] = self.asked.pop(candidate, 0) + 1
                return settings["votes_twice"] or super().may_vote_for(candidate)

        self.server, self.standard = Mine, list(INVARIANTS)

    def edit(self, votes_twice, batch, increment, highest_term):
        self.settings["votes_twice"] = votes_twice
        self.server.max_entries_per_message = batch
        self.server.apply = lambda _, data, op: ({op: data.get(op, 0) + increment}, None)
        INVARIANTS[:] = self.standard
        if highest_term:
            invariant("Low", lambda world: all(one.current_term <= highest_term for one in world.servers.values()))


def compete(cluster):
    for name in [name for name in cluster if not cluster[name].is_leader]:
        cluster.timeout(name)
    cluster.deliver_all()


def write_twice(cluster):
    for name in [name for name in cluster if cluster[name].is_leader] * 2:
        cluster.propose("go", server=name)


CALLS = (compete, write_twice, lambda cluster: cluster.run(120), lambda cluster: cluster.step(4))


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(20))
def test_any_mix_of_rewinds_files_and_edits_gives_what_a_new_cluster_gives(seed, tmp_path):
    dice, notebook = random.Random(seed), Notebook()
    edits = (False, 64, 1, 0)
    notebook.edit(*edits)
    cluster = Cluster(3, server=notebook.server, seed=seed)
    done, undone = [], []  # each is the step before a call, the call, and the edits at that time
    for _ in range(25):
        match dice.choice(["call", "call", "call", "rewind", "edit", "load"]):
            case "call":
                call = undone.pop(0)[1] if undone else dice.choice(CALLS)
                done.append((cluster.now.id, call, edits))
                call(cluster)
            case "rewind" if done:
                kept = dice.randrange(len(done))
                done, undone = done[:kept], done[kept:]
                cluster.goto(undone[0][0])
            case "edit":
                edits = (dice.random() < 0.3, dice.choice([1, 64]), dice.choice([1, 2]), dice.choice([0, 0, 1, 2]))
                notebook.edit(*edits)
            case "load":
                cluster.save(tmp_path / "run.json")
                cluster = Cluster.load(tmp_path / "run.json", notebook.server)

    new = Cluster(3, server=notebook.server, seed=seed)
    for _, call, edits in done:
        notebook.edit(*edits)
        call(new)
    assert run_of(cluster) == run_of(new)
