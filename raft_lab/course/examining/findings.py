"""What the searches have found out about some logs, as plain data."""

from typing import NamedTuple

from raft_lab.sim.given_logs.contradictions import Impossibility, why_impossible
from raft_lab.sim.given_logs.future import Takeover, lengths_in_leaders, takeovers
from raft_lab.sim.given_logs.past import MAX_ENTRIES, Leaders, PartialLogs, known_logs, past_of
from raft_lab.sim.given_logs.reigns import ReignWithLogs
from raft_lab.sim.given_logs.terms import Logs, Terms, majority_of, shared_length, voters_for


class Future(NamedTuple):
    """What later leaders can do to the logs.

    Attributes:
        safe: for each server, how many of its entries every future leader has.
        kept: for each server, how many of its entries none of the `takeovers` erases.
        viable: for each server, how many of its entries a future leader can have at most.
        takeovers: runs that erase the other entries, the simplest first.
    """

    safe: dict[str, int]
    kept: dict[str, int]
    viable: dict[str, int]
    takeovers: list[Takeover]

    def takeover_of(self, log: Terms, index: int) -> Takeover:
        """Return the simplest run that erases an entry of a log. There must be one."""
        return next(takeover for takeover in self.takeovers if shared_length(log, takeover.log) < index)


class Findings(NamedTuple):
    """The answers about some logs. Those that are not known are None.

    Attributes:
        given: the logs as they were given, with None for an unknown one.
        down: the servers that take no part in the next election.
        leaders: the servers that must have won some of the terms.
        contradictions: short proofs that the logs cannot occur.
        can_occur: whether they can occur if a leader need not append an entry.
        can_occur_with_no_ops: whether they can occur if every leader appends one.
        history: a history that ends with them, if they can occur. It has no-ops if that is possible.
        votes: for each running server, those that may vote for it.
        future: what can be lost.
    """

    given: PartialLogs
    down: frozenset[str]
    leaders: Leaders
    contradictions: list[Impossibility]
    can_occur: bool | None
    can_occur_with_no_ops: bool | None
    history: list[ReignWithLogs]
    votes: dict[str, list[str]] | None
    future: Future | None

    @property
    def names(self) -> list[str]:
        """The names of all servers."""
        return list(self.given)

    @property
    def logs(self) -> Logs:
        """The logs that are known."""
        return known_logs(self.given)

    @property
    def has_unknown_logs(self) -> bool:
        """Whether some log was given as "?"."""
        return None in self.given.values()

    @property
    def majority(self) -> int:
        """How many servers are a majority."""
        return majority_of(self.given)

    @property
    def winners(self) -> list[str] | None:
        """The servers that can win the next election."""
        if self.votes is None:
            return None
        return [name for name, voters in self.votes.items() if len(voters) >= self.majority]

    @property
    def has_elections(self) -> bool:
        """Whether a cluster can play the next election. A history fills in the logs of servers that are down."""
        return self.votes is not None and not self.contradictions and bool(self.can_occur or not self.has_unknown_logs)

    @property
    def has_no_ops(self) -> bool:
        """Whether the runs that show the answers can have the lab's usual leaders, which append a no-op."""
        return bool(self.can_occur_with_no_ops or not self.can_occur)


def findings_about(given: PartialLogs, down: frozenset[str], leaders: Leaders) -> Findings:
    """Run all searches."""
    logs = known_logs(given)
    with_no_ops = past_of(given, no_ops=True, leaders=leaders)
    past = with_no_ops if with_no_ops.is_possible else past_of(given, no_ops=False, leaders=leaders)
    can_occur_with_no_ops = False if past.is_possible is False else with_no_ops.is_possible
    findings = Findings(
        given, down, leaders, why_impossible(logs), past.is_possible, can_occur_with_no_ops, past.history, None, None
    )
    running = {name: log for name, log in logs.items() if name not in down}
    if len(running) + len(down) == len(given):
        findings = findings._replace(votes={name: voters_for(running, name) for name in running})
    if findings.has_unknown_logs or findings.contradictions or max(map(len, logs.values())) > MAX_ENTRIES:
        return findings
    return findings._replace(future=_future(findings))


def _future(findings: Findings) -> Future:
    logs, history = findings.logs, findings.history
    term = history[-1].term if history else max(max(log, default=0) for log in logs.values())
    safe, viable = lengths_in_leaders(logs)
    running_first = {name: logs[name] for name in sorted(logs, key=findings.down.__contains__)}  # as likelier winners
    runs = takeovers(running_first, safe, term, no_ops=findings.has_no_ops)
    kept = {name: min([len(log), *(shared_length(log, run.log) for run in runs)]) for name, log in logs.items()}
    return Future(safe, kept, viable, runs)
