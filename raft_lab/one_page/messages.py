"""The lab's messages, with room for the fields that a page adds. Each class has the name of the one that it extends."""

from typing import Any

from raft_lab.raft import messages as rpc


class RequestVote(rpc.RequestVote):
    """A RequestVote whose `extra` has the name and the frozen value of each further field."""

    extra: Any = ()


class RequestVoteReply(rpc.RequestVoteReply):
    """A RequestVoteReply whose `extra` has the name and the frozen value of each further field."""

    extra: Any = ()


class AppendEntries(rpc.AppendEntries):
    """An AppendEntries whose `extra` has the name and the frozen value of each further field."""

    extra: Any = ()


class AppendEntriesReply(rpc.AppendEntriesReply):
    """An AppendEntriesReply whose `extra` has the name and the frozen value of each further field."""

    extra: Any = ()


EXTENDED: dict[str, Any] = {
    kind.__name__: kind for kind in (RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply)
}
