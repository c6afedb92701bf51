"""Ways to answer a practice question without applying any rule of Raft."""

from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from statistics import mean

from raft_lab.course.problems.problem import Problem


def difference(a: str, b: str) -> int:
    ours, theirs = (Counter(text.replace(",", "").split()) for text in (a, b))
    return (ours - theirs).total() + (theirs - ours).total()


def success_rates(problems: Sequence[Problem]) -> dict[str, float]:
    """Return how often each way of guessing is right. It chooses at random among the options that it likes best."""
    seen = problems[: len(problems) // 2]
    right = Counter(problem.question.options[problem.answer].text for problem in seen)
    offered = Counter(option.text for problem in seen for option in problem.question.options)
    likings: dict[str, Callable[[str, list[str]], float]] = {
        "first": lambda text, texts: text == texts[0],
        "second": lambda text, texts: text == texts[1],
        "third": lambda text, texts: text == texts[2],
        "last": lambda text, texts: text == texts[3],
        "longest": lambda text, _: len(text),
        "shortest": lambda text, _: -len(text),
        "no": lambda text, _: text.startswith(("No", "Refuses")),
        "most typical": lambda text, texts: -sum(difference(text, other) for other in texts),
        "odd one out": lambda text, texts: sum(difference(text, other) for other in texts),
    }
    rates = {name: mean(_chance(problem, liking) for problem in problems) for name, liking in likings.items()}
    rates["often right before"] = mean(
        _chance(problem, lambda text, _: (right[text] + 1) / (offered[text] + 4)) for problem in problems[len(seen) :]
    )
    if problems[0].option_logs:
        rates |= _rates_with_logs(problems)
    return rates


def _rates_with_logs(problems: Sequence[Problem]) -> dict[str, float]:
    """Rate the ways of guessing that compare each option's log with the follower's, or with the other options."""
    chances = defaultdict(list)
    for problem in problems:
        logs = problem.option_logs
        unchanged = [log == problem.shown.rows[0].log for log in logs]
        scores = {
            "unchanged": unchanged,
            "changed": [not is_same for is_same in unchanged],
            "offered twice": [logs.count(log) for log in logs],
            "offered once": [-logs.count(log) for log in logs],
        }
        for reply in ("Accepts", "Refuses"):
            replies = [label == reply for label in problem.option_labels]
            scores[f"{reply.lower()}, unchanged"] = [all(both) for both in zip(unchanged, replies, strict=True)]
        for name, of_options in scores.items():
            chances[name].append(_share(problem, of_options))
    return {name: mean(of_problems) for name, of_problems in chances.items()}


def _chance(problem: Problem, liking: Callable[[str, list[str]], float]) -> float:
    texts = [option.text for option in problem.question.options]
    return _share(problem, [liking(text, texts) for text in texts])


def _share(problem: Problem, scores: Sequence[float]) -> float:
    """Return the chance that a random one of the options with the highest score is right."""
    return (scores[problem.answer] == max(scores)) / scores.count(max(scores))
