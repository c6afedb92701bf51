"""Checks for the functions that users write to ask yes-or-no questions: conditions, invariants and goals."""

import inspect
from collections.abc import Callable, Coroutine, Iterator
from functools import partial
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.sim.arguments import shown


def takes_arguments(function: Callable[..., Any], count: int) -> bool:
    """Return whether a function can be called with `count` arguments. If Python cannot tell, return True."""
    try:
        signature = inspect.signature(function, follow_wrapped=False)
    except (TypeError, ValueError):
        return True
    try:
        signature.bind(*range(count))
    except TypeError:
        return False
    return True


def why_no_answer(result: object) -> str:
    """Return why a result is not a yes or a no, although Python would count it as true. Return '' if it is one."""
    if isinstance(result, bool):
        return ""
    if isinstance(result, Coroutine):
        result.close()  # otherwise, Python warns that it was never awaited
        return "returned a coroutine instead of True or False. Write it without async"
    if isinstance(result, Iterator):
        return "returned an iterator instead of True or False. Use return all(…) or return any(…)"
    if isinstance(result, list | tuple) and result and all(isinstance(item, bool) for item in result):
        return f"returned {shown(result)} instead of True or False. Put all(…) or any(…) around it"
    if inspect.isroutine(result):
        return f"returned the function {result.__name__} instead of True or False. Did you forget to call it?"
    return ""


def condition_of[T](condition: Callable[..., Any], subject: T, name: str, example: str) -> Callable[[], bool]:
    """Return a function that tells whether the condition of a `run_until` is true now.

    Args:
        condition: what the user passed. It should be a function, which takes either `subject` or no argument.
        subject: the cluster, or the pods.
        name: what users call the subject, for error messages.
        example: an expression that would make a good condition, for error messages.

    Raises:
        ValueError: `condition` is not such a function.
    """
    advice = f"For example: run_until(lambda {name}: {example})"
    if not callable(condition):
        raise ValueError(f"run_until waits for a function to be true, not for {shown(condition)}. {advice}")
    if takes_arguments(condition, 1):
        condition = partial(condition, subject)
    elif not takes_arguments(condition, 0):
        raise ValueError(f"run_until calls the condition with one argument, the {name}. {advice}")

    def is_true() -> bool:
        result = condition()
        if why := why_no_answer(result):
            raise RaftLabError(f"the condition of run_until {why}")
        return bool(result)

    return is_true
