"""Read the fields of a JSON object, however a program spells their names and wherever it nests them."""

import functools
import re
from collections import deque
from typing import Any, TypeVar, cast

T = TypeVar("T")

_WHOLE_NUMBER = re.compile(r"-?[0-9]{1,18}(\.0)?")  # also as a text, or as a float


@functools.lru_cache(maxsize=1000)
def plain_spelling(name: str) -> str:
    """Return only the letters of a name, in lower case: `prevLogIndex` and `prev_log_index` become the same."""
    return re.sub("[^a-z]", "", name.lower())


class Fields:
    """The fields of a JSON object and of the objects in it.

    The methods take the possible names of a field in one text, in plain spelling and separated by spaces.

    Attributes:
        values: all values by their plain names. `{"snapshot": {"index": 1}}` has both `index` and `snapshotindex`.
            If two fields have the same name, the outer one counts.
    """

    def __init__(self, given: dict[str, Any]) -> None:
        self.values: dict[str, Any] = {}
        unread = deque([("", given)])
        while unread:
            parent, json_object = unread.popleft()
            for key, value in json_object.items():
                name = plain_spelling(key)
                self.values.setdefault(name, value)
                self.values.setdefault(parent + name, value)
                if isinstance(value, dict):
                    unread.append((name, value))

    def get(self, names: str, default: T) -> T:
        """Return the first field with one of these names and the type of `default`, or else `default`.

        So `default` also says which type is wanted. A whole number may be written as "3" or 3.0, too.
        """
        for name in names.split():
            value = self.values.get(name)
            if type(value) is type(default):
                return value
            if type(default) is int and value is not None and _WHOLE_NUMBER.fullmatch(str(value)):
                return cast("T", int(float(value)))
        return default

    def has(self, names: str) -> bool:
        """Return whether there is a field with one of these names."""
        return not self.values.keys().isdisjoint(names.split())
