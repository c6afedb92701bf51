"""Explain every step of a run: `facts` finds what happened, wording.py tells it, and `captions` sums it up."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from raft_lab.base.words import counted, names
from raft_lab.raft import base
from raft_lab.sim import actions, step_notes
from raft_lab.sim.actions import Action
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.narration.captions.choice import Caption, caption_of, during, leading_fact, with_curly_apostrophes
from raft_lab.sim.narration.captions.conditions import condition, only_goes_on
from raft_lab.sim.narration.captions.details import Details, ServerDetails
from raft_lab.sim.narration.captions.opening import opening_fact
from raft_lab.sim.narration.captions.paxos_details import PaxosDetails
from raft_lab.sim.narration.captions.recorded import recorded_caption
from raft_lab.sim.narration.facts.backup import backup_event, on_the_cable
from raft_lab.sim.narration.facts.commands import client_asks, clients_hear, with_named_entries
from raft_lab.sim.narration.facts.environment import environment_changes
from raft_lab.sim.narration.facts.local_events import local_event
from raft_lab.sim.narration.facts.messages import message_arrives
from raft_lab.sim.narration.facts.own_messages import bare_facts, is_outside_raft, own_messages_sent, with_own_fields
from raft_lab.sim.narration.facts.pages import true_of_page, without_kept_entries
from raft_lab.sim.narration.facts.requests import Request, request_arrives
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.machine_words import MachineWords, has_own_words, words_of
from raft_lab.sim.narration.wording import OPENING, Fact, Sentence, entries_text, main_wording, tell
from raft_lab.sim.own_quorums import OwnQuorums, quorums_in
from raft_lab.sim.recording import Arrive, Record
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.switches.names import needed_by, switches, title_of
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step


def narrate(
    before: World, action: Action, done: Transition, on_tape: "Step | None" = None, *, tells_conditions: bool = True
) -> Sentence:
    """Explain what `action` did to the world `before`. `done` is its effect, and `on_tape` its step, if it has one.

    With `tells_conditions`, the caption of a server's step may be about something that lasts, such as two leaders.
    """
    if isinstance(action, actions.Swap):
        sentence = _explain_swap(before.behaviour, action.behaviour)
        return _with_caption(sentence, caption_of(leading_fact(sentence.facts) or sentence.facts[0]))
    if isinstance(action, Record | Arrive):
        return _with_caption(Sentence(action.words, section=action.source), recorded_caption(before, action))
    if isinstance(action, actions.Deliver | actions.OnServer):
        program = ServerTraits(before.behaviour).program
        if program and not isinstance(action, actions.Crash | actions.Pause | actions.Wake):
            return program.explain(ServerStep(before, action, done))
        mark = step_notes.mark_of(on_tape)
        sentence = _explain_server_step(ServerStep(before, action, done), on_tape, tells_conditions and not mark)
        if mark:  # it replaces the usual reason, which is one of Raft's
            return replace(sentence, text=f"{sentence.text} {mark}", reason=with_curly_apostrophes(mark))
        return sentence
    return _explain_environment(before, action, done, on_tape)


def _explain_environment(before: World, action: Action, done: Transition, on_tape: "Step | None") -> Sentence:
    """Explain a step in which no server handles an event."""
    fact, words = environment_changes(before, action), words_of(before.behaviour)
    details = Details(action, done.world, words)
    lead = Fact("partition", data=fact.data) if isinstance(action, actions.Partition) else fact  # all share a caption
    if has_backup(before.behaviour):
        fact = on_the_cable(fact, action)
        return _with_caption(Sentence(fact.text, facts=(fact,)), caption_of(fact, details=details))  # no rule of Raft
    caption = _caption_in_condition(lead, before, done.world, on_tape, lambda told: caption_of(told, details=details))
    return _with_caption(with_rule_of(before, tell([fact])), caption)


def _caption_in_condition(
    lead: Fact, before: World, after: World, on_tape: "Step | None", caption: Callable[[Fact], Caption]
) -> Caption:
    """Return the `caption` of the condition if that says more than the fact `lead`, and otherwise that of `lead`."""
    words = words_of(before.behaviour)
    found = condition(after, lead, words)
    if found is None or not only_goes_on(found, lead, before, words):
        return caption(found or lead)
    # If the condition arose at the previous step, that step may have had something more important to tell.
    previous = on_tape.parent if on_tape else None
    has_just_arisen = previous and previous.parent and condition(previous.parent.world, lead, words) != found
    if previous and has_just_arisen and previous.sentence.headline != caption(found).headline:
        return caption(found)
    return during(caption(found), caption(lead))


def _with_caption(sentence: Sentence, caption: Caption) -> Sentence:
    return Sentence(sentence.text, sentence.rule, sentence.section, sentence.facts, caption.headline, caption.reason)


def _explain_server_step(step: ServerStep, on_tape: "Step | None", tells_conditions: bool) -> Sentence:
    """Explain a step in which a server handles an event.

    Only the caption reads the standard machine's commands as orders. The text has them as they were typed.
    """
    if is_outside_raft(step):
        return _explain_outside_raft(step)
    facts = backup_event(step, _silence_ms(on_tape)) if has_backup(step.before.behaviour) else _facts(step)
    facts = with_own_fields(step, [*facts, *own_messages_sent(step)]) or bare_facts(step)
    if step.traits.is_page:
        facts = true_of_page(step, facts)
    elif step.traits.rules_off:
        facts = [without_kept_entries(step, fact) for fact in facts]
    words = words_of(step.before.behaviour)
    asks, hears = list(client_asks(step, words)), list(clients_hear(step, words))
    caption = _caption(step, [*asks, *facts, *hears], words, on_tape, tells_conditions)
    if has_own_words(step.before.behaviour):
        facts = [*asks, *with_named_entries(step, facts, words), *hears]
    return _with_caption(with_rule_of(step.before, tell(facts)), _with_messages(caption, facts))


def _explain_outside_raft(step: ServerStep) -> Sentence:
    """Explain a step with a user's own messages, or an ignored read. No rule of Raft is behind it."""
    facts = bare_facts(step)
    caption = _with_messages(caption_of(facts[0], facts), facts)
    if has_own_words(step.before.behaviour):
        words = words_of(step.before.behaviour)
        facts = [*client_asks(step, words), *facts, *clients_hear(step, words)]
    return _with_caption(Sentence(tell(facts).text, facts=tuple(facts)), caption)


def _with_messages(caption: Caption, facts: list[Fact]) -> Caption:
    """Add to a caption what the server sends, if the step involves a user's own messages."""
    sent = [fact.text for fact in facts if fact.kind == "sends_messages"]
    return Caption(caption.headline, " ".join([caption.reason, *sent]))


def _facts(step: ServerStep) -> list[Fact]:
    """Return the facts of a step, in the order in which the explanation gives them."""
    if step.message is not None:
        return message_arrives(step, step.message)
    if isinstance(step.action, Request):
        return request_arrives(step, step.action)
    return local_event(step)


def _silence_ms(step: "Step | None") -> str:
    """Return for how long a server had received nothing when its timer ran out by itself, or ''."""
    if step is None or not step.timed or not isinstance(step.action, actions.Timeout):
        return ""
    earlier = step
    while earlier.parent is not None:
        earlier = earlier.parent
        if isinstance(earlier.action, actions.Deliver | actions.Restart) and earlier.action.actor == step.action.actor:
            break
    return f"{step.time_ms - earlier.time_ms:.0f}"


def _caption(
    step: ServerStep, facts: list[Fact], words: MachineWords, on_tape: "Step | None", tells_conditions: bool
) -> Caption:
    lead = leading_fact(facts) or step.fact("untold")
    if lead.kind == "client_hears":  # a leader can commit twice in a step, and only one commit explains this answer
        facts = [fact for fact in facts if "entries" not in fact.data or fact.data["entries"].has(lead.data["index"])]

    details = PaxosDetails if step.traits.algorithm == "Paxos" else ServerDetails

    def caption(told: Fact) -> Caption:
        return caption_of(told, facts, details(step, told, facts, words))

    if not tells_conditions:
        return caption(lead)
    return _caption_in_condition(lead, step.before, step.done.world, on_tape, caption)


def _explain_swap(old: Behaviour, new: Behaviour) -> Sentence:
    """Explain that the servers have other handlers now, or that rules were switched."""
    switched = [rule for rule, _, _ in switches() if rule.holds(old) != rule.holds(new)]
    if base(old) is not base(new) or not switched:
        return tell([Fact("new_handlers", data={"handlers": behaviour_name(new)})])
    traits = ServerTraits(new)
    in_effect = {*traits.rules_on, *traits.rules_off}
    facts = []
    switched = [rule for rule in switched if in_effect.issuperset(needed_by(rule.name))]  # a clause needs its rule
    for rule in switched:
        title = title_of(rule.name)
        facts.append(Fact("rule_on" if rule.holds(new) else "rule_off", data={"rule": title}))
        if rule.holds(old) and _is_promised(rule.protects, old):
            facts.append(Fact("may_break", data={"protects": rule.protects}))
        if rule.holds(old) and rule.caveat and not in_effect.intersection(rule.shows_with):
            facts.append(Fact("caveat", data={"caveat": rule.caveat.removesuffix(".")}))
    sentence = tell(facts)
    if len(switched) > 1:
        return sentence
    [rule] = switched
    if "majority" in rule.statement and not traits.quorums.are_majorities:
        return sentence
    return replace(sentence, rule=rule.statement, section=rule.section if traits.algorithm == "Raft" else "")


def _is_promised(invariant: str, behaviour: Behaviour) -> bool:
    """Return whether the servers can lose this guarantee. Paxos never gave some of Raft's."""
    traits = ServerTraits(behaviour)
    if traits.algorithm == "Paxos":
        return invariant in (traits.declared_promises or ())
    return bool(invariant)


def opening(world: World, regions: Mapping[str, str]) -> Sentence:
    """Describe the world in which a run begins. `regions` says where servers are."""
    return _with_caption(Sentence(_opening_text(world, regions)), caption_of(opening_fact(world)))


def _opening_text(world: World, regions: Mapping[str, str]) -> str:
    servers = counted(len(world.servers), "server")
    latest_term = max(state.current_term for state in world.servers.values())
    if has_backup(world.behaviour):
        return OPENING["with_backup"]
    if latest_term == 0:
        return " ".join([OPENING["fresh"].format(servers=servers), *_regions(world, regions)])
    sentences = [OPENING["later"].format(servers=servers), _leaders(world, latest_term)]
    if committed := world.ghosts.committed.last_index:
        sentences.append(OPENING["committed"].format(entries=entries_text(committed)))
    return " ".join(sentences)


def _leaders(world: World, latest_term: int) -> str:
    """Say which running servers believe that they lead."""
    leaders = [state for state in world.servers.values() if state.is_leader and state.id not in world.crashed]
    if not leaders:
        return OPENING["no_leader"].format(term=latest_term)
    return names([OPENING["leader"].format(name=state.id, term=state.current_term) for state in leaders]) + "."


def _regions(world: World, regions: Mapping[str, str]) -> Iterator[str]:
    """Say which servers run in which region."""
    by_region: dict[str, list[str]] = {}
    for name in world.servers:
        if name in regions:
            by_region.setdefault(regions[name], []).append(name)
    for region, servers in by_region.items():
        text = OPENING["in_region_together"] if len(servers) > 1 else OPENING["in_region"]
        yield text.format(names=names(servers), region=region)


# --- The rule under a sentence, for servers that do not run Raft with majorities ---


def with_rule_of(world: World, sentence: Sentence) -> Sentence:
    """Return the sentence with the rule that these servers follow. Only a rule of Raft names a section."""
    traits, quorums = ServerTraits(world.behaviour), quorums_in(world)
    wording = main_wording(sentence.facts)
    if wording is None:
        return sentence
    if traits.algorithm == "Paxos" and wording.in_paxos is not None:
        rule = wording.in_paxos
    elif not quorums.are_majorities and wording.with_quorums is not None:
        rule = wording.with_quorums
    else:
        return replace(sentence, section="") if traits.algorithm == "Paxos" else sentence
    if isinstance(quorums, OwnQuorums):
        rule = rule.format(electors="a quorum", holders="a quorum")
    else:
        rule = rule.format(electors=_quorum_text(quorums.elect), holders=_quorum_text(quorums.commit))
    return replace(sentence, rule=rule, section="")


def _quorum_text(size: int | None) -> str:
    return "a majority" if size is None else counted(size, "server")
