"""Questions in the lab: the built-in predictions, and `Question`s with answers to choose from.

The reader guesses, and "Find out" plays the run to the step that decides the question. That run goes to the browser
with the question; see `previews.py`.

The browser judges the built-in predictions itself, on whatever run follows; see `outcomes.js`.
"""

from collections.abc import Callable
from functools import partial

from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.view.lab import previews, requests, telling
from raft_lab.view.lab.client_requests.proposed_again import is_committed_in
from raft_lab.view.lab.encoding.frames import Recording
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question

WINNER = "which server wins?"
COMMIT = "will this commit?"
OVERWRITTEN = "which entries are overwritten?"
QUESTIONS = (WINNER, COMMIT, OVERWRITTEN)  # the questions that a lab can ask


def asked(cluster: Cluster, question: str | Question, recording: Recording | None = None) -> Json:
    """Return a question for the browser, with the steps that decide it.

    Args:
        cluster: the cluster that the question is about, at the step of the question.
        question: a `Question`, or one of `QUESTIONS`.
        recording: the lab's recording of that cluster, if it has one.

    Raises:
        ValueError: if there is no such question.
        ActionRefused: if the question makes no sense at the cluster's current step.
    """
    if isinstance(question, Question):
        encoded, preview = _with_answers(cluster, question)
    else:
        encoded = _prediction(cluster, question)
        preview = previews.rehearse(cluster, partial(_run_until_judged, prediction=encoded))
    if preview:
        encoded["route"] = previews.pack(preview, recording or Recording(cluster))
        encoded["key_steps"] = telling.told(preview)
    return {**encoded, "at": cluster.now.id}


def run_to_decision(cluster: Cluster, question: str | Question, encoded: Json) -> None:
    """Run the cluster to the step that decides a question. `encoded` is what `asked` returned for it.

    A `Question` is about one particular run, which begins at the step of the question. A built-in prediction is about
    any run, so the cluster goes on from its current step.

    Raises:
        ActionRefused: if nothing decides the question soon.
    """
    if not isinstance(question, Question):
        _run_until_judged(cluster, encoded)
    elif run := question.deciding_run:
        run_from_question(cluster, run, encoded)


def run_from_question(cluster: Cluster, run: Callable[[Cluster], object], encoded: Json) -> None:
    """Go back to the step of the question, and call `run`. A live cluster cannot go back, so it stays where it is."""
    if cluster.driver is None:
        cluster.goto(encoded["at"])
    run(cluster)


# --- Questions with answers ---
def _with_answers(cluster: Cluster, question: Question) -> tuple[Json, list[Step]]:
    """Return the question for the browser, and the steps that decide it, as far as they are known in advance."""
    encoded: Json = {"kind": "answers", "text": question.text, "answers": question.encode_options(can_run=True)}
    decision = question.decision
    if decision is None:
        if question.deciding_run:
            encoded["decision"] = {}
        return encoded, []
    preview = previews.rehearse(cluster, decision.run)
    does_not_fit = previews.can_rehearse(cluster) and not preview  # such as a lesson's question about another cluster
    if not does_not_fit:
        encoded["decision"] = decision.encode()
    return encoded, preview


# --- Built-in predictions ---
def _prediction(cluster: Cluster, question: str) -> Json:
    if question == WINNER:
        return {"kind": "winner", "text": "Which server will become leader next?"}
    if question == COMMIT:
        return {"kind": "commit", **_newest_entry(cluster)}
    if question == OVERWRITTEN:
        return {"kind": "overwritten", "text": "Which entries will have been overwritten by the time all logs agree?"}
    raise ValueError(f"a lab cannot ask {question!r}; it can ask {', '.join(map(repr, QUESTIONS))}")


def _newest_entry(cluster: Cluster) -> Json:
    """Ask about the last entry in the leader's log, which must not be committed yet."""
    if not cluster.leaders:
        raise ActionRefused(f"this question is about a leader, and there is none: {cluster.world._leader_advice()}")
    log = cluster[cluster._leader_to_ask].log
    index, term = log.last_index, log.last_term
    if index == 0:
        raise ActionRefused(f"{cluster._leader_to_ask} has no log entries, so there is no newest entry to ask about")
    if is_committed_in(cluster.world, log, index):
        raise ActionRefused(f"entry {index} is already committed; propose a command first")
    return {"index": index, "term": term, "text": f"Will entry {index}, {log.entry(index)}, be committed?"}


def _run_until_judged(cluster: Cluster, prediction: Json) -> None:
    """Let the cluster run until the browser can judge a built-in prediction."""
    if prediction["kind"] == "winner":
        requests.run_until(cluster, "leader")
    elif prediction["kind"] == "commit":
        requests.run_until(cluster, "commit")
        while cluster.world.ghosts.committed.last_index < prediction["index"]:
            requests.run_until(cluster, "commit")
    else:
        if not cluster.leaders:
            requests.run_until(cluster, "leader")
        requests.run_until(cluster, "equal")
