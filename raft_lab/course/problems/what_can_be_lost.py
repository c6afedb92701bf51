"""The question "Which entries can still be lost?" (section 5.4.2, Figure 8).

It is asked only if each entry has either a proof that it is safe, or a run that erases it.
"""

from dataclasses import replace

from raft_lab.base.words import names
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.options import Trap, as_question, by_size, misconceptions_of
from raft_lab.course.problems.plans import plan_history
from raft_lab.course.problems.problem import LogRow, Problem, Slide
from raft_lab.course.problems.runs import election, play, restart, takeover
from raft_lab.sim import Cluster
from raft_lab.sim.given_logs.terms import (
    Logs,
    Terms,
    copied_up_to,
    electable,
    end_of,
    entries,
    holders,
    indexes,
    is_shield,
    majority_of,
    rivals,
    voters_for,
)

CASES = [(0, False), (0, False), (1, False), (1, False), (2, True), (2, True), (3, False), (3, True)]
"""The place of the right option, and whether an entry can be lost although a majority has it."""

_GIVEN = (
    "All servers have restarted, and no messages are in flight. Any number of elections may follow, but no disk fails. "
    "Choose the complete list."
)
_ON_A_MAJORITY = "An entry is safe once a majority has it."
_ON_EVERY_SERVER = "An entry is safe only if every server has it."
_UNDONE_BY_RESTART = "A restart undoes all commits."
_BEFORE_A_LATER_TERM = "An entry becomes safe when a later term follows it."

TRAPS = {
    _ON_A_MAJORITY: Trap("on-a-majority", [(2, True), (3, True)]),
    _ON_EVERY_SERVER: Trap("on-every-server", [(0, False), (1, False)]),
    _UNDONE_BY_RESTART: Trap("undone-by-restart", [(1, False), (2, True)]),
    _BEFORE_A_LATER_TERM: Trap("before-a-later-term", [(0, False), (3, False), (3, True)]),
}


def attempt(dice: Dice, case: tuple[int, bool]) -> Problem | None:
    """Return a question about a random history, or None if that history does not fit the case."""
    place, majority_misleads = case
    plan = plan_history(dice, servers=5, leaders=dice.between(3, 5))
    logs = plan[-1].logs
    for owner in dice.shuffled(name for name in logs if len(logs[name]) >= 3):
        log = logs[owner]
        on_majority = copied_up_to(logs, log, majority_of(logs))
        safe = next((index for index in range(on_majority, 0, -1) if is_shield(logs, log[:index])), 0)
        if (safe < on_majority) != majority_misleads:
            continue
        if safe < len(log) and not rivals(logs, log[: safe + 1]):
            continue
        beliefs = {belief: indexes(kept + 1, len(log)) for belief, kept in _believed_safe(logs, log).items()}
        if guesses := by_size(dice, indexes(safe + 1, len(log)), beliefs, place):
            break
    else:
        return None

    played = play(plan)
    restart(played.cluster, plan[-1].leader)
    words = [_words(logs, owner, safe, len(log) - len(guess.answer)) for guess in guesses]
    rows = [LogRow(name, logs[name], marked=indexes(1, len(log)) if name == owner else ()) for name in logs]
    return Problem(
        as_question(f"Which of {owner}'s entries can still be lost?", guesses, words),
        _GIVEN,
        Slide(tuple(rows)),
        misconceptions_of(guesses),
        run=_run(played.cluster, logs, owner, safe),
        proof=proof_of_shield(logs, owner, safe),
        history=played.slides,
    )


def _believed_safe(logs: Logs, log: Terms) -> dict[str, int]:
    """Return up to which index each mistaken belief considers the log safe."""
    majority = majority_of(logs)
    return {
        _ON_A_MAJORITY: copied_up_to(logs, log, majority),
        _ON_EVERY_SERVER: copied_up_to(logs, log, len(logs)),
        "An entry is safe once it is on a disk.": len(log),
        _UNDONE_BY_RESTART: 0,
        _BEFORE_A_LATER_TERM: log.index(log[-1]),
        "An entry is safe once it has a second copy.": copied_up_to(logs, log, 2),
        "A bare majority is never enough.": copied_up_to(logs, log, majority + 1),
    }


def _words(logs: Logs, owner: str, safe: int, guessed_safe: int) -> tuple[str, str]:
    log = logs[owner]
    text = entries(guessed_safe + 1, len(log)).capitalize()
    if guessed_safe < safe or safe == len(log):
        having = holders(logs, log[:safe])
        if len(having) == len(logs):
            return text, f"Every server has {entries(1, safe)}, so every future leader does, too."
        return text, f"The log is safe up to entry {safe}. {names(having)} have it, and no server can win without it."
    rival = rivals(logs, log[: safe + 1])[0]
    voters = names(voters_for(logs, rival))
    lost = entries(safe + 1, len(log))
    return text, f"{rival} lacks {owner}'s {lost}, and can still win with the votes of {voters}."


def proof_of_shield(logs: Logs, owner: str, safe: int) -> tuple[str, ...]:
    """Say why the first `safe` entries of a server are safe. `is_shield` must be true of them."""
    if safe == 0:
        return ()
    having = holders(logs, logs[owner][:safe])
    if len(having) == len(logs):
        return (
            f"Every server has {entries(1, safe)}, so the next leader does, too.",
            "A follower deletes only what conflicts with its leader's log, so this stays true in every term.",
        )
    return (
        f"{names(having)} have {owner}'s log up to entry {safe}, and every winner needs a vote from one of them."
        if len(having) > 1
        else f"Every winner needs the vote of {owner}, which has entry {safe}.",
        "Every other log is less up-to-date than a log that ends with that entry. So no other server can win.",
        "A leader with the entry never overwrites it, and copies it before any later one. So both facts stay true.",
    )


def _run(cluster: Cluster, logs: Logs, owner: str, safe: int) -> tuple[Slide, ...]:
    log = logs[owner]
    having = holders(logs, log[:safe])
    if safe == len(log):
        lacking = [name for name in logs if name not in having]
        challenger = max(lacking or electable(logs), key=lambda name: end_of(logs[name]))
        return election(cluster, challenger), _safe_entries(logs, owner, safe)
    rival = rivals(logs, log[: safe + 1])[0]
    votes, erased = takeover(cluster, rival)
    headline = f"{rival} wins, and erases {owner}'s {entries(safe + 1, len(log))}."
    remark = "It appends an entry and repairs all logs, so its followers delete the torn entries."
    rows = tuple(replace(row, marked=indexes(1, safe)) if row.name in having else row for row in erased.rows)
    ending = (replace(votes, column=safe + 1), Slide(rows, headline, remark, column=safe + 1))
    return (_safe_entries(logs, owner, safe), *ending) if safe else ending


def _safe_entries(logs: Logs, owner: str, safe: int) -> Slide:
    having = holders(logs, logs[owner][:safe])
    rows = []
    for name, log in logs.items():
        if name in having:
            rows.append(LogRow(name, log, note=f"has entry {safe}", sign="yes", marked=indexes(1, safe)))
        else:
            rows.append(LogRow(name, log, note="cannot win", detail="a majority refuses it", sign="no"))
    remark = f"Every future leader has {entries(1, safe)}."
    return Slide(tuple(rows), f"{owner}'s log is safe up to entry {safe}.", remark, column=safe)
