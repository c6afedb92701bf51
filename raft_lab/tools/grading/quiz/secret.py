"""The secret of a quiz. It is always generated and kept in a file, so it is never weak and never on a command line."""

import hashlib
import hmac
import re
import secrets
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole, write_whole
from raft_lab.course.quiz.codes import VERSION, PuzzleCode, content_of
from raft_lab.game.personal.puzzle import PersonalPuzzle

FILE_NAME = "secret.txt"

_PREFIX = "raft-lab-quiz"
_SECRET = re.compile(rf"{_PREFIX}-(?P<version>[0-9]{{1,3}})-(?P<key>[0-9a-f]{{32}})-(?P<check>[0-9a-f]{{4}})")
_EXPLANATION = "All puzzles of this quiz follow from the next line. Keep this file private. You need it to grade."


class Secret:
    """Derives all that differs between quizzes from 16 random bytes, the `key`. It never prints them.

    Attributes:
        quiz_tag: tells the codes of this quiz from those of others.
    """

    def __init__(self, key: bytes) -> None:
        self._key = key
        self.quiz_tag = self._derive("quiz").hex()[:8]

    def owner_tag(self, identity: str) -> str:
        """Return the part of a code that stands for a student. Without the secret, it does not tell who that is."""
        return self._derive("owner", identity).hex()[:16]

    def seed(self, owner_tag: str, place: int) -> bytes:
        """Return the seed of one student's puzzle."""
        return self._derive("seed", owner_tag, str(place))

    def sealed(self, puzzle: PersonalPuzzle, owner_tag: str, place: int) -> PuzzleCode:
        """Return the code of one student's puzzle."""
        content = content_of(puzzle)
        return PuzzleCode(place, self.quiz_tag, owner_tag, self._seal(owner_tag, place, content), content)

    def has_sealed(self, code: PuzzleCode) -> bool:
        """Return whether a code was made with this secret, and is unchanged."""
        return code.quiz == self.quiz_tag and code.seal == self._seal(code.owner, code.place, code.content)

    def _seal(self, owner_tag: str, place: int, content: str) -> str:
        return self._derive("seal", owner_tag, str(place), content).hex()[:20]

    def _derive(self, *parts: str) -> bytes:
        return hmac.digest(self._key, "\n".join([str(VERSION), *parts]).encode(), "sha256")


def create_secret(file: Path) -> None:
    """Write a new secret into a file."""
    key = secrets.token_hex(16)
    write_whole(file, f"{_EXPLANATION}\n{_PREFIX}-{VERSION}-{key}-{_check_of(key)}\n", is_private=True)


def read_secret(folder: Path) -> Secret:
    """Return the secret in the folder of a quiz.

    Raises:
        RaftLabError: there is no such file, or its secret is damaged, was not generated, or has another version.
    """
    file = folder / FILE_NAME
    try:
        found = _SECRET.search(read_whole(file).lower())
    except FileNotFoundError:
        raise RaftLabError(f"there is no file {file}. Give the folder that `assign --quiz` has made") from None
    except Unreadable as why:
        raise RaftLabError(f"{file} cannot be read: {why}") from None
    if not found or found["check"] != _check_of(found["key"]):
        raise RaftLabError(
            f"{file} has no secret that raft_lab has made, or it was changed. A secret that you choose could be "
            "guessed. Restore the file, or let `assign --quiz` make a new quiz in an empty folder"
        )
    if int(found["version"]) != VERSION:
        raise RaftLabError(f"{file} is from another version of raft_lab. Use the version that has made the quiz")
    return Secret(bytes.fromhex(found["key"]))


def _check_of(key: str) -> str:
    """Return a few digits that expose a key that was mistyped or made up."""
    return hashlib.sha256(key.encode()).hexdigest()[:4]
