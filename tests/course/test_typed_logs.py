"""Logs as slides and exams print them: each form is read truly, or the reader is told which line is unclear."""

import random
import re
from functools import cache

import pytest

from raft_lab import Cluster, examine
from raft_lab.course.examining import findings, premises
from raft_lab.sim.given_logs.notation import read_logs

LOGS = "S1: 1 1 2\nS2: 1 1\nS3: 1 3"
TABLE = "| S1 | 1 | 1 | 2 |\n| S2 | 1 | 1 | |\n| S3 | 1 | 3 | |"
GRID = """
    +-------+---+---+---+
    | index | 1 | 2 | 3 |
    +=======+===+===+===+
    | S1    | 1 | 1 | 2 |
    | S2    | 1 | 1 |   |
    | S3    | 1 | 3 |   |
    +-------+---+---+---+
"""
BOXES = """
    ┌────┬───┬───┬───┐
    │ S1 │ 1 │ 1 │ 2 │
    ├────┼───┼───┼───┤
    │ S2 │ 1 │ 1 │   │
    │ S3 │ 1 │ 3 │   │
    └────┴───┴───┴───┘
"""
LATEX = r"""
    \begin{tabular}{l|ccc}
          & 1 & 2 & 3 \\ \hline
    $S1$  & 1 & 1 & 2 \\
    $S2$  & 1 & 1 &   \\
    $S3$  & 1 & 3 &   \\
    \hline
    \end{tabular}
"""


@cache
def search(logs, down, leaders):
    return findings.findings_about(dict(logs), down, dict(leaders))


@pytest.fixture(autouse=True)
def _search_once_for_the_same_facts(monkeypatch):
    def cached(logs, down, leaders):
        return search(tuple(logs.items()), down, tuple(leaders.items()))

    monkeypatch.setattr(premises, "findings_about", cached)


@cache
def facts(names="S1,S2,S3", logs=((1, 1, 2), (1, 1), (1, 3)), down=(), leader=None):
    """Return the findings about logs that are given in the one form that leaves nothing to interpret."""
    leaders = dict([leader]) if leader else None
    return examine(dict(zip(names.split(","), logs, strict=True)), down=down, leaders=leaders)._findings


def with_s3(row):
    return f"S1: 1 1 2\nS2: 1 1\n{row}"


S3_IS_DOWN = {"down": "S3"}
S3_IS_EMPTY = {"logs": ((1, 1, 2), (1, 1), ())}

READ = {  # each form, and how its facts differ from those of LOGS
    "names": (LOGS, {}),
    "no names": ("1 1 2\n1 1\n1 3", {}),
    "numbers as names": ("1: 1 1 2\n2: 1 1\n3: 1 3", {}),
    "assignments": ("S1 = [1, 1, 2];\nS2 = [1, 1];\nS3 = [1, 3];", {}),
    "CSV with semicolons": ("index;1;2;3\r\nS1;1;1;2\r\nS2;1;1;\r\nS3;1;3;\r\n", {}),
    "semicolons after Excel's hint": ("sep=;\n;1;2;3\nS1; 1; 1; 2\nS2; 1; 1\nS3 (down); 1; 3", S3_IS_DOWN),
    "semicolons in the playground": ("S1;1;1;2 / S2;1;1; / S3;1;3;", {}),
    "semicolons without names": ("1;1;2\n1;1;\n1;3;", {}),
    "semicolons between logs": ("1 1 2; 1 1; 1 3", {}),
    "semicolons between named logs": ("S1 1 1 2; S2 1 1; S3 empty", S3_IS_EMPTY),
    "CSV with quotes": ('"","1","2","3"\n"S1","1","1","2"\n"S2","1","1",""\n"S3","1","3",""', {}),
    "quotes and semicolons": ('"S1";1;1;2\n"S2";1;1;\n"S3 (down)";1;3;', S3_IS_DOWN),
    "quotes and tabs": ('"S1"\t"1"\t"1"\t"2"\n"S2"\t"1"\t"1"\t""\n"S3"\t"1"\t"3"\t""', {}),
    "blank rows of CSV": (",,,\nS1,1,1,2\n,,,\nS2,1,1,\nS3,1,3,\n,,,\n", {}),
    "blank rows with semicolons and quotes": ('S1;1;1;2\n;;;\nS2;1;1;\n"";"";"";""\nS3;1;3;', {}),
    "a blank row with tabs": ("S1\t1\t1\t2\n\t\t\t\nS2\t1\t1\t\nS3\t1\t3\t", {}),
    "each log in one quoted cell": ('S1,"1,1,2"\nS2,"1,1"\nS3,"1,3"', {}),
    "tuples": ("S1 (1, 1, 2)\nS2 (1, 1)\nS3 (1, 3)", {}),
    "CRLF and BOM": ("\ufeff" + LOGS.replace("\n", "\r\n"), {}),
    "BOM before a list": ("\ufeff[[1, 1, 2], [1, 1], [1, 3]]", {}),
    "non-breaking spaces": (LOGS.replace(" ", "\xa0"), {}),
    "full-width digits": ("S1: １ １ ２\nS2: １ １\nS3: １ ３", {}),
    "full-width everything": ("Ｓ１：１　１　２／Ｓ２：１　１／Ｓ３（ｄｏｗｎ）：１　３", S3_IS_DOWN),
    "uneven indentation": ("1 1 2\n    1 1\n    1 3", {}),
    "a first line that is not indented": ("S1:   1 1 2\n    S2:   1 1\n    S3:   1 3", {}),
    "a first log that counts": ("1 2 3 / 1 2 / 1", {"logs": ((1, 2, 3), (1, 2), (1,))}),
    "a short first log that counts": ("1 2\n1 2 2\n1", {"logs": ((1, 2), (1, 2, 2), (1,))}),
    "a first log that counts, below indexes": ("index: 1 2\n1 2\n1 2\n1", {"logs": ((1, 2), (1, 2), (1,))}),
    # Names
    "people": ("Ann: 1 1 2\nBob: 1 1\nEve: 1 3", {"names": "Ann,Bob,Eve"}),
    "two words": ("Server 1: 1 1 2\nServer 2: 1 1\nServer 3: 1 3", {"names": "Server 1,Server 2,Server 3"}),
    "the word log": ("S1 log: 1 1 2\nS2 log: 1 1\nS3 log: 1 3", {"names": "S1 log,S2 log,S3 log"}),
    "hyphens": ("dc1-n1: 1 1 2\ndc1-n2: 1 1\ndc2-n1: 1 3", {"names": "dc1-n1,dc1-n2,dc2-n1"}),
    "roles": ("L: 1 1 2\nF1: 1 1\nF2: 1 3", {"names": "L,F1,F2"}),
    "only the leader has a name": ("leader: 1 1 2\n1 1\n1 3", {"names": "leader,S2,S3"}),
    "only the first log has a name": ("a: 1 1 2 / 1 1 / 1 3", {"names": "a,S2,S3"}),
    "letters in brackets": ("leader: 1 1 2\n(a) 1 1\n(b) 1 3", {"names": "leader,a,b"}),
    "the labels of Figure 7": (
        "log index 1 2 3\nleader for term 4  1 1 2\n(a) 1 1\n(b) 1 3",
        {"names": "leader for term 4,a,b", "leader": (4, "leader for term 4")},
    ),
    # Indexes
    "indexes above": (f"    1 2 3\n{LOGS}", {}),
    "indexes below": (f"{LOGS}\n    1 2 3", {}),
    "named indexes below": (f"{LOGS}\nLOG INDEX: 1 2 3 4", {}),
    "indexes called Entry": (f"Entry: 1 2 3\n{LOGS}", {}),
    "indexes called Position": (f"Position 1 2 3\n{LOGS}", {}),
    "indexes below Server": (f"Server\t1\t2\t3\n{LOGS}", {}),
    "indexes, but no names": ("index: 1 2 3\n1 1 2\n1 1\n1 3", {}),
    # Tables
    "bars": (TABLE, {}),
    "Markdown": (f"| Server | 1 | 2 | 3 |\n|:--|:-:|---|--:|\n{TABLE}", {}),
    "Markdown with an empty corner": (f"| | 1 | 2 | 3 |\n|-|-|-|-|\n{TABLE}", {}),
    "Markdown with bold names": (re.sub(r"(S\d)", r"**\1**", TABLE), {}),
    "a bar after the name": ("S1 | 1 1 2\nS2 | 1 1\nS3 | 1 3", {}),
    "a grid": (GRID, {}),
    "a grid in the playground": (" / ".join(line.strip() for line in GRID.strip().splitlines()), {}),
    "boxes": (BOXES, {}),
    "a rule": (f"    1 2 3\n---------\n{LOGS}", {}),
    "LaTeX": (LATEX, {}),
    "a spreadsheet": ("\t1\t2\t3\r\nS1\t1\t1\t2\r\nS2\t1\t1\t\r\nS3\t1\t3\t\r\n", {}),
    "a spreadsheet with long names": ("Node 1\t1\t1\t2\nNode 2\t1\t1\nNode 3\t1\t3", {"names": "Node 1,Node 2,Node 3"}),
    "CSV": (",1,2,3\nS1,1,1,2\nS2,1,1,\nS3,1,3,", {}),
    "padding": ("S1: 1 1 2\nS2: 1 1 -\nS3: 1 3 -", {}),
    "only padding": (with_s3("S3: – – –"), S3_IS_EMPTY),
    "only empty cells": (TABLE.replace("1 | 3", " | "), S3_IS_EMPTY),
    "nothing after the colon": (with_s3("S3:"), S3_IS_EMPTY),
    # Remarks
    "down": (with_s3("S3 (down): 1 3"), S3_IS_DOWN),
    "capitals": (with_s3("S3 (CRASHED): 1 3"), S3_IS_DOWN),
    "square brackets": (with_s3("S3 [crashed]: 1 3"), S3_IS_DOWN),
    "no brackets": (with_s3("S3 crashed: 1 3"), S3_IS_DOWN),
    "a remark after a comma": (with_s3("S3, crashed: 1 3"), S3_IS_DOWN),
    "a remark after the log": (with_s3("S3: 1 3 (crashed)"), S3_IS_DOWN),
    "a remark without a name": ("1 1 2 / 1 1 / (down) 1 3", S3_IS_DOWN),
    "a remark in a table": (TABLE.replace("S3", "S3 (down)"), S3_IS_DOWN),
    "a remark in a key": ({"S1": [1, 1, 2], "S2": [1, 1], "S3 (has crashed)": [1, 3]}, S3_IS_DOWN),
    "a first log that counts, beside remarks": (
        "1 2 / S2 (down): 1 / S3 (follower): 1 2",
        {"logs": ((1, 2), (1,), (1, 2)), "down": "S2"},
    ),
    "follower": (with_s3("S3 (follower): 1 3"), {}),
    "leader": (with_s3("S3 (leader): 1 3"), {"leader": (3, "S3")}),
    "a leader without an entry of its own": ("1 / S2 (Leader): - / -", {"logs": ((1,), (), ()), "leader": (2, "S2")}),
    "leader of a term": (LOGS.replace("S1", "S1 (leader of term 2)"), {"leader": (2, "S1")}),
    "leader, crashed": (with_s3("S3 (leader, crashed): 1 3"), {"leader": (3, "S3"), "down": "S3"}),
    "two brackets": (with_s3("S3 (crashed) (leader): 1 3"), {"leader": (3, "S3"), "down": "S3"}),
}

REFUSED = {  # each form, and the words that its refusal must contain
    # Lines that are no logs
    "a heading": (f"Logs:\n{LOGS}", "'Logs:'", "Delete"),
    "a heading in another language": (f"Zustand:\n{LOGS}", "'Zustand:'", "Delete"),
    "a heading above logs without names": ("Zustand:\n1 1 2\n1 1", "'Zustand:'", "name"),
    "a caption": (f"{LOGS}\nFigure 7", "'Figure 7'", "Delete"),
    "a numbered heading": (f"Aufgabe 3\n{LOGS}", "'Aufgabe 3'", "Delete"),
    "a sentence": (f"Consider these logs.\n{LOGS}", "'Consider these logs.'", "Delete"),
    "names of columns": ("| Server | Log |\n|---|---|\n| S1 | 1 1 2 |", "'| Server | Log |'", "Delete"),
    "currentTerm": (f"{LOGS}\ncurrentTerm = 3", "'currentTerm = 3'", "Delete"),
    "commitIndex among people": ("Ann: 1 1\nBob: 1\ncommit_index: 1", "'commit_index: 1'", "Delete"),
    "matchIndex": (f"{LOGS}\nmatchIndex = [3, 2, 1]", "'matchIndex = [3, 2, 1]'", "Delete"),
    "a row of terms": (f"Terms: 2 1 3\n{LOGS}", "'Terms: 2 1 3'", "Delete"),
    "the leader's number": (f"{LOGS}\nleader = 3", "'leader = 3'", "Delete"),
    "the crashed server's number": (f"{LOGS}\ncrashed: 3", "'crashed: 3'", "(down)"),
    "a variable among letters": ("a: 1 1\nb: 1\nc: 1\nt = 3", "'t = 3'", "Delete"),
    "a wrapped line": (f"{LOGS}\n    3 3", "'3 3'", "name"),
    "names on their own lines": ("S1:\n1 1 2\nS2:\n1 1", "'1 1 2'", "name"),
    "a name alone": (with_s3("S3"), "'S3'", '"-"'),
    # Names
    "a list of servers": ("S1, S2: 1 1 2\nS3, S4, S5: 1 1", "'S1, S2: 1 1 2'", "its own row"),
    **{
        f"several servers as {names}": (f"{names}: 1 1 2\nS5: 1 1", f"'{names}: 1 1 2'", "its own row")
        for names in (
            *("S1-S3", "S1–3", "S1..S3", "S1 to S3", "a-c", "S1 S2", "S1 and S2", "S1 & S2", "S1/S2", "1/2", "a, b"),
            *("Ann and Bob", "S1, S2 (down)", "Followers", "Others", "The rest", "Other servers"),
        )
    },
    "several servers in a key": ({"S1/S2": [1], "S3": [1]}, "'S1/S2'", "its own row"),
    "two words without a colon": ("Server 1  1 1 2\nServer 2  1 1", "'Server 1  1 1 2'", "colon after the name"),
    "two words with one space": ("Server 1 1 1 2\nServer 2 1 1", "'Server 1 1 1 2'", "colon after the name"),
    "two words with letters": ("Server A 1 1 2\nServer B 1 1", "'Server A 1 1 2'", "colon after the name"),
    "two words in one row": ("Leader  1 1 2\nFollower 1  1 1", "'Follower 1  1 1'", "colon after the name"),
    # Entries
    **{
        f"entries as in {row}": (row, repr(row), "only the term of each entry", '"-"', "remarks in brackets")
        for row in (
            *("S1: 1.1 1.2 2.3", "S1: (1,1) (2,1)", "Node A: T1 T1 T2", "S1: [1][1][2]"),
            *("S₃: ∅", "S3: down", "S3: 1."),
        )
    },
    # Indexes
    "a spreadsheet with numbers as names": ("\t1\t2\t3\n1\t1\t1\t2\n2\t1\t1\n3\t1", r"'1\t2\t3'", '"index:"'),
    "that spreadsheet in the playground": ("1\t2\t3 / 1\t1\t1\t2 / 2\t1\t1 / 3\t1", r"'1\t2\t3'", '"index:"'),
    "CSV with numbers as names": (",1,2,3\n0,1,1,2\n1,1,1", "',1,2,3'", '"index:"'),
    "indexes from 10": (f"    10 11 12\n{LOGS}", "'10 11 12'", "begin at index 1", "1 to 9"),
    "indexes from 10, below": (f"{LOGS}\n    10 11 12", "'10 11 12'", "begin at index 1"),
    "indexes from 10 in a table": (f"| Server | 10 | 11 | 12 |\n{TABLE}", "| 10 |", "begin at index 1"),
    "indexes from 0": (f"index: 0 1 2\n{LOGS}", "'index: 0 1 2'", "begin at index 1", "your entry 0"),
    "indexes that skip": (f"index: 1 2 4\n{LOGS}", "'index: 1 2 4'", "1 2 3"),
    "indexes in another language": (f"Eintrag: 1 2 3\n{LOGS}", "'Eintrag: 1 2 3'", '"index:"'),
    "indexes or a last log": ("S1: 1 1 2\nS2: 1 1\n1 2 3", "'1 2 3'", '"index:"'),
    "indexes over terms without spaces": ("index: 1 2 3\nS1: 112\nS2: 11", "'112'", '"1 1 2"'),
    # Tables
    "a table without names": ("| 1 | 1 | 1 |\n| 2 | 1 | 1 |", "'| 1 | 1 | 1 |'", "name"),
    "a rule without names": ("1 2 3\n-----\n1 1 2\n1 1", "'1 2 3'", "name"),
    "bars between logs": ("1 1 2 | 1 1 | 1 3", "'1 1 2 | 1 1 | 1 3'", '"/"'),
    "servers in columns": ("index | S1 | S2\n1 | 1 | 1", "'index | S1 | S2'", "one row"),
    "a column for the current term": ("S1 | 3 | 1 1 2\nS2 | 3 | 1 1", "'S1 | 3 | 1 1 2'", "entries or logs"),
    "a column without an index": (f"| | | 1 | 2 |\n{TABLE}", "'| S1 | 1 | 1 | 2 |'", "more entries"),
    "CSV with semicolons": ("1;1;2\n1;1\n1;3", "'1;1;2'", "semicolons", "entries or logs"),
    "semicolons in one of two lines": ("1;1;2\n1", "'1;1;2'", "semicolons"),
    "semicolons and a remark in one line": ("1;1;2 (down)\n1\n1", "'1;1;2 (down)'", "semicolons"),
    "a blank row without names": ("1,1,2\n,,\n1,,", "',,'", "empty log"),
    "a blank row in quotes without names": ('"1 1"\n""\n"1"', "blank row", "empty log"),
    "a blank row of tabs without names": ("1\t1\n\t\n1\t", "blank row", "empty log"),
    "a title above a table": ("Exam;;;\nAnn;1;1;2\nBob;1;1;", "'Exam", "heading"),
    "a decimal comma": ("S1;1,1;2\nS2;1;1", "'1,1'", "comma"),
    "an empty cell between semicolons": ("S1;1;;2\nS2;1;1;2", "gap"),
    "an open quote": ('"S1","1\n"S2","1"', "quote", "not closed"),
    "commands": ("S1: 1 x←3 1 y←1\nS2: 1 x←3", "'x←3'", "not a term"),
    "dots": ("S1: ... 3 3\nS2: ... 3", "'S1: ... 3 3'", "not a term"),
    # Gaps
    "a dash in a log": (with_s3("S3: 1 - 3"), "'S3: 1 - 3'", "gap"),
    "an empty cell": (TABLE.replace("| 1 | 3 | |", "| 1 | | 3 |"), "'| S3 | 1 | | 3 |'", "gap"),
    "an empty first cell": (TABLE.replace("| 1 | 3 | |", "| | 1 | 3 |"), "'| S3 | | 1 | 3 |'", "gap"),
    "an empty cell in a spreadsheet": ("S1\t1\t\t2\nS2\t1", r"'S1\t1\t\t2'", "gap"),
    "an empty first cell in a spreadsheet": ("S1\t1\t1\nS2\t\t1", r"'S2\t\t1'", "gap"),
    "two commas": ("1,,2 / 1,1", "'1,,2'", "gap"),
    "a blank column": (with_s3("S3: 1   3"), "'S3: 1   3'", "gap"),
    "a log that begins later": (with_s3("S3:     3"), "'S3:     3'", "gap"),
    # Remarks
    "partitioned": (with_s3("S3 (partitioned): 1 3"), "'partitioned'", "'S3 (partitioned): 1 3'", "(down)"),
    "not crashed": (with_s3("S3 (not crashed): 1 3"), "'not crashed'"),
    "one of two remarks": (with_s3("S3 (crashed, restarted): 1 3"), "'restarted'"),
    "a term in a remark": (with_s3("S3 (currentTerm=5): 1 3"), "'currentTerm=5'", "(leader of term"),
    "a number in a remark": (with_s3("S3 (5): 1 3"), "'5'", "remark"),
    "a bare remark": (with_s3("S3 isolated: 1 3"), "'isolated'"),
    "a remark before the name": (with_s3("crashed S3: 1 3"), "'crashed S3: 1 3'", "(down)"),
    "a remark between terms": (with_s3("S3: 1 (crashed) 3"), "'crashed'", "after the name"),
    "a star": (with_s3("S3*: 1 3"), "'*'", "remark"),
    "an arrow": (with_s3("S3: 1 3 <- leader"), "'S3: 1 3 <- leader'", "not a term"),
    "a remark in a key": ({"S1": [1], "S2 (slow)": [1]}, "'slow'"),
    "a remark in place of a log": (with_s3("S3: (crashed)"), "'S3: (crashed)'", '"?"'),
    "a remark on the indexes": (f"index (from 5): 1 2 3\n{LOGS}", "'from 5'"),
    "up and down": (with_s3("S3 (up, down): 1 3"), "'S3 (up, down): 1 3'", "both"),
    "two leaders": ("S1 (leader): 1 1 / S2 (leader): 1 2 / S3: 1", "S1", "S2", "(leader of term"),
    "two leaders of a term": ("a (leader of term 1): 1 / b (leader of term 1): 1", "term 1", "a and b"),
    "a leader that cannot have won": ("S1: 1 1 / S2: 1 1 / S3 (leader): -", "'S3 (leader): -'", "(leader of term"),
}

DOUBTED = {  # each form that is read with a warning, and the line that the warning quotes
    "an unusual name": ("S1: 1 1 2\nS2: 1 1\nbackup: 1", "'backup: 1'"),
    "a name or a remark": ("(slow) 1 1 2 / 1 1 / 1", "'(slow) 1 1 2'"),
    "an empty first log with a word as its name": ("Zustand:\nAnn: 1\nBob: 1", "'Zustand:'"),
    "indexes or a first log": ("1 2 3 4\n1 1 2 2\n1 1\n1 1 2", "'1 2 3 4'"),
    "indexes or the only longest log": ("1 2 3\n1 2\n1", "'1 2 3'"),
    "indexes above a first column that counts": ("  1 2 3\n1 1 1 2\n2 1 1\n3 1", "'1 2 3'"),
    "indexes or a person": ("Nr: 1 2\nAnn: 1 1\nBob: 1", "'Nr: 1 2'"),
    "indexes or a letter": ("i: 1 2\na: 1 1\nb: 1", "'i: 1 2'"),
    "a first column that counts": ("1\t1\t1\n2\t1\t1\n3\t1", r"'2\t1\t1'"),
    "tabs and spaces": ("1 1 2\t1 1\t1", r"'1 1 2\t1 1\t1'"),
}


@pytest.mark.parametrize("form", READ)
def test_a_form_gives_its_facts(form):
    written, differences = READ[form]
    assert examine(written)._findings == facts(**differences)


@pytest.mark.parametrize("form", REFUSED)
def test_a_refusal_quotes_what_is_unclear(form):
    written, *words = REFUSED[form]
    with pytest.raises(ValueError) as refusal:
        examine(written)
    assert [word for word in words if word not in str(refusal.value)] == []


@pytest.mark.parametrize("form", DOUBTED)
def test_a_row_that_may_be_no_log_is_refused(form):
    written, line = DOUBTED[form]
    with pytest.raises(ValueError, match=re.escape(line)):
        examine(written)


def test_a_leader_without_a_term_does_not_hide_that_logs_cannot_occur():
    assert examine("S1 (leader): 1 2 / 1 3 / 4").can_occur is False


def test_a_cluster_reads_the_same_forms_but_refuses_what_it_would_misread():
    assert Cluster(logs="| S1 | 1 | 1 |\n| S2 (follower) | 1 | |").world == Cluster(logs="1 1 / 1").world
    with pytest.raises(ValueError, match=re.escape("call cluster.crash('S3')")):
        Cluster(logs=with_s3("S3 (down): 1 1"))
    with pytest.raises(ValueError, match="'backup: 1'"):
        Cluster(logs="S1: 1 / S2: 1 / backup: 1")


@pytest.mark.parametrize(
    ("written", "names", "warning"),
    [
        ("Alice (Zurich): 1 1", ["Alice (Zurich)"], "ignores the remark 'Zurich'"),
        ({"Alice (Zurich)": [1, 1]}, ["Alice (Zurich)"], "ignores the remark 'Zurich'"),
        ("Ann (site: Bern): 1", ["Ann (site: Bern)"], "ignores the remark"),
        ("n (east): 1 / n (west): 1", ["n (east)", "n (west)"], "ignores the remark"),
        ("Leader for term 8: 1 1 4\n(a) 1 1\n(b) 1", ["Leader for term 8", "a", "b"], "start as followers"),
    ],
)
def test_a_cluster_keeps_names_that_have_remarks_in_them(written, names, warning):
    with pytest.warns(UserWarning, match=warning):
        assert list(Cluster(logs=written, without=["no-op"]).world.servers) == names


def printed(dice, logs, down):
    """Return logs in a random form."""
    width = max(map(len, logs.values()))
    left, after_name, between, right = dice.choice(
        [
            ("", ": ", " ", ""),
            ("", " = ", ", ", ";"),
            ("", "\t", "\t", ""),
            ("", ",", ",", ""),
            ("| ", " | ", " | ", " |"),
            ("│", "│", "│", "│"),
            ("", " & ", " & ", r" \\"),
        ]
    )
    padding = dice.choice([[], ["-"], ["–"]])
    remark = dice.choice([" (down)", " (Crashed)", " [FAILED]", " (follower, offline)"])
    rows = [
        (name + remark if name in down else name, [*map(str, log), *padding * (width - len(log))] or ["-"])
        for name, log in logs.items()
    ]
    if label := dice.choice(["", "index", "Log Index", "Entry"]):
        rows.insert(dice.choice([0, len(rows)]), (label, [str(index) for index in range(1, width + 1)]))
    lines = [f"{left}{name}{after_name}{between.join(cells)}{right}" for name, cells in rows]
    if dice.random() < 0.3:
        lines.insert(1, dice.choice(["-------", "+---+---+", "|:-:|:-:|"]))
    text = dice.choice(["\n", "\r\n", "\n\n", " / "]).join(lines)
    return dice.choice(["", "\ufeff"]) + text.replace(" ", dice.choice([" ", "\xa0"]))


def test_the_form_changes_but_the_facts_do_not():
    dice = random.Random(7)
    for _ in range(150):
        names = dice.choice([["S1", "S2", "S3", "S4", "S5"], ["a", "b", "c", "d"], ["leader", "n1", "n2"]])
        lengths = [dice.randint(2, 6), *(dice.randint(0, 6) for _ in names[1:])]
        logs = {name: tuple(sorted(dice.choices(range(1, 13), k=n))) for name, n in zip(names, lengths, strict=True)}
        down = [name for name in names if dice.random() < 0.2]
        text = printed(dice, logs, down)
        given = read_logs(text)
        assert given.logs == logs, text
        assert [name for name, row in given.rows.items() if row.remarks.is_down] == down, text
