"""The messages between the grader and the process in which an answer runs.

A request is a tuple of a `ProxyRequest` and its arguments. The grader pickles all requests with one pickler, which
remembers what they have in common and sends that only once.

A reply is JSON, preceded by its length. The grader never unpickles anything from an answer. A student's code can
write any reply it likes, so the types below say what an honest process sends, and the grader still checks each field.
"""

import functools
import struct
from enum import StrEnum, auto
from typing import Any, Literal, NamedTuple, TypedDict

from raft_lab.base.errors import TOO_MUCH_WORK, FailureKind
from raft_lab.raft import Event, Server, State
from raft_lab.sim.same_outcome import are_the_same
from raft_lab.sim.shop.server import as_shop
from raft_lab.sim.switches.switching import switched

REPLY_LENGTH = struct.Struct(">I")  # the number of bytes in the reply that follows
NEW_PICKLER = None  # sent in place of a request, without a reply: later requests do not refer to earlier ones
BATCH = 50  # the number of steps that are sent in one request, if they are known beforehand

Variant = tuple[int, int]  # the arguments of `PageAnswer.server`


class Rules(NamedTuple):
    """How a check has changed the answer's class. The answer's process must do the same to the original.

    Attributes:
        off: the rules that are off.
        on: the optional rules that are on.
        is_shop: whether it has the shop's state machine.
    """

    off: tuple[str, ...] = ()
    on: tuple[str, ...] = ()
    is_shop: bool = False


class ProxyRequest(StrEnum):
    """What the grader can ask. The arguments are those of the method that replies, such as `do_steps` for STEPS.

    Attributes:
        PROTECTIONS: list the protections that are in force. The reply is a list of names.
        IMPORT_CHECKS: import the module that students got with an instructor's own lesson. The reply is None.
        FIND: find the answers in a notebook's cells, but run nothing. The reply has a `Found` for each task.
        LOAD: run the definition of one of these answers. The reply is a `Description`.
        LOAD_RECORDED: run a program that a check has recorded. The reply is a `Description`.
        STEPS: let a class of servers do some steps. The reply lists the changes or the `Failure` of each step.
        METHOD: call a method of a class of servers. The reply is a `Returned`.
        PAGE: call a method of a capstone's `PageAnswer`. The reply is a `Returned`.
        CALL: call a function. The reply is a `Returned`, or a `Started` if the function is a generator.
        SEND: resume a generator with a value, and the news of its watches. The reply is a `Returned` with a tuple:
            whether it has finished, its value, and then each watch that it has canceled.
        THROW: resume a generator with an exception. The reply is the same as for SEND.
        OBSTACLE: say what made the answer fail, if that may be no mistake of its own. The reply is a sentence, or ''.
    """

    PROTECTIONS = auto()
    IMPORT_CHECKS = auto()
    FIND = auto()
    LOAD = auto()
    LOAD_RECORDED = auto()
    STEPS = auto()
    METHOD = auto()
    PAGE = auto()
    CALL = auto()
    SEND = auto()
    THROW = auto()
    OBSTACLE = auto()


class StepInput(NamedTuple):
    """Everything that determines the outcome of a server's step.

    `now` is the server's local time. Only the steps of a capstone's page have a `variant`.
    """

    rules: Rules
    state: State
    event: Event
    now: int
    variant: Variant | None = None

    def __eq__(self, other: object) -> bool:
        """Tell equal steps apart if an answer can, for example by the order of a dict."""
        return isinstance(other, StepInput) and are_the_same(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:
        return tuple.__hash__(self)


class Failure(TypedDict):
    """The reply to any request during which the answer failed.

    Attributes:
        error: the message that a notebook would show.
        kind: the `kind` of the `HandlerError`.
    """

    error: str
    kind: FailureKind | None


class Returned(TypedDict):
    """The reply to a call. `value` is the result, as `encoding.pack` writes it."""

    value: Any


class Started(TypedDict):
    """The reply to a call that returned a generator. Later requests refer to the generator by this number."""

    generator: int


class Description(TypedDict, total=False):
    """The reply to LOAD and LOAD_RECORDED: what the grader needs to know about an answer. Any key may be absent.

    Attributes:
        fingerprint: a recorded program without its names and layout, to compare it with other students' answers.
        is_steady: whether its code shows that it acts the same in every process.
        failed: the error that the answer's definition raised.
        refused: why the answer is not allowed, for example because of a module that it imports.
        kind: what the answer is.
        name: the name of the class or function.
        value: the answer itself if it is a plain value, as `encoding.pack` writes it.
        is_subclass: whether the class is derived from the exercise's base. Only then are the keys below present.
        own_methods: the methods of the base that the student has overridden.
        names_used: the names in the student's code that show a topic; see `topics_attempted`.
        is_plain: whether each step that calls none of these methods is the same as Raft's.
        impure: why the class's steps depend on more than the state and the event, or ''.
        failure_kind: the kind of the error in `failed` or `impure`.
        durable: the durable fields that the class declares, as `encoding.pack` writes them.
        volatile: the same for its volatile fields.
    """

    fingerprint: str
    is_steady: bool
    failed: str
    refused: str
    kind: Literal["class", "function", "value", "page", "challenge"]
    name: str
    value: Any
    is_subclass: bool
    own_methods: list[str]
    names_used: list[str]
    is_plain: bool
    impure: str
    failure_kind: FailureKind | None
    durable: Any
    volatile: Any


def read_failure_kind(sent: object) -> FailureKind | None:
    """Return the kind of failure in a reply. An answer may admit that it works too much, but not blame the machine."""
    return next((kind for kind in TOO_MUCH_WORK if kind == sent), None)


@functools.lru_cache(maxsize=256)
def with_rules(server: type, rules: Rules) -> type[Server]:
    """Return a class of servers with these changes."""
    return switched(as_shop(server) if rules.is_shop else server, off=rules.off, on=rules.on)
