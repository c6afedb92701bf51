"""The proxy for a capstone's page. The check runs here, and asks the page's process for every step."""

import functools
from typing import Any, ClassVar, cast

from raft_lab.check.compare.situations.situation import Crash
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.proxies.asking import Asker
from raft_lab.course.proxies.protocol import ProxyRequest, Rules, StepInput, Variant
from raft_lab.one_page.host import Hosted
from raft_lab.raft import Event, Log, Outcome, Server, State
from raft_lab.raft.relatives.fixed_members import FixedMembers
from raft_lab.sim.shop.server import Shop


class _RemoteShop(FixedMembers, Shop):
    """A shop whose servers run a page in another process.

    Attributes:
        sandbox: the connection to that process.
        variant: which of the page's classes of servers this stands for.
    """

    sandbox: ClassVar[Asker]
    variant: ClassVar[Variant]

    volatile: ClassVar = Hosted.volatile
    promises: ClassVar = Hosted.promises
    leaves_out: ClassVar = Hosted.leaves_out

    @classmethod
    def initial(cls, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        """See `Server.initial`. It is the same for all pages."""
        return Hosted.initial(id, log, current_term, voted_for)

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """See `Server.step`."""
        return cls.sandbox.outcome_of(StepInput(Rules(cls.rules_off, cls.rules_on), state, event, now, cls.variant))

    @classmethod
    def crashed(cls, state: State) -> State:
        """Ask for a crash as if it were a step, because the page decides what survives it."""
        return cls.step(state, cast(Event, Crash())).state


class PageProxy(PageAnswer):
    """Forwards each public method of `PageAnswer` to the process that has the page.

    Args:
        name: the name of the student's class.
        sandbox: the connection to that process.
    """

    def __init__(self, name: str, sandbox: Asker) -> None:
        self._name = name
        self._sandbox = sandbox
        self._shops: dict[Variant, type[Server]] = {}
        for method in vars(PageAnswer).keys() - vars(PageProxy).keys():
            if not method.startswith("_"):
                setattr(self, method, functools.partial(self._forward, method))

    def _forward(self, method: str, *arguments: Any, **options: Any) -> Any:
        return self._sandbox.value(ProxyRequest.PAGE, method, arguments, options)

    def server(self, stage: int, entries_per_message: int) -> type[Server]:
        """See `PageAnswer.server`."""
        variant = (stage, entries_per_message)
        if variant not in self._shops:
            attributes = {
                "__module__": __name__,
                "sandbox": self._sandbox,
                "variant": variant,
                "max_entries_per_message": entries_per_message,
            }
            self._shops[variant] = type(self._name, (_RemoteShop,), attributes)
        return self._shops[variant]
