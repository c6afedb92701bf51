"""Translate between the lab's commands, such as "set x 1", and the requests and answers of Maelstrom's clients."""

from typing import Any, NamedTuple

from raft_lab.base.words import printable
from raft_lab.sim.external import REFUSED
from raft_lab.tools.programs.lines.fields import Fields, plain_spelling


class RequestForm(NamedTuple):
    """The first word of the lab's command for a request, and the fields of the request that follow this word."""

    verb: str
    fields: tuple[str, ...]


REQUESTS = {  # by the type of the message
    "write": RequestForm("set", ("key", "value")),
    "read": RequestForm("get", ("key",)),
    "cas": RequestForm("cas", ("key", "from", "to")),
}

# The results of requests, other than values that were read
OK = "ok"
NO_VALUE = "no value"
ANOTHER_VALUE = "another value"

_RESULT_OF_ERROR = {20: NO_VALUE, 22: ANOTHER_VALUE}  # Maelstrom's key-does-not-exist and precondition-failed
_REFUSALS = (1, 10, 11, 12, 14, 21, 30)  # Maelstrom's other definite errors: the request will never take effect
_INDEFINITE_ERRORS = (0, 13)  # Maelstrom's timeout and crash: the request may still take effect
_FIRST_OWN_ERROR = 1000  # programs may define codes from here on, and these are always indefinite


def request_of(command: str) -> dict[str, str] | None:
    """Return the body of the message for a command such as "set x 1" or "write x 1", or None if there is none."""
    for kind, form in REQUESTS.items():
        words = command.split(maxsplit=len(form.fields))
        if len(words) == 1 + len(form.fields) and words[0] in (form.verb, kind):
            return {"type": kind, **dict(zip(form.fields, words[1:], strict=True))}
    return None


def command_in(request: Fields, kind: str) -> str:
    """Return the lab's command for a request of this type."""
    form = REQUESTS[kind]
    values = [str(request.values.get(name)) for name in form.fields]
    return printable(" ".join([form.verb, *values]))


def result_of(body: dict[str, Any]) -> str | None:
    """Return what an answer tells the client, in the words of `Program.apply`.

    Return `REFUSED` if it promises that the request has no effect, and None if it leaves that open.
    """
    answer = Fields(body)
    match plain_spelling(body["type"]):
        case "error":
            code = answer.get("code", 0)
            return REFUSED if code in _REFUSALS else _RESULT_OF_ERROR.get(code)
        case "readok":
            value = answer.values.get("value")
            return NO_VALUE if value in (None, "") else printable(str(value))
        case "writeok" | "casok":
            return OK
    return None


def is_refusal(body: dict[str, Any]) -> bool:
    """Return whether a program refuses a request with this answer, if it writes the answer at once and nothing else."""
    no_code = -1  # an error without a code is a refusal, too
    code = Fields(body).get("code", no_code)
    is_indefinite = code in _INDEFINITE_ERRORS or code >= _FIRST_OWN_ERROR
    return body["type"] == "error" and code not in _RESULT_OF_ERROR and not is_indefinite
