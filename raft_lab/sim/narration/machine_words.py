"""Ask a state machine for its words, so that a mistake in a user's `Vocabulary` cannot break the lab."""

from collections.abc import Callable
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.words import printable
from raft_lab.raft.vocabulary import Vocabulary
from raft_lab.sim.shop.words import SeatVocabulary
from raft_lab.sim.traits import ServerTraits

STANDARD = Vocabulary()
_WITH_SEATS = SeatVocabulary()
_MAX_PHRASE_CHARS = 80  # longer words cannot be a part of a sentence


class MachineWords:
    """The methods of a `Vocabulary`. Here they never fail, and always return what they promise."""

    def __init__(self, vocabulary: Vocabulary) -> None:
        self._vocabulary = vocabulary

    def request(self, op: Any) -> str:
        """Return a command as a client would type it."""
        return self._ask(lambda words: words.request(op), _is_text)

    def slip(self, op: Any) -> tuple[str, str]:
        """Return the two lines that show a command in a log."""
        first, second = self._ask(lambda words: words.slip(op), _is_slip)
        return first, second

    def answer(self, op: Any, reply: Any) -> str:
        """Return the reply to a command in a few words."""
        return self._ask(lambda words: words.answer(op, reply), _is_text)

    def name(self, op: Any) -> str:
        """Return what to call a command in a sentence, or ''."""
        return self._ask(lambda words: words.name(op), _is_phrase)

    def asking(self, op: Any) -> str:
        """Say that a client sends a command, or return ''."""
        return self._ask(lambda words: words.asking(op), _is_phrase).rstrip(". ")

    def hearing(self, op: Any, reply: Any) -> str:
        """Say that a client gets a reply, or return ''."""
        return self._ask(lambda words: words.hearing(op, reply), _is_phrase).rstrip(". ")

    def _ask[T](self, question: Callable[[Vocabulary], T], is_valid: Callable[[object], bool]) -> T:
        """Return the vocabulary's words, or the standard ones if it has no valid ones."""
        kind: type = type(self._vocabulary)
        if is_all_ours(kind):
            return question(self._vocabulary)
        from raft_lab.guard.work_limit import limited  # only a user's code needs the guard

        try:
            words: T = limited(kind, "a command", question, self._vocabulary)
        except (Exception, SystemExit):
            return question(STANDARD)
        return words if is_valid(words) else question(STANDARD)


def _is_line(words: object) -> bool:
    return type(words) is str and words == printable(words)


def _is_text(words: object) -> bool:
    return _is_line(words) and bool(str(words).strip())


def _is_phrase(words: object) -> bool:
    return _is_text(words) and len(str(words)) <= _MAX_PHRASE_CHARS


def _is_slip(lines: object) -> bool:
    return isinstance(lines, tuple | list) and len(lines) == 2 and _is_text(lines[0]) and _is_line(lines[1])


def vocabulary_of(behaviour: object) -> Vocabulary:
    """Return the vocabulary that a class of servers names, or the standard one if it names something else."""
    vocabulary = ServerTraits(behaviour).declared_vocabulary
    if isinstance(vocabulary, type) and issubclass(vocabulary, Vocabulary):  # `vocabulary = Diary`, without ()
        return object.__new__(vocabulary)
    return vocabulary if isinstance(vocabulary, Vocabulary) else STANDARD


def has_own_words(behaviour: object) -> bool:
    """Return whether servers with this behaviour have other words than the standard machine's."""
    return type(vocabulary_of(behaviour)) is not Vocabulary


def words_of(behaviour: object) -> MachineWords:
    """Return the words for the commands and answers of servers with this behaviour.

    Without words of its own, a machine gets the standard ones, in which "set seat14 Ben" is an order.
    """
    return MachineWords(vocabulary_of(behaviour) if has_own_words(behaviour) else _WITH_SEATS)
