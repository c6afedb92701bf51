"""The two illustrated proofs, each beside the logs of a run. Their widgets need no kernel."""

from raft_lab import Cluster, Shop
from raft_lab.course.lessons.proof.pictures.contents import IllustratedProof, leader_completeness, log_matching
from raft_lab.course.lessons.proof.pictures.moments import columns_at
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

_ROUNDS_TO_REPAIR_A_LOG = 10


def log_matching_picture() -> Picture:
    """Return the proof of Log Matching. In its run, S3 gets entry 3 only after its entry 2 has been replaced."""
    mia, ben, noor = (1, "buy 7 Mia"), (2, "buy 14 Ben"), (1, "buy 1 Noor")
    cluster = Cluster(3, server=Shop, logs={"S1": [mia, ben], "S2": [mia, ben], "S3": [mia, noor]})
    cluster.timeout("S1")  # term 3 has no leader, so that entry 3 and its term have different numbers
    director = Director(cluster).lose_all().elect("S1", "S2", "S3").ask("S1", "S2").ask("S1", "S3")
    moments = {"refused": {"servers": columns_at(cluster.now, {})}}
    director.ask("S1", "S3").lose_all().order("Cleo", 15, "S1").ask("S1", "S2")
    moments["copied"] = {"servers": columns_at(cluster.now, {})}
    return _picture(log_matching(), moments)


def leader_completeness_picture() -> Picture:
    """Return the proof of Leader Completeness. Its run continues Figure 8, with an election for each case of line 5."""
    cluster = scenarios.figure_8_start(Shop)
    director = Director(cluster).attempt("restart", "S5")
    _copy_log(director, "S1", "S2")
    _copy_log(director, "S1", "S3")
    counted = [name for name in cluster if cluster[name].log == cluster["S1"].log]
    moments = {"commit": {"servers": columns_at(cluster.now, {}), "confirmed": counted}}

    _copy_log(director.order("Noor", 1, "S1"), "S1", "S4")
    moments["first election"] = {"servers": _elect(director, "S4", "S5", "S3"), "confirmed": counted}
    _copy_log(director, "S4", "S5")
    moments["second election"] = {"servers": _elect(director, "S5", "S4", "S3"), "confirmed": counted}
    return _picture(leader_completeness(), moments)


def _copy_log(director: Director, leader: str, follower: str) -> None:
    """Give one follower the leader's whole log, and lose all other messages."""
    director.lose_all().attempt("heartbeat", leader).ask(leader, follower, times=_ROUNDS_TO_REPAIR_A_LOG).lose_all()


def _elect(director: Director, candidate: str, *voters: str) -> list[Json]:
    """Elect a server, and return the columns as its voters saw them: before it wins and appends its own no-op."""
    cluster = director.cluster
    cluster.timeout(candidate)
    for voter in voters:
        director.deliver(candidate, voter)
    columns = columns_at(cluster.now, {name: cluster[name].voted_for == candidate for name in (candidate, *voters)})
    for voter in voters:
        director.deliver(voter, candidate)
    return columns


def _picture(proof: IllustratedProof, moments: Json) -> Picture:
    text = [f"{proof.name}: {proof.question}"]
    lines = []
    examples = iter(proof.examples)
    for number, (claim, parts) in enumerate(proof.lines.items(), start=1):
        text += [f"{number}. {claim}", *(f"   {part}" for part in parts)]
        lines.append({"claim": claim, "parts": [{"why": part, **next(examples)._asdict()} for part in parts]})
    data = {"name": proof.name, "question": proof.question, "lines": lines, "moments": moments}
    return Picture("course/lessons/proof/static/proof/illustrated.js", data, "\n".join(text))
