"""Show the values in a history as short texts."""

import json
from collections.abc import Mapping
from typing import Any


def value_text(value: Any, quotes: bool = False) -> str:
    """Return a key, argument or result in a readable form: `1`, `nothing`, `{x: 1}`, `[r x]`.

    With `quotes`, strings are in quotes: `"1"`. Strings with control characters are always quoted and escaped, because
    a terminal would obey these characters.
    """
    match value:
        case str() if quotes or not value.isprintable():
            return json.dumps(value, ensure_ascii=not value.isprintable())
        case None:
            return "nothing"
        case "":
            return "''"
        case Mapping():
            items = (f"{value_text(key, quotes)}: {value_text(item, quotes)}" for key, item in value.items())
            return "{" + ", ".join(items) + "}"
        case tuple():
            return "[" + " ".join(value_text(item, quotes) for item in value) + "]"
    return str(value)
