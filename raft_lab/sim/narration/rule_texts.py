"""The rule under a sentence, for servers that do not run Raft with majorities. The texts are in wording.toml."""

from dataclasses import replace

from raft_lab.base.words import counted
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.narration.wording import Sentence, main_wording
from raft_lab.sim.traits import ServerTraits


def with_rule_of(behaviour: Behaviour, sentence: Sentence) -> Sentence:
    """Return the sentence with the rule that these servers follow. Only a rule of Raft names a section."""
    traits = ServerTraits(behaviour)
    quorums = traits.quorums
    wording = main_wording(sentence.facts)
    if wording is None:
        return sentence
    if traits.algorithm == "Paxos" and wording.in_paxos is not None:
        rule = wording.in_paxos
    elif not quorums.are_majorities and wording.with_quorums is not None:
        rule = wording.with_quorums
    else:
        return replace(sentence, section="") if traits.algorithm == "Paxos" else sentence
    rule = rule.format(electors=_quorum_text(quorums.elect), holders=_quorum_text(quorums.commit))
    return replace(sentence, rule=rule, section="")


def _quorum_text(size: int | None) -> str:
    return "a majority" if size is None else counted(size, "server")
