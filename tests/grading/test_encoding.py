"""What an answer returns reaches the check, and comes back to the answer as it was."""

import math
import pickle
from collections import Counter, OrderedDict, defaultdict
from fractions import Fraction

import pytest

from raft_lab.course.proxies import encoding

pytestmark = pytest.mark.slow


class Tokens(list):
    """A student's own kind of list."""


READABLE = [-math.inf, 2**70, {9: 1, 10: 1}, OrderedDict(b=1, a=2), Counter("aab"), defaultdict(int), Tokens([1])]
OPAQUE = [math.nan, [Fraction(1)], {Fraction(1)}, {Fraction(1): [Fraction(2)]}]


def sent(value):
    return encoding.unpack(encoding.loads(encoding.dumps(encoding.pack(value))))


@pytest.mark.parametrize("value", READABLE, ids=repr)
def test_a_check_can_read_unusual_numbers_and_containers(value):
    assert sent(value) == value


@pytest.mark.parametrize("value", READABLE + OPAQUE, ids=repr)
def test_an_answer_gets_back_what_it_wanted_to_remember(value):
    back = encoding.thaw(pickle.loads(pickle.dumps(sent(value))))
    assert (type(back), repr(back)) == (type(value), repr(value))


@pytest.mark.parametrize("data", [{"float": "nan"}, {"int": "f" * 2000}, {"items": 1, "original": {"opaque": 1}}])
def test_forged_values_are_refused(data):
    with pytest.raises(encoding.DAMAGE):
        encoding.unpack(data)
