"""Read the fields of a JSON object, however a program spells their names and wherever it nests them."""

import functools
import json
import re
from typing import Any, cast

_WHOLE_NUMBER = re.compile(r"-?[0-9]{1,18}(\.0)?")  # also as a text, or as a float
_ENCODER = json.JSONEncoder(sort_keys=True, check_circular=False)  # `json.dumps` would make a new one each time


@functools.lru_cache(maxsize=1000)
def plain_spelling(name: str) -> str:
    """Return only the letters of a name, in lower case: `prevLogIndex` and `prev_log_index` become the same."""
    return re.sub("[^a-z]", "", name.lower())


@functools.cache
def _split(names: str) -> tuple[str, ...]:
    return tuple(names.split())


def to_json(value: object) -> str:
    """Return a value as JSON, with the keys of each object in order."""
    return _ENCODER.encode(value)


class Fields:
    """The fields of a JSON object and of the objects in it.

    The methods take the possible names of a field in one text, in plain spelling and separated by spaces.

    Attributes:
        values: all values by their plain names. `{"snapshot": {"index": 1}}` has both `index` and `snapshotindex`.
            If two fields have the same name, the outer one counts.
    """

    def __init__(self, given: dict[str, Any]) -> None:
        values: dict[str, Any] = {}
        objects = [("", given)]
        for parent, json_object in objects:  # this list grows, so inner objects come after outer ones
            for key, value in json_object.items():
                name = plain_spelling(key)
                values.setdefault(name, value)
                if parent:
                    values.setdefault(parent + name, value)
                if isinstance(value, dict):
                    objects.append((name, value))
        self.values = values

    def get[T](self, names: str, default: T) -> T:
        """Return the first field with one of these names and the type of `default`, or else `default`.

        So `default` also says which type is wanted. A whole number may be written as "3" or 3.0, too.
        """
        for name in _split(names):
            if name not in self.values:
                continue
            value = self.values[name]
            if type(value) is type(default):
                return value
            if type(default) is int and _WHOLE_NUMBER.fullmatch(str(value)):
                return cast("T", int(float(value)))
        return default

    def has(self, names: str) -> bool:
        """Return whether there is a field with one of these names."""
        return not self.values.keys().isdisjoint(_split(names))
