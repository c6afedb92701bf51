"""The words that a state machine has for its commands and answers. They never change what a server does."""

from typing import Any


class Vocabulary:
    """How the lab words the commands and answers of a state machine. These are the words of the standard one.

    For words of your own, override some methods, and set `vocabulary` in your server's class. If a method fails or
    returns something else than text, the lab uses the standard words. In all methods, `op` is a command's operation.

    Example:
        >>> from raft_lab import Cluster, Server
        >>> from raft_lab.raft.vocabulary import Vocabulary
        >>> class Diary(Vocabulary):
        ...     def name(self, op):
        ...         return f"the note on {op.split()[1]}"
        ...
        ...     def asking(self, op):
        ...         return f"Ada writes a note on {op.split()[1]}"
        >>> class DiaryServer(Server):
        ...     vocabulary = Diary()
        >>> cluster = Cluster(3, server=DiaryServer)
        >>> _ = cluster.timeout("S1"), cluster.deliver_all()
        >>> cluster.propose("set Monday rain", "S1").step.sentence.headline
        'Ada writes a note on Monday at S1.'
    """

    # For the picture

    def request(self, op: Any) -> str:
        """Return `op` as a client would type it, such as "set x 1"."""
        return str(op)

    def slip(self, op: Any) -> tuple[str, str]:
        """Return two short lines that show `op` in a log, such as "x" and "= 1". The second can be empty."""
        match str(op).split(maxsplit=2):
            case ["set", key, value]:
                return key, f"= {value}"
            case ["add", key, value]:
                return key, f"append {value}"
        return str(op), ""

    def answer(self, op: Any, reply: Any) -> str:
        """Return the `reply` to `op` in a few words, such as "OK"."""
        match str(op).split(maxsplit=2):
            case ["set", _, value] if reply == value:
                return "OK"
        return "nothing" if reply is None else str(reply)

    # For sentences. If one of these returns '', the lab speaks of entries, commands and clients.

    def name(self, op: Any) -> str:
        """Return what to call `op` in the middle of a sentence, such as "Ben's order"."""
        return ""

    def asking(self, op: Any) -> str:
        """Say that a client sends `op`, such as "Ben orders seat 14". The lab adds "at S1"."""
        return ""

    def hearing(self, op: Any, reply: Any) -> str:
        """Say that the client gets the `reply` to `op`, such as "Ben gets his ticket for seat 14"."""
        return ""
