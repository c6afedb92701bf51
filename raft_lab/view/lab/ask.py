"""Questions in the lab: predictions about what happens next, and `Question`s with answers to choose from.

The browser checks a prediction against the steps that follow, so recorded runs need no kernel for it.
"""

from raft_lab.sim import ActionRefused, Cluster
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question

WINNER = "which server wins?"
COMMIT = "will this commit?"
OVERWRITTEN = "which entries are overwritten?"
QUESTIONS = (WINNER, COMMIT, OVERWRITTEN)  # the questions that a lab can ask


def asked(cluster: Cluster, question: str | Question) -> Json:
    """Return a question for the browser. Refuse it if it makes no sense at the cluster's current step."""
    at = cluster.now.id
    if isinstance(question, Question):
        return {"kind": "answers", "at": at, "text": question.text, "answers": question.encode_options(can_run=True)}
    if question == WINNER:
        return {"kind": "winner", "at": at, "text": "Which server will become leader next?"}
    if question == COMMIT:
        return {"kind": "commit", "at": at, **_newest_entry(cluster)}
    if question == OVERWRITTEN:
        text = "Which entries will have been overwritten by the time all logs agree?"
        return {"kind": "overwritten", "at": at, "text": text}
    raise ValueError(f"a lab cannot ask {question!r}; it can ask {', '.join(map(repr, QUESTIONS))}")


def _newest_entry(cluster: Cluster) -> Json:
    """Ask about the last entry in the leader's log, which must not be committed yet."""
    if cluster.leader is None:
        raise ActionRefused("there is no leader now, so no newest entry to ask about: cluster.run_until(leader=True)")
    log = cluster[cluster.leader].log
    committed = cluster.world.ghosts.committed
    index, term = log.last_index, log.last_term
    if index <= committed.last_index and committed.term(index) == term:
        raise ActionRefused(f"entry {index} is already committed; propose a command first")
    return {"index": index, "term": term, "text": f"Will entry {index}, {log.entry(index)}, be committed?"}
