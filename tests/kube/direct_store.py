"""Run the API on etcd's state machine alone, without Raft. This is fast, and a test controls every race."""

from collections.abc import Callable

from kube.stores import Server
from raft_lab.kube.api.dispatch import answer
from raft_lab.kv import EtcdError
from raft_lab.kv.clients.process import Pause, Program
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store


class DirectStore:
    """A store that answers each request at once.

    Attributes:
        state: the store's keys and their history.
        stale: the state of a member that is behind, which answers serializable reads; None if no member is behind.
        asked: the requests and pauses of the last program.
    """

    def __init__(self) -> None:
        self.state = Store()
        self.stale: Store | None = None
        self.asked: list = []
        self._interruptions: dict[int, Callable[[], object]] = {}

    def before_request(self, number: int, act: Callable[[], object]) -> None:
        """Call `act` before the next program's request with this number, counted from 1. It may raise an error."""
        self._interruptions[number] = act

    def ask(self, request):
        """Carry out one request of etcd, and return its response."""
        if self.stale is not None and getattr(request, "serializable", False):
            _, response = apply(self.stale, request)
        else:
            self.state, response = apply(self.state, request)
        if isinstance(response, EtcdError):
            raise response
        return response

    def run(self, program: Program):
        """Run a program to its end, and return its result."""
        interruptions, self._interruptions = self._interruptions, {}
        asked = []
        resume, outcome = program.send, None
        try:
            while True:
                request = resume(outcome)
                asked.append(request)
                assert len(asked) < 100, "the program does not end"
                try:
                    interruptions.get(len(asked), lambda: None)()
                    resume, outcome = program.send, None if isinstance(request, Pause) else self.ask(request)
                except Exception as error:
                    resume, outcome = program.throw, error
        except StopIteration as end:
            return end.value
        finally:
            self.asked = asked


class DirectServer(Server):
    """The API on a `DirectStore`."""

    def __init__(self) -> None:
        super().__init__(DirectStore())

    def answer(self, request):
        """Return the whole `ApiResponse`, with its status code."""
        return self.store.run(answer(request, self.clock))

    @property
    def revision(self) -> int:
        return self.store.state.revision
