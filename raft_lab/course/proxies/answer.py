"""The answer's end of the conversation with the grader: describe the answer, and run its steps and calls."""

from collections import defaultdict
from collections.abc import Callable, Generator, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Any

from raft_lab import HandlerError, RaftLabError, Server, State
from raft_lab.base.errors import FailureKind, failure_kind_of
from raft_lab.base.own_data import stored
from raft_lab.check.compare.differences import stepped
from raft_lab.check.compare.purity import refuse_impure
from raft_lab.check.compare.situations.situation import Situation
from raft_lab.course.challenges.agents import ProgramAgent
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.own_methods import is_plain, own_methods
from raft_lab.course.exercises.topics import topics_attempted
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.protocol import (
    Description,
    Failure,
    ProxyRequest,
    Returned,
    Rules,
    Started,
    StepInput,
    with_rules,
)
from raft_lab.course.proxies.watches import CopiedWatches, WatchNews
from raft_lab.guard import work_limit
from raft_lab.guard.explaining import explain
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.guard.student_code import student_code
from raft_lab.sim.saved import outcomes

if TYPE_CHECKING:
    from raft_lab.course.capstone.page_answer import PageAnswer

MAX_WORK = 15_000_000  # the most loop iterations and calls that an answer may need in total while it is graded


class Answerer:
    """Replies to the grader's requests about one answer, which is a class, a function or a plain value."""

    def __init__(self, answer: Any) -> None:
        self.answer = answer
        self.generators: list[Generator[Any, Any, Any]] = []  # those that calls have returned, by their numbers
        self.watches: defaultdict[int, CopiedWatches] = defaultdict(CopiedWatches)  # by their generator's number
        self.yields_instructions = False  # whether its generators are clients' programs
        self.work_allowed = work_limit.work_done() + MAX_WORK
        self.handlers: dict[ProxyRequest, Callable[..., object]] = {
            ProxyRequest.STEPS: self.do_steps,
            ProxyRequest.METHOD: self.do_method,
            ProxyRequest.PAGE: self.do_page,
            ProxyRequest.CALL: self.do_call,
            ProxyRequest.SEND: self.do_send,
            ProxyRequest.THROW: self.do_throw,
        }

    def reply(self, request: ProxyRequest, *arguments: Any) -> str:
        """Carry out a request, and return the reply as JSON."""
        try:
            return encoding.dumps(self.handlers[request](*arguments))
        except HandlerError as error:
            return encoding.dumps(Failure(error=str(error), kind=error.kind))

    def describe(self, task: Task) -> Description:
        """Return what the grader needs to make a proxy of the answer, and why the answer is refused, if it is."""
        if task.is_capstone:  # its check asks for all else, stage by stage
            return Description(kind="page", name=getattr(self.answer, "__name__", ""))
        exercise: Any = task.exercise
        self.yields_instructions = issubclass(exercise._run.agent, ProgramAgent) if task.is_played else task.is_ours
        if task.is_played:
            refusal = exercise._refusal(self.answer)
            self.answer = exercise._contestant(self.answer).converse  # the grader calls this to start each copy
            return Description(kind="challenge", refused=refusal)
        if not callable(self.answer):
            return _describe_value(self.answer)
        if isinstance(self.answer, type):
            description = _describe_class(self.answer, exercise)
        else:
            description = Description(kind="function", name=getattr(self.answer, "__name__", ""))
        if description.get("is_subclass") and hasattr(exercise, "refusal"):  # the exercise has rules of its own
            description["refused"] = exercise.refusal(self.answer)
        else:
            description["refused"] = not_allowed(self.answer)
        return description

    # Classes of servers

    def do_steps(self, steps: Sequence[StepInput], to_the_end: bool) -> list[Any]:
        """Do several steps. Stop at the first that fails, unless `to_the_end` is set."""
        replies = []
        for step in steps:
            try:
                replies.append(self._step(step))
            except HandlerError as error:
                replies.append(Failure(error=str(error), kind=error.kind))
                if not to_the_end:
                    break
        return replies

    def _step(self, step: StepInput) -> Any:
        before = encoding.thaw(step.state)

        def do_step() -> Any:  # a step limits its own work
            server: type = self._page.server(*step.variant) if step.variant else self.answer
            return stepped(with_rules(server, step.rules), Situation(before, step.event, step.now))

        return outcomes.pack_outcome(before, self._run(do_step), encoding.write)

    def do_method(self, rules: Rules, name: str, state: State, now: int, arguments: tuple[Any, ...]) -> Returned:
        """Call a method of the answer on a working copy of a state."""

        def call_method() -> Any:
            server = with_rules(self.answer, rules)(encoding.thaw(state), now)
            return getattr(server, name)(*arguments)

        return Returned(value=encoding.pack(self._run_limited(call_method)))

    # The capstone

    @cached_property
    def _page(self) -> "PageAnswer":
        from raft_lab.course.capstone.page_answer import PageAnswer  # other checks need not load the capstone

        return PageAnswer(self.answer)

    def do_page(self, method: str, arguments: tuple[Any, ...], options: dict[str, Any]) -> Returned:
        """Call a method of the `PageAnswer`, which limits the page's work itself."""
        result = self._run(lambda: getattr(self._page, method)(*arguments, **options))
        return Returned(value=encoding.pack(result))

    # Functions and generators

    def do_call(self, arguments: tuple[Any, ...]) -> Returned | Started:
        """Call a function. If it returns a generator, keep that for later requests."""
        thawed = encoding.thaw(arguments)
        result = self._run_limited(lambda: self.answer(*thawed))
        if isinstance(result, Generator):
            self.generators.append(result)
            return Started(generator=len(self.generators) - 1)
        if isinstance(result, tuple):
            result = tuple(result)  # a student's named tuple would become opaque
        return Returned(value=encoding.pack(result))

    def do_send(self, generator: int, value: Any, news: Sequence[WatchNews] = ()) -> Returned:
        """Resume a generator with the value of its `yield`. `news` says what has changed in its watches."""
        return self._resume(self.generators[generator].send, value, self.watches[generator], news)

    def do_throw(self, generator: int, error: Exception, news: Sequence[WatchNews] = ()) -> Returned:
        """Raise an exception at a generator's `yield`."""
        return self._resume(self.generators[generator].throw, error, self.watches[generator], news)

    def _resume(
        self, resume: Callable[[Any], Any], argument: Any, watches: CopiedWatches, news: Sequence[WatchNews]
    ) -> Returned:
        """Return whether the generator has finished, what it has returned or yielded, and the watches it canceled."""
        watches.update(news)
        argument = watches.restored(argument)

        def run_to_next_yield() -> tuple[bool, Any]:
            try:
                return False, resume(argument)
            except StopIteration as finished:
                return True, finished.value

        has_finished, value = self._run_limited(run_to_next_yield)
        reply = (has_finished, watches.numbered(value), *watches.canceled())
        try:
            return Returned(value=encoding.pack(reply))
        except encoding.CannotBeSent:
            if not self.yields_instructions:
                raise
            return Returned(value=encoding.pack(encoding.sendable(reply)))

    # Running the student's code

    def _run_limited(self, call: Callable[[], Any]) -> Any:
        """Like `_run`, but also limit the work of this one call, and turn numpy's values into Python's."""
        return self._run(lambda: without_numpy(work_limit.limited(self.answer, "a call", call)))

    def _run(self, call: Callable[[], Any]) -> Any:
        """Return the result of `call`, or raise a `HandlerError` for any failure."""
        if work_limit.work_done() > self.work_allowed:
            raise HandlerError(
                f"it takes too long: in total it needed more than {MAX_WORK:,} loop iterations and calls",
                kind=FailureKind.TOTAL_LIMIT,
            )
        try:
            return call()
        except (Exception, SystemExit, GeneratorExit) as error:
            raise HandlerError(error_message(error), kind=failure_kind_of(error)) from None


def error_message(error: BaseException) -> str:
    """Return an error of an answer in words, with the line in which it happened."""
    return str(error) if isinstance(error, RaftLabError) else explain(error)


def _describe_value(answer: Any) -> Description:
    try:
        return Description(kind="value", value=encoding.pack(answer))
    except HandlerError as error:
        return Description(failed=str(error))


def _describe_class(answer: type, exercise: Any) -> Description:
    """Say only what a check needs to know, so that answers that behave alike have the same description."""
    base = getattr(exercise, "base", Server)
    if not issubclass(answer, base) or not issubclass(answer, Server):
        return Description(kind="class", name=answer.__name__, is_subclass=False)
    try:
        durable = encoding.pack(stored(dict(answer.durable)))
        volatile = encoding.pack(stored(dict(answer.volatile)))
        has_a_sample = hasattr(exercise, "_sample_for_purity")  # only a `LessonExercise` has one
        refuse_impure(answer, exercise._sample_for_purity(answer) if has_a_sample else None)
        impure = ""
        failure_kind = None
    except HandlerError as error:  # the answer is refused, so its fields do not matter
        durable = volatile = encoding.pack({})
        impure = str(error)
        failure_kind = error.kind
    return Description(
        kind="class",
        name=answer.__name__,
        is_subclass=True,
        own_methods=[name for name in own_methods(answer) if hasattr(base, name)],
        is_plain=is_plain(answer, base),
        names_used=sorted(name for name in student_code(answer).names if topics_attempted([name])),
        impure=impure,
        failure_kind=failure_kind,
        durable=durable,
        volatile=volatile,
    )
