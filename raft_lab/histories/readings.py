"""Judge a history from a file, for `raft-lab check-history`. A file may not name its type of object or its first value.

If the history is only linearizable for an unusual object or first value, an error names the options that decide.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.first_values import values_observed, with_unknown_first_values
from raft_lab.histories.formats.edn import atom
from raft_lab.histories.history import History
from raft_lab.histories.linearizability import BUDGET, Linearizability, NilMeaning, check_linearizable
from raft_lab.histories.models.catalog import MODELS
from raft_lab.histories.models.choosing import model_for
from raft_lab.histories.models.model import Model
from raft_lab.histories.operation import Operation
from raft_lab.histories.texts import value_text

_VERSIONED = "versioned register"
_MODELS_WITH_FIRST_VALUES = ("register", "key-value store", "counter", _VERSIONED)
_LOOSER_MODELS = {"lock": "mutex", "queue": "unordered queue"}


class _Alternative(NamedTuple):
    """A more lenient way to read a file, and the command-line options that choose the usual way and this one."""

    model: Model
    strict_option: str
    lenient_option: str


def judge(
    history: History, name: str = "", initial: str | None = None, budget: int = BUDGET, nil: NilMeaning | None = None
) -> Linearizability:
    """Check a history from a file.

    Args:
        history: the history.
        name: the name of a model in `MODELS`. By default, the operations decide.
        initial: the first value of every key, as it is typed on the command line. With "nil", keys start without a
            value, and reads of nil count. With "as-read", the first reads show the first values.
        budget: how many steps each search may make.
        nil: what a read of nil means; see `check_linearizable`.

    Raises:
        HistoryError: if the history has no results or no beginning, if `initial` does not suit the model, or if the
            verdict depends on an option that was not given.
    """
    if not history.operations:
        raise HistoryError("the history contains no operations, so it proves nothing")
    if initial == "nil" and nil is None:
        nil = "empty"
    if nil == "empty":
        history = replace(history, nil_is_unknown=False)
    model = MODELS[name]() if name else model_for(history)
    check = partial(check_linearizable, history, budget=budget, nil=nil)
    verdict = check(model) if initial is None else _judge_with_initial(history, model, initial, check)

    is_unclear = verdict.linearizable is None and verdict.reason
    if is_unclear or verdict._why_it_shows_nothing:
        raise HistoryError(str(verdict))
    if verdict.linearizable is False and initial is None:
        alternative = _alternative_to(model, history, model_was_chosen=bool(name))
        if alternative is not None:
            _refuse_if_it_matters(alternative, verdict)
    return verdict


def _judge_with_initial(
    history: History, model: Model, initial: str, check: Callable[[Model], Linearizability]
) -> Linearizability:
    if model.name not in _MODELS_WITH_FIRST_VALUES:
        raise HistoryError(f"a {model.name} always starts empty: leave out --initial")
    if initial == "as-read":
        # Try the usual first value first. If it explains the history, no other one is needed.
        verdict = check(model)
        if verdict.linearizable is not False:
            return verdict
        return check(with_unknown_first_values(history, model.name))
    if model.name == _VERSIONED:
        if initial != "nil":
            raise HistoryError("a versioned register starts with a version and a value: use --initial as-read")
        return check(model)  # it starts without a value anyway
    make_model = MODELS[model.name]
    return check(make_model(_first_value(history, initial)))


def _first_value(history: History, typed: str) -> Any:
    """Return the value that the user means. A result that looks like it decides whether 0 is a number or a text."""
    for operation in history.operations:
        if value_text(operation.result) == typed:
            return operation.result
    return atom(typed) if typed else ""


def _alternative_to(model: Model, history: History, model_was_chosen: bool) -> _Alternative | None:
    """Return a more lenient model that the file's author may have meant, if there is one."""
    if model.name in _MODELS_WITH_FIRST_VALUES:
        strict_option = f"--initial {_assumed_first_value(model, history)}"
        return _Alternative(with_unknown_first_values(history, model.name), strict_option, "--initial as-read")
    if model.name in _LOOSER_MODELS and not model_was_chosen:
        looser = _LOOSER_MODELS[model.name]
        return _Alternative(MODELS[looser](), f"--model {model.name}", f"--model '{looser}'")
    return None


def _assumed_first_value(model: Model, history: History) -> str:
    if history.start is not None:
        return str(history.start)
    return "0" if model.name == "counter" else "nil"


def _refuse_if_it_matters(alternative: _Alternative, verdict: Linearizability) -> None:
    """Raise an error instead of a negative verdict, unless the history is wrong for the more lenient model, too."""
    if check_linearizable(verdict.history, alternative.model, budget=verdict.budget).linearizable is False:
        return
    reason = verdict.reason
    if write := _refused_write(verdict):
        reason += f" ({write.client}'s {write} was refused before that.)"
    raise HistoryError(
        f"{reason} Whether that is possible depends on something the file does not say. With "
        f"{alternative.strict_option}, the history is not linearizable. With {alternative.lenient_option}, it may be."
    )


def _refused_write(verdict: Linearizability) -> Operation | None:
    """Return a refused write of a value that the impossible operation has read. Perhaps that write did happen."""
    read = verdict.impossible
    if read is None or read.returned is None:
        return None
    for key, value in values_observed(read):
        for write in verdict.history.operations:
            is_refused_source = write.failed and (write.key, write.argument) == (key, value)
            if is_refused_source and write.called <= read.returned:
                return write
    return None
