"""The talk's demo of etcd: put a colour into a key, kill the leader, and see whether the page still follows."""

from raft_lab.base.errors import RaftLabError
from raft_lab.kv import KV, Unknown
from raft_lab.sim import Cluster
from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.request_numbers import RequestNumbers
from raft_lab.view.site import Site

COLOURS = ("gold", "plum", "skyblue")
_UNTIL_ALL_KNOW_S = 0.1  # the followers apply a put a little later than the leader
_UNTIL_CAUGHT_UP_S = 2


class ColourDemo(Site):
    """A page that follows a key, beside the members of its etcd, with buttons to put a colour and to kill the leader.

    Time passes only during a put or a restart. So the reader sees the members without a leader after a crash.

    Args:
        cluster: simulated members of etcd. The page begins to watch its key on their leader.

    Attributes:
        cluster: those members.
    """

    _esm = Script("pictures/demo/colour_demo.js")

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self._store = KV(cluster)
        self._news = "Put a colour into the key."
        self._numbers = RequestNumbers()
        super().__init__(self._store, member=cluster.leader)
        self.on_msg(self._receive)

    def _content(self) -> Json:
        members = [_encode_member(self.cluster, name) for name in self.cluster]
        return {**super()._content(), "members": members, "colours": list(COLOURS), "news": self._news}

    def _receive(self, _widget: object, request: object, _buffers: object) -> None:
        with self.cluster.lock:
            try:
                self._news = self._perform(self._numbers.read(request))
            except RaftLabError as error:
                self._news = str(error)
            self._refresh()
            self.send(self._numbers.stamped({"type": "done"}))

    def _perform(self, request: object) -> str:
        """Do what a button asks for, and return what has happened."""
        match request:
            case {"do": "put", "colour": str(colour)} if colour in COLOURS:
                return self._put(colour)
            case {"do": "kill"} if leader := self.cluster.leader:
                self.cluster.crash(leader)
                return f"The leader {leader} is dead. Now put another colour."
            case {"do": "restart"}:
                return self._restart()
        return self._news

    def _put(self, colour: str) -> str:
        had_a_leader = self.cluster.leader is not None
        try:
            revision = self._store.put(self.key, colour).revision
        except Unknown:
            return f"The put of {colour} timed out. Its outcome is unknown."
        except RaftLabError:
            if self.cluster.leader is not None:
                raise
            return f"No majority, so no leader: {colour} is refused."
        self._store.wait(_UNTIL_ALL_KNOW_S)
        if had_a_leader:
            return f"{self.cluster.leader} committed {colour} as revision {revision}."
        return f"The new leader {self.cluster.leader} committed {colour}."

    def _restart(self) -> str:
        for name in sorted(self.cluster.world.crashed):
            self.cluster.restart(name)
        self._store.wait(_UNTIL_CAUGHT_UP_S)
        return "All members run again."


def _encode_member(cluster: Cluster, name: str) -> Json:
    """Return an `EtcdServer`; see static/types.d.ts."""
    role = "leads" if name in cluster.world._newest_leaders() else "follower"
    is_down = name in cluster.world.crashed
    return {"id": name, "what": "crashed" if is_down else role, "term": cluster.world.servers[name].current_term}
