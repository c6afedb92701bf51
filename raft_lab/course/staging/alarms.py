"""Let the alarm of a scene wait until a customer is harmed."""

from raft_lab import Shop

# These attributes count only in a class that sets them itself. Without them, the lab's badge reports other handlers.
_NOT_INHERITED = ("known_as", "another_machine")


def judged_by_customers(shop: type[Shop], saved_as: str = "") -> type[Shop]:
    """Return the shop with only its promises to customers. Earlier alarms would give away the story's end.

    Args:
        shop: the class of the servers.
        saved_as: the new class's name in `sim/saved/class_table.py`, if links can name it.
    """
    marks = {name: value for name, value in vars(shop).items() if name in _NOT_INHERITED}
    if saved_as:
        marks["saved_as"] = saved_as
    return type(shop.__name__, (shop,), {**marks, "promises": frozenset(), "__module__": shop.__module__})
