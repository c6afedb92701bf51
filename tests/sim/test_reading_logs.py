"""The borders between logs that are read, doubted and refused. course/test_typed_logs.py has the usual forms."""

from types import SimpleNamespace

import pytest

from raft_lab.sim.given_logs.notation import read_logs
from raft_lab.sim.given_logs.remarks import Remarks
from raft_lab.sim.given_logs.rows import read_row, row_of

MAYBE_INDEXES, MAYBE_NO_SERVER, NO_NAME, GAP = (
    "a log or a row of indexes",
    "may be no server's log",
    "has none",
    "a gap",
)


def names_in(written, **options) -> str:
    return ",".join(read_logs(written, **options).logs)


def refusal_of(written) -> str:
    with pytest.raises(ValueError) as refusal:
        read_logs(written)
    return str(refusal.value)


# Indexes


def test_a_row_called_index_may_be_anywhere_and_have_any_length():
    for written in ("S1: 1\nindex: 1\nS2: 1 1", "index: 1 2\nS1: 1 1 1\nS2: ?", {"index": [1], "S1": [1], "S2": [1]}):
        assert names_in(written) == "S1,S2"
    assert names_in("| index | 1 | 2 |\n| S1 | 1 | 1 |\n| S2 | ? |") == "S1,S2"
    assert "more entries than there are indexes" in refusal_of("| index | 1 | 2 |\n| S1 | 1 | 1 | 1 |")


def test_indexes_count_from_1_and_have_no_remarks():
    for row in ("index (down): 1 2", "index:", "index: ?", "index: 1 1", "index: 1 3", "index: 2 1"):
        assert "is not a row of indexes" in refusal_of(f"{row}\nS1: 1")
    assert "begins at 0" in refusal_of("index: 0\nS1: 1")
    assert "begins at 2, but logs begin at index 1. Add entry 1 to" in refusal_of("index: 2 3\nS1: 1")
    assert "begins at 3, but logs begin at index 1. Add entries 1 to 2 to" in refusal_of("index: 3 4\nS1: 1")


def test_a_corner_such_as_entry_marks_indexes_only_at_the_edge_of_a_table_or_of_numbered_servers():
    assert names_in("Entry: 1 2\nAnn: 1\nS2: 1") == "Ann,S2"
    assert names_in("S1: 1\nS2: 1\nEntry: 1 2") == "S1,S2"
    assert names_in("| Entry | 1 | 2 |\n| Ann | 1 |\n| Bob | 1 |") == "Ann,Bob"
    assert names_in("Entry: 1 2") == "Entry"
    assert names_in({"Entry": [1, 2], "S1": [1]}) == "Entry,S1"
    assert MAYBE_NO_SERVER in refusal_of("Entry: 1 2\nAnn: 1\nBob: 1")
    for written in ("S1: 1\nEntry: 1 2\nS2: 1", "Entry: 1 1\nS1: 1\nS2: 1", "Entry: 1\nS1: 1\nS2: 1"):
        assert MAYBE_NO_SERVER in refusal_of(written)
    assert NO_NAME in refusal_of("Entry: 1 2\nS1: 1\n1")


def test_a_first_row_that_counts_is_the_indexes_unless_it_takes_the_place_of_s1():
    for names in ("S1,S2", "S2,S1", "S3,S2", "A,B"):
        assert names_in("1 2\n" + "".join(f"{name}: 1\n" for name in names.split(","))) == names
    for other in ("S3", "S0"):
        assert NO_NAME in refusal_of(f"1 2\nS2: 1\n{other}: 1")
    assert "'1 2' has none" in refusal_of("1 2\nS1: 1\n1")
    assert names_in("1 2 3") == "S1"


def test_a_last_row_that_counts_is_the_indexes_only_if_it_is_below_all_entries():
    for written in (
        "S1: 1 1\nS2: 1\n    1 2",
        "S1: 1\n S2: 1\n    1 2",
        "S1: 1\nS2: ?\n    1 2",
        "S1: 1\nS2:\n    1 2",
    ):
        assert names_in(written) == "S1,S2"
    for written in (
        "S1: 1 1 1\nS2: 1\n    1 2",
        "S1:\nS2: 1\n    1 2",
        "S1: 1 1\nS2: 1\n      1 2",
        "S1: 1\n    1 2\nS2: 1",
    ):
        assert NO_NAME in refusal_of(written)


def test_among_rows_without_names_a_first_line_that_counts_is_refused_if_it_could_be_the_indexes():
    for written in ("1 2\n1 1", "1 2\n?", "1 2\n1 1 1\n2 2", "1 2\t\n1 1 1\n2 2"):
        assert MAYBE_INDEXES in refusal_of(written)
    for written in (
        "1 2\n1 1 1",
        "2 3\n2",
        "1 3\n1",
        "1\n1",
        "1 2 / 1",
        "1 2 (down)\n1",
        " 1 2\n1 1 1",
        "1 2\n?\n2 2 2",
    ):
        assert names_in(written).startswith("S1,S2")
    assert names_in("1 2\n1 1 1\n3") == names_in("1 2\n2 2 2\n3") == names_in("1 2\n1 1 1\n1") == "S1,S2,S3"
    assert names_in("leader: 1 2\n1") == "leader,S2"
    assert names_in([[1, 2], [1]]) == "S1,S2"


def test_a_first_row_with_an_empty_corner_or_above_numbers_as_names_is_refused():
    for written in (",1,2\n1,1", "\t1\t2\n1\t1", ",1,2\n1,1\n,1", "1\t2\n1\t1\n2\t1"):
        assert "seems to be a row of indexes" in refusal_of(written)
    assert names_in("\t1\t2\n\t1\t1\t1") == "S1,S2"
    assert names_in("1\t2\n1\t1\t1") == "S1,S2"


# Names


def test_in_a_table_every_row_needs_a_name():
    for written in ("1 | 1", "---\n1 1", ["1 | 1"]):
        assert "has no name" in refusal_of(written)
    assert names_in("---\nS1: 1") == names_in(["1 1"]) == "S1"


def test_indexes_that_begin_later_are_the_reason_to_refuse_a_table_whatever_its_names_are():
    for written in (
        "| | 60 | 61 |\n| S2 | 1 | 1 |\n| S3 | 1 | 1 |",
        "| | 60 | 61 |\n| 1 | 1 | 1 |\n| 2 | 1 | 1 |",
        "| S1 | 1 | 1 |\n| | 60 | 61 |",
        "| | 60 |\n| S1 | 1 |",
    ):
        assert "begins at 60" in refusal_of(written)
    assert "has no name" in refusal_of("| S1 | 2 |\n| | 2 |")


def test_a_number_after_a_word_such_as_server_may_belong_to_the_name():
    assert 'as in "node 1: 1 1 2"' in refusal_of("node 2  1 1")
    assert names_in("node 1 1") == "node"
    assert names_in("node 2  x: 1", is_strict=False) == "node 2  x"


def test_a_key_is_a_name_whatever_it_says():
    assert names_in({"term": [1], "S1": [1], "S2": [1], "": [1]}) == "term,S1,S2,S4"
    assert names_in({7: [1], True: [1], "8": [1], "S1*": [1]}) == "S7,True,8,S1*"
    assert "not a server's log" in refusal_of("term: 1")
    assert "name its server" in refusal_of("index 1 2 3\nterm 1 1 2")
    assert "remark in place of a name" in refusal_of("crashed: 1")


def test_only_a_role_or_a_remark_explains_why_just_some_logs_have_names():
    assert names_in("leader: 1\n1") == "leader,S2"
    assert names_in("1\nS2 (down): 1") == "S1,S2"
    assert names_in("leader: 1 / S2 (down): 1 / 1") == "leader,S2,S3"
    assert names_in("a: 1 / 1") == names_in(["a: 1", "1"]) == "a,S2"
    for written in ("Ann: 1 / 1", "a 1 / 1", "a = 1 / 1", "(a) 1 / 1", "a: 1 / b: 1 / 1", "leader: 1 / b: 1 / 1"):
        assert refusal_of(written).startswith(f"'{written.partition(' /')[0]}' has a name, but '1' has none")
    for written in ("a: 1\n1", "leader: 1\nS2 (down): 1\n1", "leader:\n1", "a: / 1", "a: 1 / b: / 1"):
        assert NO_NAME in refusal_of(written)


def test_a_name_is_refused_if_it_is_not_in_the_series_of_the_others():
    for names in ("S1,S2,backup", "S1,N2,backup", "S1,S2,N3", "Ann,Bob,N3", "S1,S2,primary,N3", "N3,S1,S2"):
        doubt = refusal_of("\n".join(f"{name}: 1" for name in names.split(",")))
        assert doubt.startswith(("'backup: 1'", "'N3: 1'"))
    for names in ("Ann", "S1,backup", "S1,N2,M3", "S1,s2,S3", "S1,S2,N1,N2", "S1,S2,primary", "Ann,Bob,Eve"):
        assert names_in("\n".join(f"{name}: 1" for name in names.split(","))) == names
    assert names_in("S1: 1\nS2: 1\n(spare) 1") == "S1,S2,spare"
    assert MAYBE_NO_SERVER in refusal_of("Ann: 1\nBob: 1\nEve 1 1")


def test_an_unusual_row_with_its_own_punctuation_and_at_most_one_number_is_a_note():
    for row in ("spare = 1", "S3 = 1", "spare 1", "(spare)"):
        assert MAYBE_NO_SERVER in refusal_of(f"S1: 1\nS2: 1\n{row}")
    assert MAYBE_NO_SERVER in refusal_of("S1 = 1 1\nS2 = 1 1\nspare: 1")
    assert MAYBE_NO_SERVER in refusal_of("S1 1 1\nS2 1 1\nS3 = 1")
    for rows in ("S2: 1\nspare = 1 1", "S2 1\nspare: 1", "S2: 1\nspare:", "S2: 1\nspare: 1 2"):
        assert MAYBE_NO_SERVER in refusal_of(f"S1: 1\n{rows}")
    for rows in ("S2: 1\nS3 = 1 1", "S2: 1\nS3 =", "S2 = 1\nS3 = 1", "S2: 1\nS3 1", "S2: 1\n(S3) 1"):
        assert names_in(f"S1: 1\n{rows}") == "S1,S2,S3"
    assert names_in("S1: 1\nS2 = 1") == "S1,S2"


def test_a_leader_with_one_number_is_refused_if_that_is_a_servers_number():
    assert MAYBE_NO_SERVER in refusal_of("S1: 1\nS2: 1\nLeader: 2")
    for row in ("leader: 3", "leader: 2 2", "leader: -", "leader: ?", "primary: 2", "candidate: 2"):
        assert names_in(f"S1: 1\nS2: 1\n{row}") == f"S1,S2,{row.partition(':')[0]}"
    assert names_in("F1: 1\nF2: 1\nleader: 2") == "F1,F2,leader"


def test_a_first_word_with_nothing_or_with_counting_numbers_after_it_may_be_a_heading():
    for written in ("Nr:\nS1: 1", "Nr: 1 2\nS1: 1", "Nr: 1 2\nS1: 1\nAnn: 1", "N3:\nS1: 1\nS2: 1"):
        assert MAYBE_NO_SERVER in refusal_of(written)
    for written in ("Nr: 1 2\nAnn: 1 1", "Nr 1 2\nAnn 1", "N3: 1 2\nS1: 1\nS2: 1", "i: 1 2\nk: 1", "i: 1 2\nh: 1"):
        assert MAYBE_NO_SERVER in refusal_of(written)
    for first in ("Nr: 1 1 1", "Nr: 1 2", "(Nr) 1 2 3", "leader: 1 2 3", "leader:", "h: 1 2 3", "k: 1 2 3", "S1:"):
        assert names_in(f"{first}\nAnn: 1 1 1").endswith(",Ann")
    assert names_in("i: 1 2\nj: 1\nk: 1") == "i,j,k"
    assert names_in("Ann: 1\nNr: 1 2") == names_in("Ann: 1\nNr:") == "Ann,Nr"
    assert names_in("Nr:") == "Nr"


def test_two_logs_must_not_have_the_same_name():
    assert 'as in "node 2: 1 1"' in refusal_of("node 1 / node 1")
    for written in ("node: 1 / node: 1", "n1 1 / n1 1", "S2 (up): 1 / 1"):
        assert refusal_of(written).endswith("Rename one")
    assert "printable characters" in refusal_of({"a\tb": [1]})


# Columns


def test_wide_gaps_in_a_single_row_may_separate_logs():
    assert "the wide gaps in" in refusal_of("5 6 7   5 8   5 8")
    for aligned in ("5  6  7", "8  9 10\n8 10 10"):
        assert names_in(aligned).startswith("S1")


def test_a_cell_of_a_spreadsheet_is_refused_if_it_may_not_be_one_term():
    assert all("the tabs in" in refusal_of(written) for written in ("1\t1 1", "1\t1 1  1"))
    assert refusal_of("1\t1\n2\t1").startswith(r"the first number in '2\t1'")
    for written in ("1\t1", "1\t1\n1\t1", "1 1\n2 2", "1\t1\n2       2", "2\t2\n3\t3", "S1\t1\t1\nS2\t2\t2"):
        assert names_in(written).startswith("S1")


def test_a_blank_below_another_rows_entry_is_a_gap():
    for written in (
        "1 1 1\n1   1",
        "1   1\n1 1",
        "1 1 1 1\n1 1   1",
        "10 10 10\n 1     1",
        "10 10 10\n1     1",
        "S1\t1 1 1\nS2      1   1",
        "S1:     1 1 1\nS2:\t1   1",
        "1111111 1111111 1111111\n1\t        1",
    ):
        assert GAP in refusal_of(written)


def test_a_tab_leads_to_the_next_multiple_of_eight_columns():
    assert GAP in refusal_of("S1:      1\t1\nS2:      1    1")
    assert names_in("S1:      1\t1\nS2:      1     1") == "S1,S2"


def test_uneven_spaces_are_no_gap():
    for written in ("1 1 1\n1  1", "1 1\n 1    1", "1 1\n1   -", "1\n1   1", "10 10\n1  1", "10 10\n 1  1", "1 1\n?"):
        assert names_in(written) == "S1,S2"
    assert names_in("S1 | 1 | 1\nS2 | 1 |     1") == names_in({"S1": "1 1 1", "S2": "1   1"}) == "S1,S2"


def test_a_named_log_must_not_begin_below_a_later_entry():
    for written in (
        "S1: 1 1\nS2:   1",
        "S1: 1 1 1\nS2:     1",
        "  S1: 1 1\n  S2:   1",
        "S1: 1 1\nS22:  1",
        "    1 2\nS2:   1\nS1: 1",
    ):
        assert GAP in refusal_of(written)
    for rows in ("S2:    1", "S2:  1", "S2:   -", "S2:   ?", "S222: 1", " S2:  1"):
        assert names_in(f"S1: 1 1\n{rows}").startswith("S1,S2")
    for written in ("S1: 1 1 1\nS222:   1", "S1: 1 1 1\nS2:\t1", "S1: 1   1\nS2:   1", "S1: 10 1\nS2:  1"):
        assert names_in(written).startswith("S1,S2")
    assert names_in(" S1: 1 1\nS2:    1") == names_in("1 1\n  1") == "S1,S2"


# Rows


@pytest.mark.parametrize(
    ("text", "name", "mark", "numbers", "cells", "label"),
    [
        ("  1  22 -", "", "", (1, 22), ["1", "22", "-"], ""),
        ("| S1 (up): 1 | 2 |", "S1", ":", (1, 2), ["1", "2"], "S1 (up)"),
        ("S1 = [3, 4]", "S1", "=", (3, 4), ["3", "4"], ""),
        ("(a) (up): 1", "a", "()", (1,), ["1"], ""),
        ("(down) 1", "", "", (1,), ["1"], ""),
        ("**7**: ?", "S7", ":", None, ["?"], "**7**"),
        ("S1 & 1 & 2", "S1", "", (1, 2), ["1", "2"], ""),
        ("Empty", "", "", (), ["Empty"], ""),
        ("S1 (up):", "S1", ":", (), [], "S1 (up)"),
        ("S1 []", "S1", "", (), [], ""),
        ("| S1 |", "S1", "", (), [], ""),
        ("|| 1 | 2", "", "", (1, 2), ["1", "2"], ""),
        ("1 2,,", "", "", (1, 2), ["1", "2"], ""),
        ("9" * 19, "", "", (10**19 - 1,), ["9" * 19], ""),
    ],
)
def test_the_parts_of_a_row(text, name, mark, numbers, cells, label):
    row = read_row(text)
    assert (row.name, row.mark, row.numbers, row.label) == (name, mark, numbers, label)
    assert [text[cell] for cell in row.cells] == cells
    assert row.is_in_table == ("|" in text or "&" in text)


def test_remarks_may_be_in_the_name_after_it_or_after_the_log():
    row = read_row("S1 is  down (leader of term 2 and leader of term 14, , slow): 1 (the leader)")
    assert (row.name, row.remarks) == ("S1", Remarks(True, True, (2, 14), ("slow",)))
    assert read_row("(a) 1 (down)").remarks == read_row("1 2 (down)").remarks == Remarks(is_down=True)
    assert read_row("Leader for term 8: 1").remarks == Remarks(terms_led=(8,))
    assert (read_row("S1 (up): 1").remarks, read_row("S1 (up): 1").has_remarks) == (Remarks(), True)
    for text in ("1 (down) 2", "1 2 (down) 3", "1 (down) 2 3"):
        assert "the remark 'down' in" in refusal_of(text)


def test_a_key_has_the_remarks_and_its_value_only_terms():
    for key in ("S1 [down]", "S1 down"):
        row = row_of([1], key)
        assert (row.name, row.label, row.remarks.is_down, row.has_remarks) == ("S1", key, True, True)
    assert (row_of(None).text, row_of(None).numbers, row_of([1, 2.0]).text) == ("?", None, "[1, 2.0]")
    assert (row_of([1], "(down)").name, row_of([1], "(down)").has_remarks) == ("(down)", False)
    for log in ("S1: 1", "1 (down)"):
        assert "has more than terms" in refusal_of({"S1": log})
    assert "'slow' in 'S1 (slow)' is unknown" in refusal_of({"S1 (slow)": [1]})
    assert "'slow' in 'S1 (slow, old): 1' is unknown" in refusal_of(["S1 (slow, old): 1"])
    assert names_in("(a) 1 (slow)", is_strict=False) == "a"
    assert names_in({"S1 (slow)": [1]}, is_strict=False) == "S1 (slow)"


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("1 x", 'and "/" between the logs, as in "1 1 2 / 1 1 / -"'),
        ("9" * 21, 'as in "1 1 2 / 1 1 / -"'),
        ("9" * 20, 'as in "1 1 2 / 1 1 / -"'),
        ("1 ?", 'as in "1 1 2 / 1 1 / -"'),
        ("1.5", "is not a term. Write only the term"),
        ("Ann: 1 x", "If the row is no log, delete it"),
        ("a 1 x", "If the row is no log, delete it"),
        ("S1 1 x", "If the row is no log, delete it"),
        ("My Ann 1", "Put a colon after the name"),
        ("My logs", "Delete headings, and give each server one row"),
    ],
)
def test_the_advice_for_a_word_that_is_no_term_fits_the_row(text, advice):
    assert advice in refusal_of(text)


def test_an_empty_cell_before_any_entry_is_a_gap():
    for text in ("S1,,1", "S1,1,,1", "1,,1,1", "1,1,,1", "1\t\t1", "- 1"):
        assert GAP in refusal_of(text)


def test_a_log_is_an_ordered_collection_of_whole_numbers():
    for log in (7, b"1", {1}, {1: 1}):
        assert "a log is a list of terms" in refusal_of([log])
    for term in (1.5, True, "1"):
        assert refusal_of([[1, term]]).startswith(f"{term!r} in ")
    for written in (7, b"1", {"1"}):
        assert "are no logs" in refusal_of(written)
    assert "in its rows or in its columns" in refusal_of(SimpleNamespace(columns=[]))
    assert read_logs(["1，1", None]).logs == read_logs({1: "1，1", 2: None}).logs == {"S1": (1, 1), "S2": None}


# Limits and separators


def test_there_are_at_most_25_logs_besides_the_indexes():
    assert len(read_logs(["index: 1", *[[1]] * 25, "index: 1"]).logs) == 25
    for written in ([[1]] * 26, ["1 (slow)"] * 28, "1 (slow)\n" * 28):
        assert "at most 25 logs" in refusal_of(written)
    assert "there are no logs" in refusal_of("? / ?")


def test_there_are_at_most_10_000_entries_in_200_000_characters():
    assert names_in([[1] * 9_999, [1], None]) == "S1,S2,S3"
    assert names_in("1" + "\n" * 199_999) == "S1"
    for written in ([[1] * 10_000, [1]], "1" + "\n" * 200_000):
        assert "at most 10,000 entries" in refusal_of(written)


def test_terms_are_from_1_to_999_999_999():
    assert names_in([[1, 999_999_999]]) == "S1"
    for term in (-1, 0, 10**9):
        assert f"has {term}." in refusal_of([[1, term]])


def test_several_digits_are_one_term_only_if_something_shows_that():
    assert "can be one term or several" in refusal_of("- / 1 / 12")
    for written in ("[12]", "12,", "12 / 1 1", [[12]], "1 / -", "empty"):
        assert names_in(written).startswith("S1")


def test_separators_on_several_lines_are_refused_if_they_may_separate_entries():
    assert refusal_of("1/1\n2/2").startswith("the separators in '1/1' ")
    assert names_in("1;1\n2;2") == "S1,S2"  # a table, as a spreadsheet saves it
    assert refusal_of("1;1\n1\n1").startswith("the semicolons in '1;1' ")
    for written in ("1/1\n1\n1", "1 1;1\n1;1", "-;[]\n1;1", "S1: 1; S2: 1\nS3: 1; S4: 1"):
        assert names_in(written) == "S1,S2,S3,S4"
    assert names_in("Ann: 1 / Bob:   1") == "Ann,Bob"
    assert [row.text for row in read_logs(" 1 / 1\n 1").rows.values()] == ["1", "1", " 1"]
