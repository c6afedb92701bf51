"""Lesson 04: the leader S1 removes itself, and counts each confirmation on the old and on the new list."""

from raft_lab import Cluster, Shop
from raft_lab.course.pictures.handle import Side, Tone
from raft_lab.course.pictures.log_rows.scene import Rail, Shot, Stretch, rows_of, rows_picture
from raft_lab.raft import Configuration
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.view.widget import Picture

_LISTS = {"old list": ("S1", "S2", "S3"), "new list": ("S2", "S3")}
_WORDS = {True: "old + new", False: "new list"}  # for a joint entry, and for the one after it
_MOMENTS = {
    "before any reply": (
        "S1 appends the joint entry, with both lists.",
        "Its own copy counts on the old list. The new list does not name S1, so there it counts for nothing.",
    ),
    "S2 confirms both lists": (
        "Two of three have the entry, but that is not enough.",
        "The old list has its majority. On the new list, only S2 counts, and a majority of two is two.",
    ),
    "S3 confirms both lists": (
        "The joint entry is committed, and S1 appends the new list.",
        "S1 now leads a cluster that it does not belong to. It goes on, because only S1 has the new list so far.",
    ),
    "S2 confirms the new list": (
        "S1 and S2 have the new list, but only S2 counts.",
        "Later elections will not ask S1, so a copy there protects nothing.",
    ),
    "S3 confirms the new list": (
        "The new list is committed, and only now does S1 step down.",
        "S2 and S3 both have the new list, so they can elect a leader without S1.",
    ),
}


def removed_leader_picture() -> Picture:
    """Return the scene in which the reader delivers the confirmations one by one."""
    cluster = scenarios.led(3, Shop)
    director = Director(cluster)
    cluster.reconfigure(remove={"S1"})
    shots = []
    for follower, caption in zip((None, "S2", "S3", "S2", "S3"), _MOMENTS.values(), strict=True):
        if follower:
            director.lose_all().attempt("heartbeat", "S1").ask("S1", follower)
        shots.append(_shot(cluster, *caption))
    words = "Ada removes the leader S1. *Drag through the replies. When can S1 stop leading?*"
    stretches = [Stretch(f"“{entry}” reaches:", 1, _LISTS["new list"]) for entry in _WORDS.values()]
    rail = Rail("Replies", list(_MOMENTS), stretches=stretches)
    return rows_picture("The leader has to go", rail, Side("Raft’s rule", words, shots), goal="saved")


def _shot(cluster: Cluster, headline: str, reason: str) -> Shot:
    leader = cluster["S1"]
    rows = rows_of(cluster.world, {"S1": "leader" if leader.is_leader else "removed"})
    for row in rows:
        for entry, (_, stored) in zip(row["entries"], cluster[row["name"]].log, strict=True):
            if isinstance(stored.value, Configuration):
                entry |= {"kind": "words", "text": _WORDS[stored.value.is_joint]}
    index = leader.log.last_index
    tally = {
        "entry": _WORDS[leader.configuration.is_joint],
        "holders": [name for name in cluster if cluster[name].log.last_index >= index],
        "lists": [
            {"name": name, "voters": list(voters), "is_asked": leader.configuration.is_joint or name == "new list"}
            for name, voters in _LISTS.items()
        ],
    }
    tone: Tone = "calm" if leader.is_leader else "saved"
    return Shot(headline, reason, {"rows": rows, "tally": tally}, cluster.world, cluster, tone)
