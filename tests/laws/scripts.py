"""Random scripts of public calls. A failing test prints its script, so that you can paste it into a notebook."""

import random
import warnings

from raft_lab import RaftLabError

IMPORTS = """\
from raft_lab import KV, Cluster, Electors, KVServer, Timing
from raft_lab.kube import Delete, Get
from raft_lab.kv import Put, value, version"""


class Script:
    """Lines of Python that run one after the other. Their variables are its attributes, as in `script.cluster`."""

    def __init__(self, seed):
        self.seed = seed
        self.random = random.Random(seed)
        self.variables = {}
        self.run(IMPORTS)

    def __getattr__(self, name):
        return self.variables[name]

    def pick(self, *choices):
        return self.random.choice(choices)

    def run(self, line):
        print(line)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", UserWarning)  # random calls are often pointless
            exec(line, self.variables)

    def attempt(self, line):
        """Run a line, and return whether it has worked. Only an error that explains itself is acceptable."""
        try:
            self.run(line)
        except RaftLabError as error:
            print(f"# {error!r}")
            if "still false" in str(error):  # the call has hung
                raise
            return False
        return True


# Each of these functions returns one random line.


def any_server(script):
    cluster = script.cluster
    return repr(script.pick(*cluster.servers, cluster.leader or "S1"))


def fault(script):
    one, other = any_server(script), any_server(script)
    return "cluster." + script.pick(
        f"crash({one})",
        f"pause({one})",
        f"partition([{one}])",
        f"cut({one}, {other})",
        f"compact({one})",
        f"timeout({one})",
        f"elect({one})",
        f"drop({one})",
        f"set_latency({one}, {other}, {script.pick(None, 30)})",
        "stall(100)",
    )


def repair(script):
    world = script.cluster.world
    restarts = [f"restart({name!r})" for name in sorted(world.crashed)]
    wakes = [f"wake({name!r})" for name in sorted(world.paused)]
    return "cluster." + script.pick(*restarts, *wakes, "heal()")


def change_of_members(script):
    cluster = script.cluster
    learners = sorted(cluster[cluster.leader or "S1"].configuration.learners)
    grow = f"add={learners}" if learners else f"learners=['S{len(cluster.servers) + 1}']"
    shrink = f"remove=[{any_server(script)}], single={script.pick(False, False, True)}"
    return f"changes.append(cluster.reconfigure({script.pick(grow, grow, shrink)}))"


def travel(script):
    return "cluster." + script.pick(
        f"back({script.pick(1, 3, 20, 60)})",
        f"forward({script.pick(1, 20)})",
        f"goto({script.pick(*script.cluster.branches).id})",
    )


def passing_time(script):
    return "cluster." + script.pick("run(7)", "run(30)", "run(400)", "run(seconds=0.9)", "step()")


def meddling(script):
    if not script.cluster.messages:
        return "cluster.switch('pre-vote', True)"
    verb = script.pick("duplicate", "delay", "hold", "release", "drop", "deliver")
    return script.pick(f"cluster.{verb}(cluster.messages[-1])", "cluster.deliver_all()")


def request(script):
    server = script.pick(None, None, any_server(script))
    number = len(script.writes)
    write = f"writes.append(cluster.propose('set k{number} {number}', {server}))"
    read = f"reads.append(cluster.read({server}))"
    return script.pick(
        write, write, write, read, f"transfers.append(cluster.transfer_leadership({any_server(script)}))"
    )


def call_on_keys(script):
    client, key = script.pick("store", "store", "at_s1"), repr(script.pick("k0", "k1", "k2"))
    text = repr(str(len(script.cluster.tape)))
    return script.pick(
        f"{client}.put({key}, {text})",
        f"{client}.put({key}, {text}, lease=leases[-1])",
        f"{client}.get({key}, serializable={script.pick(False, True)})",
        f"{client}.delete({key})",
        f"{client}.txn(version({key}) == 0, Put({key}, {text}))",
        f"{client}.txn(value({key}) > '5', Put({key}, {text}))",
        f"with store.lock({text}, ttl=2): store.put({key}, {text})",
    )


def call_on_handles(script):
    return script.pick(
        "leases.append(store.lease(2))",
        "leases[-1].keep_alive()",
        "leases[-1].let_go()",
        "leases[-1].revoke()",
        "watches.append(store.watch('k0'))",
        "watches.append(at_s1.watch('k1', revision=1))",
        "watches[-1].cancel()",
        f"elections[{script.pick(0, 1)}].campaign('me')",
        f"elections[{script.pick(0, 1)}].proclaim('still me')",
        f"elections[{script.pick(0, 1)}].resign()",
    )


def action_on_pods(script):
    pod = repr(script.pick("a", "b", "c", script.electors.leader or "a"))
    return script.pick(
        *(f"electors.{verb}({pod})" for verb in ("stop", "crash", "delete", "resume", "cut", "mend", "write")),
        f"pods.append(electors.start({pod}))",
        f"pods.append(electors.restart({pod}))",
        f"electors.start({pod}, lease_duration=1)",  # client-go refuses that
        f"electors.pause({pod}, {script.pick(1, 3)})",
        f"electors.set_clock({pod}, speed=0.8)",
        f"electors.fail_api(1, {script.pick('errors', 'hangs', 'refuses')!r})",
        f"sent.append(electors.send({script.pick('Get', 'Delete')}('leases', 'default', 'demo')))",
        "electors.run(2)",
        "electors.back(0.5)",
        "electors.undo()",
        "electors.to_present()",
    )


ON_ANY_CLUSTER = [fault, fault, repair, repair, change_of_members, change_of_members, travel, travel, meddling]
ON_ANY_CLUSTER += [passing_time] * 4
