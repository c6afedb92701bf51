"""The text of the functions that a workbench shows."""

import ast
import zlib
from pathlib import Path

from raft_lab.base.authorship import is_all_ours
from raft_lab.guard.student_code import student_code
from raft_lab.guard.tracing.source import Function, function_of, last_line_of
from raft_lab.view.payload import Json

_OF_THE_OWN_FILE = "<my_raft.py "  # see course/own_raft/program.py


class FunctionTable:
    """Numbers the functions, so that the browser gets each text only once.

    A number is a checksum. So a run that was recorded for the site agrees with the Python that takes it over.

    Args:
        unreached: the lines that no test has run, each as its file and its number.
        subject: the names of the student's methods that matter most.

    Attributes:
        encoded: the functions as JSON, by their numbers.
    """

    def __init__(self, unreached: frozenset[tuple[str, int]] = frozenset(), subject: tuple[str, ...] = ()) -> None:
        self._subject = subject
        self.encoded: dict[int, Json] = {}
        self._unreached = unreached
        self._numbers: dict[tuple[object, str, bool], int] = {}
        self._functions: dict[int, Function] = {}

    def number_of(self, function: Function, *, is_withheld: bool = False) -> int:
        """Return a function's number. Of a withheld function, the browser learns only the name."""
        key = function.code, function.code.co_filename, is_withheld
        if key not in self._numbers:
            file = "" if function.is_students else Path(function.code.co_filename).name
            encoded: Json = {"name": function.name, "file": file}
            encoded["rows"] = [] if is_withheld else self._rows_of(function)
            if function.code.co_filename.startswith(_OF_THE_OWN_FILE):
                encoded["is_in_own_file"] = True
            if function.is_students and function.name in self._subject:
                encoded["is_subject"] = True
            number = self._numbers[key] = zlib.crc32(repr(encoded).encode())
            self.encoded[number] = encoded
            if encoded["rows"]:
                self._functions[number] = function
        return self._numbers[key]

    def shown_function(self, number: int) -> Function:
        """Return the function with a number, if the browser has its text."""
        return self._functions[number]

    def numbers_in(self, server: object) -> list[int]:
        """Return the numbers of the student's functions in a class of servers, in the order of their lines."""
        if not isinstance(server, type) or is_all_ours(server):
            return []
        codes = sorted(student_code(server).codes.values(), key=lambda code: (code.co_filename, code.co_firstlineno))
        functions = (function_of(code) for code in codes if not code.co_name.startswith("<"))
        return [self.number_of(function) for function in functions if function.is_students and function.node]

    def _rows_of(self, function: Function) -> list[Json]:
        """Return the lines of a function, without its docstring, empty lines and lines with only a comment."""
        node = function.node
        if node is None:
            return []
        docstring = node.body[0] if ast.get_docstring(node) is not None else None
        rows = []
        for number in range(node.lineno, (node.end_lineno or node.lineno) + 1):
            text, statement = function.text(number), function.statements.get(number) or function.openers.get(number)
            is_docstring = docstring is not None and docstring.lineno <= number <= last_line_of(docstring)
            if number > node.lineno and (is_docstring or text.lstrip()[:1] in ("", "#")):
                continue
            row: Json = {"number": number, "text": text, "statement": statement.lineno if statement else 0}
            if (function.code.co_filename, number - function.offset) in self._unreached:
                row["is_unreached"] = True
            rows.append(row)
        return rows
