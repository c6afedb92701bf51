"""What the cards of a primary and its backup say, in place of terms and logs."""

from raft_lab.raft import Command, Entry, State
from raft_lab.sim import World
from raft_lab.sim.shop.backup import latest_sale, was_backup
from raft_lab.view.lab.encoding.slips import SOLD, encode_entry
from raft_lab.view.payload import Json


def encode_backup_fields(state: State, world: World) -> Json:
    """Return "note", "thought" and "latest" for a server of `PrimaryAndBackup`, as far as it has them."""
    encoded: Json = {}
    if was_backup(state):
        encoded["note"] = "was backup"
    if thought := _thought(state, world):
        encoded["thought"] = thought
    if sale := latest_sale(state):
        encoded["latest"] = encode_entry(Entry(0, Command(sale)), world.behaviour, SOLD)
    return encoded


def _thought(state: State, world: World) -> list[str]:
    """Return what a running server concludes if the other cannot reach it. A cut and a crash look the same to it."""
    others = [name for name in state.configuration.members if name != state.id]
    if world.standstill(state.id) or len(others) != 1:
        return []
    (other,) = others
    if (other, state.id) not in world.cuts and not world.standstill(other):
        return []
    if not state.is_leader:
        return [f"{other} is silent.", "Has it crashed?"]
    return [f"{other} is silent.", "I take over." if was_backup(state) else "I keep selling."]
