"""Put together the explanation of a step in which a program reads a line."""

import re

from raft_lab.base.words import names, printable
from raft_lab.raft.state import Rejected
from raft_lab.sim import actions
from raft_lab.sim.narration.captions.choice import MAX_HEADLINE_CHARS, MAX_REASON_CHARS, leading_fact
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import WORDS, Fact, Sentence
from raft_lab.tools.programs.narration.changes import changes, restart
from raft_lab.tools.programs.narration.events import event_in_words
from raft_lab.tools.programs.narration.outputs import outputs
from raft_lab.tools.programs.narration.phrases import Phrase
from raft_lab.tools.programs.narration.remarks import remarks

_APOSTROPHE = re.compile(r"(?<=\w)'(?=s\b)")


def explain(step: ServerStep) -> Sentence:
    """Say what the server read, what it did, and what else a reader needs to know."""
    event = event_in_words(step.before, step.action)
    reply = step.done.reply
    if isinstance(reply, Rejected) and step.new.extra == step.old.extra:  # the program has not read a line
        refusal = f"The lab refuses this: {reply.reason}."
        return Sentence(f"{event} {refusal}", headline="The lab refuses a request.", reason=_caption(refusal))
    is_restart = isinstance(step.action, actions.Restart)
    changed = [restart(step)] if is_restart else changes(step)
    phrases = [*changed, *outputs(step)]
    notes = remarks(step)
    is_idle_timeout = isinstance(step.action, actions.Timeout) and not changed and not step.done.sent
    if is_idle_timeout or not (phrases or notes):
        notes.insert(0, f"{step.name}'s term, role and log stay the same.")
    if not phrases:
        return _told([event, *notes], phrases, _headline(event, step), notes)
    opening = [] if type(step.action) is actions.Restart else [event]  # its phrase says that it restarts
    doing = f"{step.name} {_joined(phrases)}."
    headline = _headline(f"{step.name} {_most_important(phrases).text}.", step)
    return _told([*opening, doing, *notes], phrases, headline, [*(opening or [doing]), *notes])


def _joined(phrases: list[Phrase]) -> str:
    texts = [f"{phrase.text}{phrase.detail}" for phrase in phrases]
    if len(texts) > 1 and re.search(",| and |: ", texts[-2]):
        texts[-2] += ","  # without a comma, the final "and" would seem to continue this phrase
    return names(texts)


def _most_important(phrases: list[Phrase]) -> Phrase:
    lead = leading_fact([Fact(phrase.kind) for phrase in phrases])
    return next(phrase for phrase in phrases if lead is None or phrase.kind == lead.kind)


def _headline(sentence: str, step: ServerStep) -> str:
    without_details = re.sub(r" \(.*\)", "", sentence)
    if len(without_details) <= MAX_HEADLINE_CHARS:
        return without_details
    return f"{step.name} receives a message from {step.message.src if step.message else 'the lab or a client'}."


def _told(sentences: list[str], phrases: list[Phrase], headline: str, reasons: list[str]) -> Sentence:
    """Return an explanation. Under its headline, it has as many of the `reasons` as fit."""
    reason, *more = reasons
    while more and len(f"{reason} {more[0]}") <= MAX_REASON_CHARS:
        reason += f" {more.pop(0)}"
    with_rule = [WORDS[phrase.kind] for phrase in phrases if WORDS[phrase.kind].rule]
    shown = min(with_rule, key=lambda wording: wording.rank, default=None)
    rule, section = (shown.rule, shown.section) if shown else ("", "")
    return Sentence(printable(" ".join(sentences)), rule, section, headline=_caption(headline), reason=_caption(reason))


def _caption(text: str) -> str:
    typeset = _APOSTROPHE.sub("’", printable(text))
    return typeset if len(typeset) <= MAX_REASON_CHARS else f"{typeset[: MAX_REASON_CHARS - 1]}…"
