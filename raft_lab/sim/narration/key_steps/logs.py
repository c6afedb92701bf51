"""Sum up what happens to the logs: entries are copied, erased or replaced by a snapshot."""

from collections.abc import Mapping, Sequence

from raft_lab.base.words import names
from raft_lab.raft import Log, Noop, Snapshot
from raft_lab.sim.narration.captions.choice import Caption
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.key_steps.phrases import contents, listed, numbered, sentences, they, voters_of
from raft_lab.sim.own_quorums import OwnQuorums
from raft_lab.sim.world import World

_MAX_KEYS_SHOWN = 3
_MAX_DATA_CHARS = 60
_MAX_TERMS_SHOWN = 8  # of one log
_MAX_LOGS_SHOWN = 4


def copying_caption(steps: Sequence[ServerStep]) -> Caption | None:
    """Tell which followers store a leader's entries, and who has them now."""
    last = steps[-1]
    assert last.message is not None
    world, log = last.done.world, last.new.log
    copied = range(min(step.diff.appended[0] for step in steps), log.last_index + 1)
    holders = {name for name, state in world.servers.items() if state.log.common_with(log) == log.last_index}
    receivers = holders & {step.name for step in steps}
    entry = entry_at(log, log.last_index)
    is_no_op = entry is not None and isinstance(entry.value, Noop)
    what = contents(log, copied, world)
    if is_no_op and what != numbered(copied):
        what += ", and a no-op after it"
    headline = f"{they(receivers, 'now has', 'now have')} {what}."
    newest = "no-op at index" if is_no_op else "entry"
    lacking = set(world.servers) - holders
    places = f"{listed(holders)}, but not on {listed(lacking)}" if lacking else "all servers"
    spread = f"{last.message.src}'s {newest} {log.last_index}, from term {log.last_term}, is on {places}."
    return Caption(headline, sentences([spread, _shortfall(last, holders)]))


def _shortfall(step: ServerStep, holders: set[str]) -> str:
    """Say why these copies are too few for a commit, or return '' if they are enough."""
    configuration = step.new.configuration
    if isinstance(step.quorums, OwnQuorums):
        return "" if step.quorums.can_commit(configuration, holders) else "That is not a quorum."
    if not configuration.voters or configuration.has_quorum(holders):
        return ""
    if configuration.is_joint:
        return f"That is too few, because Raft now needs a majority of each list: {voters_of(configuration)}."
    return "That is too few for a majority."


def erasure_caption(steps: Sequence[ServerStep], own: Caption) -> Caption:
    """Tell which servers erase the same entries, and whether any copy is left."""
    last = steps[-1]
    world, log, erased = last.done.world, last.old.log, last.diff.deleted
    is_gone = all(state.log.common_with(log) < erased[0] for state in world.servers.values())
    was_committed = last.before.ghosts.committed.common_with(log) >= erased[0]
    standing = f"The old entry {erased[0]} was {'already' if was_committed else 'never'} committed"
    fate = f"{standing}, and no copy is left." if is_gone else f"{standing}."
    servers = {step.name for step in steps}
    if len(servers) == 1 or last.message is None:
        return Caption(own.headline, sentences([own.reason, fate]))
    headline = f"{they(servers, 'erases', 'erase')} {contents(log, erased, world)}."
    why = f"They follow {last.message.src}, the leader of term {last.message.term}, and copy its log over their own."
    return Caption(headline, sentences([why, fate]))


def compaction_caption(steps: Sequence[ServerStep]) -> Caption | None:
    """Tell which entries a snapshot replaces, and what it has in their place."""
    last = steps[-1]
    log = last.new.log
    replaced = range(last.old.log.first_index, log.first_index)
    if not replaced:
        return None
    servers = {step.name for step in steps if step.new.log.snapshot == log.snapshot}
    headline = f"{they(servers, 'replaces', 'replace')} {numbered(replaced)} with a snapshot."
    commands = contents(last.old.log, replaced, last.before)
    if all(isinstance(entry.value, Noop) for index, entry in last.old.log if index in replaced):
        commands = "no commands"
    had = "" if commands == numbered(replaced) else f"That part of the log had {commands}."
    applied = f"{last.name} had applied its log up to entry {last.old.last_applied}." if len(servers) == 1 else ""
    rest = range(log.first_index, log.last_index + 1)
    later = f"The log keeps {contents(log, rest, last.before)}." if rest else ""
    return Caption(headline, sentences([had, applied, snapshot_in_words(log.snapshot, last.before), later]))


def installation_caption(step: ServerStep, snapshot: Snapshot, own: Caption) -> Caption:
    """Tell how a leader's snapshot compares with a follower's log, and what becomes of the later entries."""
    index, old_log = snapshot.last_included_index, step.old.log
    ending = f"The snapshot ends with entry {index} from term {snapshot.last_included_term}."
    entry = entry_at(old_log, index)
    own_entry = f"{step.name}'s own entry {index} is from term {entry.term}." if entry else ""
    if index > old_log.last_index:
        own_entry = f"{step.name}'s log did not reach that far."
    later = range(index + 1, old_log.last_index + 1)
    verb = "keeps" if step.new.log.last_index == old_log.last_index else "deletes"
    is_all_or_nothing = step.new.log.last_index in (index, old_log.last_index)
    fate = f"{step.name} {verb} its {numbered(later)}." if later and is_all_or_nothing else ""
    return Caption(own.headline, sentences([ending, own_entry, fate]))


def snapshot_in_words(snapshot: Snapshot, world: World) -> str:
    """Say what a snapshot has, or return '' if that is too much to say."""
    data = data_in_words(snapshot.machine.data, world)
    return f"The snapshot has {data}." if data else ""


def data_in_words(data: object, world: World) -> str:
    """Return the content of a small state machine, or ''."""
    if not isinstance(data, Mapping) or len(data) > _MAX_KEYS_SHOWN:
        return ""
    if not data:
        return "no sold seats" if world.is_shop else "no data"
    words = names(sorted(f"{key} = {value}" for key, value in data.items()))
    return words if len(words) <= _MAX_DATA_CHARS else ""


def logs_in_words(world: World) -> str:
    """Say which terms the entries of each log have. Return '' if all logs are the same, or too long to read."""
    by_terms: dict[str, list[str]] = {}
    for name, state in world.servers.items():
        if len(state.log) > _MAX_TERMS_SHOWN:
            return ""
        by_terms.setdefault(_terms_of(state.log), []).append(name)
    if not 1 < len(by_terms) <= _MAX_LOGS_SHOWN:
        return ""
    logs = [f"{they(servers, 'has', 'have')} {terms}" for terms, servers in by_terms.items()]
    return f"The logs, with a term for each entry: {'; '.join(logs)}."


def _terms_of(log: Log) -> str:
    terms = " ".join(str(entry.term) for _, entry in log)
    snapshot = f"a snapshot up to entry {log.first_index - 1}" if log.first_index > 1 else ""
    return ", then ".join(filter(None, [snapshot, terms and f"[{terms}]"])) or "no entries"
