"""Read logs, and turn them into a run that the lab can show."""

from collections.abc import Iterable
from dataclasses import replace
from itertools import chain
from os import PathLike

from raft_lab.base.terminal import own_name
from raft_lab.tools.layout.sections import Section
from raft_lab.tools.layout.text import as_text
from raft_lab.tools.replay.account.coverage import Coverage
from raft_lab.tools.replay.account.ledger import Ledger
from raft_lab.tools.replay.account.transcript import Transcript
from raft_lab.tools.replay.account.verdict import Verdict, worst
from raft_lab.tools.replay.files.finding import logs_in
from raft_lab.tools.replay.masking import masked
from raft_lab.tools.replay.observation import NOBODY, Observation, ReplayError, ReportedState
from raft_lab.tools.replay.readers.reading import harmless_warnings, read_logs
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.report.layout import unwrapped
from raft_lab.tools.replay.report.notes import note_for
from raft_lab.tools.replay.report.quotations import quotations_of
from raft_lab.tools.replay.report.writers import entries_in
from raft_lab.tools.replay.result import Replay
from raft_lab.tools.replay.sorting.clusters import clusters_in
from raft_lab.tools.replay.sorting.order import in_order
from raft_lab.tools.replay.sorting.separate_runs import EndOfTest, TestRun, runs_in, tests_in, unexplained_start
from raft_lab.tools.replay.symptoms import IN_ANY_PROGRAM
from raft_lab.tools.replay.trouble.progress import first_errors

MAX_SERVERS = 100
_MAX_ITEMS_LISTED = 5


def replay(*files: str | PathLike[str] | Iterable[str | PathLike[str]], encoding: str = "utf-8") -> Replay:
    r"""Read the logs of a cluster's servers, and check whether the run broke a rule of Raft.

    This reads the logs of etcd (also inside k3s and k0s), Consul, Nomad and Vault, the state traces of etcd-io/raft,
    and lines of JSON from your own Raft (see `lessons/manual/your-own-raft.md`). It accounts for all other lines, too:
    while a file is unread or a warning is unexplained, the report gives no all-clear.

    The report says who led when. For etcd and the other products, it also quotes the lines that matter, and explains
    their words in general. It does not conclude what caused an incident. A word that may be a password or a token
    is replaced, as in `password=MASKED`.

    The clocks of the servers may differ. Messages and elections that appear in several files show by how much. If the
    logs contain several tests, you get one that broke a rule, or else one that failed, or else the last of those with
    the worst verdict.

    Args:
        *files: the names of files or folders, patterns such as "*.log", or lists of these. "-" is the standard input.
            Folders are searched at any depth, and tar, zip, gzip, bzip2 and xz are unpacked.
        encoding: that of all the logs, such as "utf-16" after `>` in Windows PowerShell. Invalid bytes are replaced.

    Returns:
        The run. Print it for a report, or call `lab()` to step through it. Its `verdict` sums up the report in one
        word, and its `coverage` says what became of each file and line.

    Raises:
        ReplayError: an argument is not the name of a file, no file can be read, no Raft server is recognized, the
            roles or log entries in the lines are unclear, the lines mix Raft groups that they do not name, or the logs
            have more than 20 groups, 100 servers or 100,000 steps.

    Example:
        >>> import pathlib, tempfile
        >>> from raft_lab import replay
        >>> with tempfile.TemporaryDirectory() as folder:
        ...     log = pathlib.Path(folder, "s1.log")
        ...     _ = log.write_text(
        ...         '{"time": 150, "server": "S1", "term": 1, "role": "candidate"}\n'
        ...         '{"time": 170, "server": "S1", "term": 1, "role": "leader"}\n'
        ...     )
        ...     print(replay(log))
        Term 1: S1 led (s1.log, line 2).
        ✓ No rule of Raft was broken. These logs are enough to check 3 rules.
    """
    log_files, unread = logs_in(files, encoding)
    ledger = Ledger(harmless_warnings(), Transcript(has_note=note_for))
    logs = read_logs(log_files, ledger)
    lines = list(chain.from_iterable(logs))
    if not _lines_about_servers(lines):
        raise _refusal(ledger.close([], [], unread), ledger)

    result = _replay_logs(logs)
    result._add_ledger(ledger, lines)
    in_hints = {error for run in result._all_runs() if run._pauses for error in first_errors(run._lines)}
    trouble = {id(line) for run in result._all_runs() for line in run._incidents.unsettled}
    ignored = [line for line in lines if line.error and line.error not in in_hints and id(line) not in trouble]
    ignored += [line for run in (result, *result.others) for line in run._ignored]
    ignored += [line for line in lines if line.stays_unexplained]
    coverage = ledger.close(lines, ignored, unread)
    for run in result._all_runs():  # an unread line may belong to any of them
        run.coverage = coverage
    result._add_quotations(ledger, lines)
    return result


def _replay_logs(logs: list[list[Observation]]) -> Replay:
    latest_cluster, *other_clusters = clusters_in(logs)
    runs = runs_in(latest_cluster)
    tests = _tests_in_all(runs)
    if len(tests) > 1:
        result = _replay_best_test(tests)
        in_tests = {id(line) for test in tests for line in test.lines}
        result._ignored += [line for line in chain(*runs) if id(line) not in in_tests and not line.error]
    else:
        result = _replay_lines(runs[0])
    for cluster in other_clusters:
        result._add_other_cluster(_replay_lines(in_order(cluster)))
    return result


def _refusal(coverage: Coverage, ledger: Ledger) -> ReplayError:
    """Return the error for logs in which no Raft server is recognized. It quotes their warnings and errors."""
    files = [file.name for file in coverage.files]
    listed = ", ".join(files) if len(files) <= _MAX_ITEMS_LISTED else f"these {len(files):,} files"
    problem = f"no Raft server's role or term was recognized in {listed}; see lessons/manual/logs.md"
    if ledger.mentions_lease:
        problem += f". For lines about a Kubernetes lease, use `{own_name()} lease FILE`."
    entries = entries_in(ledger, lines=[], unsettled=(), cited=())
    quoted = quotations_of(entries, ledger.transcript, Citer({}, only_file=files[0] if len(files) == 1 else ""))
    account = [problem, *coverage._account(lists_unused=False)]
    left_out = [f"{quoted.left_out}."] if quoted.left_out else []
    quotations = as_text([*quoted.sections, Section(sentences=left_out)])
    return ReplayError(f"{unwrapped(account)}\n\n{quotations}".rstrip())


# --- Logs with several tests ---


def _tests_in_all(runs: list[list[Observation]]) -> list[TestRun]:
    tests = [test for lines in runs for test in tests_in(lines)]
    if len(runs) > 1:  # each file may have a test of the same name
        for test in tests:
            if test.name:
                test.name += f" in {test.lines[0].source.file}"
    return tests


def _replay_best_test(tests: list[TestRun]) -> Replay:
    """Replay a test that broke a rule. If none did, replay the first that failed or did not end, or else the worst."""
    suspects, went_well = _split_by_outcome(tests)
    shown, *remaining = suspects + went_well
    result = _replay_lines(shown.lines)
    verdicts = [(shown, result.verdict)]
    ignored = list(result._ignored)
    errors = []
    for test in remaining:
        if result.violations:
            break
        try:
            candidate = _replay_lines(test.lines)
        except ReplayError as error:
            errors.append(error)
            verdicts.append((test, Verdict.UNKNOWN))
            continue
        verdicts.append((test, candidate.verdict))
        ignored += candidate._ignored
        is_no_better = worst((candidate.verdict, result.verdict)) is candidate.verdict
        if candidate.violations or (is_no_better and not suspects):
            shown, result = test, candidate
    if shown.outcome is EndOfTest.UNKNOWN and suspects:
        result._member_logs.unfinished_test = shown.name
    result._member_logs.new_start = unexplained_start(tests) or result._member_logs.new_start
    result._ignored = ignored
    result._other_tests = [(str(test), verdict) for test, verdict in verdicts if test is not shown]
    result.test = _about_tests(tests, shown, errors)
    return result


def _split_by_outcome(tests: list[TestRun]) -> tuple[list[TestRun], list[TestRun]]:
    """Return the suspects, which are the failed tests followed by the unfinished ones, and then all other tests."""
    if all(test.outcome is EndOfTest.UNKNOWN for test in tests):
        return [], tests  # these logs report no outcomes, so a missing one means nothing
    failed = [test for test in tests if test.outcome is EndOfTest.FAILED]
    unfinished = [test for test in tests if test.outcome is EndOfTest.UNKNOWN]
    passed = [test for test in tests if test.outcome is EndOfTest.PASSED]
    return failed + unfinished, passed


def _about_tests(tests: list[TestRun], shown: TestRun, errors: list[ReplayError]) -> str:
    """Say which test is shown, and which others there are. `errors` are those of tests that could not be replayed."""
    others = [str(test) for test in tests if test is not shown]
    if len(others) > _MAX_ITEMS_LISTED:
        others[_MAX_ITEMS_LISTED:] = [f"and {len(others) - _MAX_ITEMS_LISTED} more"]
    sentences = [f"These logs contain {len(tests)} runs.", f"This is {shown}.", f"The others: {', '.join(others)}."]
    if errors:
        sentences.append(f"Not all of them were checked: {errors[0]}")
    if not any(test.name for test in tests):
        sentences.append("If they are one run, your servers lose their state when they restart.")
        sentences.append("If not, replay each run alone, or print `=== RUN name` before each.")
    return " ".join(sentences)


# --- The lines of one test or cluster ---


def _replay_lines(lines: list[Observation]) -> Replay:
    """Replay lines that are in order. If the servers began again without their data, the result is their latest run."""
    about_servers = _lines_about_servers(lines)
    _check_lines(about_servers)
    _match_votes_to_names(about_servers)
    _read_vote_0_as_nobody(about_servers)

    latest_run, *earlier_runs = sorted({line.run for line in about_servers}, reverse=True)
    # Incidents are looked for in all runs together: only that shows whether a member was restored alone.
    result = Replay(_in_run(about_servers, latest_run), _in_run(lines, latest_run), all_runs=lines)
    earlier = [Replay(_in_run(about_servers, run), _in_run(lines, run), all_runs=[]) for run in earlier_runs]
    if earlier:
        result._member_logs.new_start = _in_run(about_servers, latest_run)[0].source
    result._add_earlier_runs(earlier, lines)
    return result


def _in_run(lines: list[Observation], run: int) -> list[Observation]:
    return [line for line in lines if line.run == run]


def _lines_about_servers(lines: list[Observation]) -> list[Observation]:
    """Return the lines that show a server's state or its messages. If no line shows a state, those with symptoms."""
    if any(_shows_raft_state(line.reported) for line in lines):
        return [line for line in lines if line.reported or line.sent or line.received]
    # Some logs of etcd do not mention elections, but say what is wrong.
    return [replace(line, server=line.writer) for line in lines if line.symptoms.keys() - IN_ANY_PROGRAM]


def _shows_raft_state(reported: ReportedState) -> bool:
    return any(
        part is not None for part in (reported.term, reported.role, reported.vote, reported.log, reported.last_index)
    )


def _check_lines(about_servers: list[Observation]) -> None:
    """Raise a `ReplayError` if the lines do not look like the log of a Raft cluster."""
    if not about_servers:
        raise ReplayError("no Raft server was recognized in this run; see lessons/manual/your-own-raft.md")
    count = len({line.server for line in about_servers})
    if count > MAX_SERVERS:
        raise ReplayError(f"these logs name {count:,} servers; the limit is {MAX_SERVERS}. Are they Raft logs?")
    if any(line.reported.role for line in about_servers):
        return  # other words in this field, such as "stopped", do no harm then
    for line in about_servers:
        if role := line.reported.unknown_role:
            raise ReplayError(f"{line.source}: the role is {masked(role[:40])!r}; write leader, candidate or follower")


def _match_votes_to_names(about_servers: list[Observation]) -> None:
    """Read a vote for "1" as one for the server 1, and the other way round. Programs often mix numbers and texts."""
    servers = {line.server for line in about_servers}
    for line in about_servers:
        vote = line.reported.vote
        if vote and vote not in servers and vote.removeprefix("S").isdigit():
            other_spelling = f"S{vote}" if vote.isdigit() else vote.removeprefix("S")
            if other_spelling in servers:
                line.reported = replace(line.reported, vote=other_spelling)


def _read_vote_0_as_nobody(about_servers: list[Observation]) -> None:
    """Read a vote for 0 as no vote, since many programs write it so, unless there may be a server S0.

    Clusters usually have an odd size. So if an even number of servers have logs, that of S0 may be missing.
    """
    servers = {line.server for line in about_servers}
    if "S0" in servers or len(servers) % 2 == 0:
        return
    for line in about_servers:
        if line.reported.vote == "S0":
            line.reported = replace(line.reported, vote=NOBODY)
