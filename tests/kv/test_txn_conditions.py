"""Python's comparisons become etcd's conditions."""

import operator

import numpy as np
import pytest

from raft_lab.kv import create_revision, lease, mod_revision, value, version
from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget


@pytest.mark.parametrize(
    ("field", "target", "operand"),
    [
        (value, CompareTarget.VALUE, "text"),
        (value, CompareTarget.VALUE, b"\xff"),
        (version, CompareTarget.VERSION, 5),
        (create_revision, CompareTarget.CREATE, 5),
        (mod_revision, CompareTarget.MOD, 5),
        (lease, CompareTarget.LEASE, 5),
    ],
)
def test_a_condition_is_about_one_key_unless_it_asks_for_the_prefix(field, target, operand):
    assert (field("ab") == operand) == Compare("ab", target, CompareResult.EQUAL, operand)
    assert (field("ab", prefix=True) == operand) == Compare("ab", target, CompareResult.EQUAL, operand, "ac")


@pytest.mark.parametrize("five", [5, np.int64(5)], ids=["int", "numpy"])
@pytest.mark.parametrize(
    ("comparison", "relation", "operand"),
    [
        (operator.eq, CompareResult.EQUAL, 5),
        (operator.ne, CompareResult.NOT_EQUAL, 5),
        (operator.gt, CompareResult.GREATER, 5),
        (operator.lt, CompareResult.LESS, 5),
        (operator.ge, CompareResult.GREATER, 4),
        (operator.le, CompareResult.LESS, 6),
    ],
)
def test_each_comparison_becomes_one_of_etcds_four_relations(comparison, relation, operand, five):
    assert comparison(version("a"), five) == Compare("a", CompareTarget.VERSION, relation, operand)


def test_numpy_text_counts_as_text():
    assert (value("a") == np.str_("1")) == Compare("a", CompareTarget.VALUE, value=b"1")


@pytest.mark.parametrize(
    ("mistake", "says"),
    [
        (lambda: value("a") == 1, "text or bytes, not 1"),
        (lambda: version("a") == "1", "a version is compared with a whole number, not '1'"),
        (lambda: lease("a") > 1.0, "a lease is compared with a whole number, not 1.0"),
        (lambda: version("a") >= True, "whole number, not True"),
        (lambda: version("a") <= "1", "whole number, not '1'"),
        (lambda: value("a") >= "1", "not with >="),
        (lambda: value("a") <= "1", "not with <="),
        (lambda: bool(value("a")), "compare it with something"),
        (lambda: {value("a")}, "unhashable"),
    ],
)
def test_a_comparison_that_etcd_cannot_make_is_refused(mistake, says):
    with pytest.raises(TypeError, match=says):
        mistake()
