"""The caption of the world in which a run begins."""

from raft_lab.base.words import names
from raft_lab.raft import Command
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.captions.conditions import condition, running_leaders
from raft_lab.sim.narration.captions.details import number_in_words
from raft_lab.sim.narration.machine_words import words_of
from raft_lab.sim.narration.wording import OPENING, Fact, entries_text
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.orders import REGULARS, WANTED_SEAT
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World


def opening_fact(world: World) -> Fact:
    """Return what matters most about the first world of a run."""
    count = len(world.servers)
    servers = f"{number_in_words(count)} servers" if count > 1 else "one server"
    behaviour = world.behaviour
    if ServerTraits(behaviour).is_read_from_logs:
        return Fact("opens_recorded", data={"servers": servers})
    if has_backup(behaviour):
        return _primary_and_backup(world)
    if isinstance(behaviour, type) and issubclass(behaviour, Copy):
        return Fact("opens_with_copies" if count > 1 else "opens_with_one_copy", data={"servers": servers.capitalize()})
    if all(state.current_term == 0 for state in world.servers.values()):
        return Fact("opens_fresh" if count > 1 else "opens_alone", data={"servers": servers.capitalize()})
    return condition(world, None, words_of(behaviour)) or _leadership(world, servers)


def _primary_and_backup(world: World) -> Fact:
    """Begin the story of the shop, unless the run starts in the middle of it."""
    primaries = running_leaders(world)
    if len(primaries) != 1 or world.customers:
        return Fact("opens_later_with_backup")
    [primary] = primaries
    backup = names([name for name in world.servers if name != primary.id])
    return Fact("opens_with_backup", primary.id, {"customers": names(REGULARS), "seat": WANTED_SEAT, "backup": backup})


def _leadership(world: World, servers: str) -> Fact:
    leaders = running_leaders(world)
    if not leaders:
        latest_term = max(state.current_term for state in world.servers.values())
        return Fact("opens_without_leader", data={"servers": servers, "term": latest_term})
    if len(leaders) > 1:
        listed = names([OPENING["leader"].format(name=state.id, term=state.current_term) for state in leaders])
        count = number_in_words(len(leaders)).capitalize()
        return Fact("opens_with_leaders", data={"servers": servers, "count": count, "leaders": listed})
    [leader] = leaders
    log = world.ghosts.committed
    # Counting no-ops and configurations would puzzle a reader who sees servers without orders.
    has_commands = log.first_index > 1 or any(isinstance(entry.value, Command) for _, entry in log)
    committed = entries_text(log.last_index) if has_commands else ""
    return Fact(
        "opens_with_leader", leader.id, {"servers": servers, "term": leader.current_term, "committed": committed}
    )
