"""A history that can be read in two ways, or only in part, gets no verdict."""

import json
from dataclasses import replace

import pytest

from raft_lab import History, Operation, check_linearizable
from raft_lab.histories.errors import HistoryError

LOST_WRITE = """\
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok,     :f :write, :value 1}
{:process 1, :type :invoke, :f :read,  :value nil}
{:process 1, :type :ok,     :f :read,  :value nil}
"""
WRITE = Operation("a", "write", "x", 1, called=0, returned=1)


@pytest.fixture
def file_with(tmp_path):
    def write(text):
        (tmp_path / "history").write_text(text, encoding="utf-8")
        return str(tmp_path / "history")

    return write


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ("", 2),
        ("--initial 0", 2),
        ("--initial as-read", 2),
        ("--model register", 2),
        ("--nil empty", 1),
        ("--initial nil", 1),
        ("--initial 0 --nil empty", 1),
        ("--initial as-read --nil empty", 1),
        ("--nil unknown", 0),
        ("--initial nil --nil unknown", 0),
    ],
)
@pytest.mark.tools
def test_the_command_judges_a_lost_write_only_if_it_knows_what_nil_means(file_with, capsys, options, code):
    from raft_lab.cli.dispatch import main

    assert main(["check-history", file_with(LOST_WRITE), *options.split()]) == code
    assert ("--nil empty or --nil unknown" in capsys.readouterr().err) == (code == 2)


def test_python_judges_a_lost_write_only_if_it_knows_what_nil_means(file_with, tmp_path):
    History.load(file_with(LOST_WRITE)).save(tmp_path / "saved.json")
    for history in (History.load(file_with(LOST_WRITE)), History.load(tmp_path / "saved.json")):
        verdict = check_linearizable(history)
        assert verdict.linearizable is None
        with pytest.raises(TypeError, match=r"nil='empty'.*verdict\.linearizable"):
            bool(verdict)
        assert check_linearizable(history, nil="empty").linearizable is False
        assert check_linearizable(history, nil="unknown").linearizable is True
    with pytest.raises(ValueError, match="nil must be"):
        check_linearizable(history, nil="absent")


def test_a_verdict_stands_if_both_meanings_of_nil_agree():
    early = Operation("b", "read", "x", called=0, returned=1)
    wrong = Operation("b", "read", "x", called=2, returned=3, result=7)
    assert check_linearizable(History([WRITE, early], nil_is_unknown=True)).linearizable is True
    assert check_linearizable(History([WRITE, early, wrong], nil_is_unknown=True)).linearizable is False


def test_a_search_that_gave_up_is_neither_true_nor_false():
    writes = [Operation(f"c{value}", "write", "x", value, called=0, returned=1) for value in range(5)]
    read = Operation("b", "read", "x", called=2, returned=3, result=1)
    with pytest.raises(TypeError, match=r"budget.*verdict\.linearizable"):
        bool(check_linearizable(History([*writes, read]), budget=1))


@pytest.mark.parametrize("result", [7, 0, False, ""])
def test_a_result_without_a_time_is_refused(result):
    with pytest.raises(HistoryError, match="returned=…"):
        check_linearizable(History([WRITE, Operation("b", "read", "x", called=2, result=result)]))


def test_a_time_that_is_missing_in_a_data_frame_is_refused():
    with pytest.raises(HistoryError, match="nan"):
        Operation("b", "read", "x", called=2, returned=float("nan"), result=7)


@pytest.mark.parametrize(
    ("request_", "output"),
    [
        ({"op": "get", "key": "x"}, "7"),
        ({"op": "get", "key": "x"}, {"value": 0}),
        ({"op": "put", "key": "x", "value": "1"}, "ok"),
        ({"op": 0, "key": "x", "version": 0}, {"value": "7", "version": 3, "err": "OK"}),
        ({"op": 1, "key": "x", "value": "1", "version": 0}, {"err": "OK"}),
        (
            {"Type": "range", "Range": {"Start": "x", "End": "", "Limit": 0}},
            {"Revision": 1, "Range": {"KVs": [], "Count": 0}},
        ),
    ],
)
def test_an_output_without_a_time_is_refused_but_a_timeout_is_read(file_with, request_, output):
    with pytest.raises(HistoryError, match='line 1: it has an "output", but no "return"'):
        History.load(file_with(json.dumps([{"input": request_, "call": 1, "output": output}])))
    [operation] = History.load(file_with(json.dumps([{"input": request_, "call": 1}]))).operations
    assert operation.unknown


def test_a_request_of_an_unknown_type_is_not_skipped(file_with):
    write = {"input": {"op": "put", "key": "x", "value": "1"}, "call": 1, "return": 2}
    read = {"input": {"type": "get", "key": "x"}, "call": 3, "return": 4, "output": "7"}
    with pytest.raises(HistoryError, match="type 'get'"):
        History.load(file_with(json.dumps([write, read])))


@pytest.mark.parametrize(
    ("answer", "code"),
    [
        ("1 :ok :read 7", 1),
        ("  1 :ok :read 7", 1),
        ("1 :ok read 7", 2),
        ("1 :OK :read 7", 2),
        ("INFO a - 1 :ok :read 7", 2),
    ],
)
@pytest.mark.tools
def test_a_printed_answer_is_never_skipped(file_with, answer, code):
    from raft_lab.cli.dispatch import main

    lines = f"0 :invoke :write 1\n0 :ok :write 1\nINFO the test goes on\n1 :invoke :read nil\n{answer}\n"
    assert main(["check-history", file_with(lines)]) == code


@pytest.mark.tools
def test_the_command_does_not_pass_a_history_without_any_answer(file_with, capsys):
    from raft_lab.cli.dispatch import main

    assert main(["check-history", file_with(LOST_WRITE.splitlines()[0])]) == 2
    assert "shows nothing" in capsys.readouterr().err


TWO_WRITES = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:write\t2\n0\t:ok\t:write\t2\n"
HALF_READABLE = {
    "two formats": TWO_WRITES + "{:process 1, :type :invoke, :f :read}\n{:process 1, :type :ok, :f :read, :value 1}",
    "a quoted process": TWO_WRITES + '"c"\t:invoke\t:read\tnil\n"c"\t:ok\t:read\t1',
    "a line that is cut off": TWO_WRITES + "1\t:invoke\t:read\tnil\n1\t:",
    "two events in one map": LOST_WRITE.replace("1}\n{:process 1", "1 :process 1"),
    "two operations in one object": '[{"input": {"op": "put", "key": "x", "value": "1"}, "call": 1, "call": 3}]',
    "logs that are joined, and not merged": """
        {:process 1, :type :invoke, :f :read,  :value nil, :time 50000}
        {:process 1, :type :ok,     :f :read,  :value nil, :time 60000}
        {:process 0, :type :invoke, :f :write, :value 2,   :time 10000}
        {:process 0, :type :ok,     :f :write, :value 2,   :time 20000}
    """,
}


@pytest.mark.parametrize("text", HALF_READABLE.values(), ids=HALF_READABLE)
def test_a_file_is_refused_if_reading_it_would_lose_an_event_or_its_time(file_with, text):
    with pytest.raises(HistoryError, match=r"looks like an event|same key twice|contradicts"):
        History.load(file_with(text))


def put_then_get(output, value="1"):
    """Return Porcupine's operations: a put of 1, a put of 2 with this output, and a get."""
    requests = [({"op": "put", "value": "1"}, None), ({"op": "put", "value": "2"}, output), ({"op": "get"}, value)]
    return json.dumps(
        [{"input": asked, "call": 2 * n, "return": 2 * n + 1, "output": got} for n, (asked, got) in enumerate(requests)]
    )


def versioned(request, output):
    return json.dumps({"input": {"key": "x", "version": 0} | request, "call": 1, "return": 2, "output": output})


NOT_UNDERSTOOD = {
    "ErrWrongLeader": put_then_get("ErrWrongLeader"),
    "returned False": put_then_get(False),
    "returned 'ErrMaybe'": put_then_get({"value": "ErrMaybe"}),
    "is 1, then 2": "0 :invoke :write 1\n0 :ok :write 2",
    "is 1, then :full": "0 :invoke :enqueue 1\n0 :ok :enqueue :full",
    "true or false": "0 :invoke :cas [1 2]\n0 :ok :cas :timeout",
    "with the value 0": "0 :invoke :cas [nil 0]\n0 :ok :cas 0",
    "takes none": '{"input": {"op": "acquire", "value": "door"}, "call": 1, "return": 2, "output": true}',
    "a get takes none": '{"input": {"op": "get", "value": "7"}, "call": 1, "return": 2}',
    "never started it": "0 :info :write 1\n1 :invoke :read nil\n1 :ok :read 1",
    "different spellings": '{"input": {"op": "get"}, "call": 1, "return": 2, "output": "7", "Output": null}',
    "#_ is not understood": f"{LOST_WRITE}#_{{:process 2, :type :invoke, :f :write, :value nil}}",
    "'err' is unknown": '{"Kind": false, "Value": {"op": "get"}, "Id": 0, "Err": "no"}',
    "'stale' is unknown": versioned({"op": 0}, {"err": "ErrNoKey", "stale": True}),
    'needs its "version"': versioned({"op": 0}, {"value": "7", "err": "OK"}),
    'needs an "err"': versioned({"op": 1, "value": "7"}, {}),
}


@pytest.mark.parametrize("said", NOT_UNDERSTOOD)
@pytest.mark.tools
def test_no_part_of_a_request_or_an_answer_is_dropped(file_with, capsys, said):
    from raft_lab.cli.dispatch import main

    assert main(["check-history", file_with(NOT_UNDERSTOOD[said])]) == 2
    assert said in capsys.readouterr().err


@pytest.mark.parametrize("confirmation", [None, True, "OK", "ok", "2"])
@pytest.mark.parametrize("value", ["1", "2"])
def test_a_write_may_be_confirmed_in_the_same_ways_in_a_file_and_in_python(file_with, confirmation, value):
    loaded = History.load(file_with(put_then_get(confirmation, value)))
    first, put, get = loaded.operations
    for history in (loaded, History([first, replace(put, result=confirmation), get])):
        assert check_linearizable(history).linearizable is (value == "2")


def test_an_operation_needs_the_moment_of_its_call():
    with pytest.raises(HistoryError, match="called=…"):
        Operation("a", "write", "x", 1, returned=1)


def test_a_title_is_blamed_instead_of_the_events_below_it(file_with):
    with pytest.raises(HistoryError, match="line 1"):
        History.load(file_with(f"My history\n{LOST_WRITE}"))
