"""Let one name in a class mean different things to different answers. The code that uses the name decides."""

import sys
from collections import defaultdict
from collections.abc import Mapping, Sequence
from types import FrameType
from typing import Any

from raft_lab.guard.student_code import student_code
from raft_lab.raft import Server


class Callers:
    """Finds out to which of some answers the running code belongs."""

    def __init__(self, answers: Sequence[type[Server]]) -> None:
        self._codes = [student_code(answer).codes for answer in answers]  # kept, so that no id is used again
        self._authors: dict[int, list[type[Server]]] = defaultdict(list)
        for answer, codes in zip(answers, self._codes, strict=True):
            for code in codes.values():
                self._authors[id(code)].append(answer)

    def answer_in(self, frame: FrameType | None) -> type[Server] | None:
        """Return the answer whose code runs in a frame, or None. If answers share that code, its caller decides."""
        answer = None
        while frame is not None and (authors := self._authors.get(id(frame.f_code))):
            answer = authors[0]
            if len(authors) == 1:
                break
            frame = frame.f_back
        return answer


class RenamedField:
    """A server's field that is stored under another name.

    Attributes:
        name: that name.
    """

    def __init__(self, name: str) -> None:
        self.name = name

    def __get__(self, server: Server | None, cls: type[Server]) -> Any:
        return self if server is None else getattr(server, self.name)


class SharedName:
    """A method, constant or field that is not the same for all answers.

    Args:
        callers: finds the answer that uses the name.
        meanings: what the name means in the code of some answers.
        otherwise: what it means in all other code.
    """

    def __init__(self, callers: Callers, meanings: Mapping[type[Server], Any], otherwise: Any) -> None:
        self._callers = callers
        self._meanings = meanings
        self._otherwise = otherwise

    def __set_name__(self, cls: type[Server], name: str) -> None:
        self._name = name

    def _meaning_in(self, frame: FrameType) -> Any:
        answer = self._callers.answer_in(frame)
        return self._meanings.get(answer, self._otherwise) if answer else self._otherwise

    def __get__(self, server: Server | None, cls: type[Server]) -> Any:
        member = self._meaning_in(sys._getframe(1))
        return member.__get__(server, cls) if hasattr(type(member), "__get__") else member

    def __set__(self, server: Server, value: Any) -> None:
        member = self._meaning_in(sys._getframe(1))
        if isinstance(member, property):
            member.__set__(server, value)
        else:
            vars(server)[member.name if isinstance(member, RenamedField) else self._name] = value
