"""Load YAML with PyYAML's safe loader, within limits. Import this module late, since few programs need PyYAML."""

from typing import Any

import yaml

DEEPEST = 50  # levels of nesting
MAX_REPEATED_CHARS = 1_000_000
"""How many characters aliases may repeat. Without a limit, a few lines can expand to gigabytes."""

_SafeLoader: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)  # the site has no compiled modules


class _Loader(_SafeLoader):  # type: ignore[misc]
    """Keeps dates as text, as JSON does."""


_Loader.add_constructor("tag:yaml.org,2002:timestamp", yaml.SafeLoader.construct_yaml_str)


def load_yaml(text: str) -> Any:
    """Return the value of one document.

    Raises:
        ValueError: the text is not YAML, or it exceeds a limit.
    """
    try:
        _check_limits(text)
        return yaml.load(text, _Loader)  # noqa: S506  a safe loader
    except yaml.MarkedYAMLError as error:
        line = text.split("\n")[error.problem_mark.line :][:1] if error.problem_mark else []
        near = "".join(line).strip()[:60]
        raise ValueError(f"{error.problem}, near {near!r}" if near else str(error.problem)) from None
    except (yaml.YAMLError, LookupError) as error:  # a value that does not fit its tag causes a LookupError
        raise ValueError(" ".join(str(error).split())) from None


def _check_limits(text: str) -> None:
    """Measure a document before any of its values is built."""
    size = repeated = 0
    sizes: dict[str, int] = {}  # of the values that have an anchor
    unfinished: list[tuple[str, int]] = []  # each open collection's anchor, and the size before it
    for event in yaml.parse(text, _Loader):
        if isinstance(event, yaml.ScalarEvent):
            sizes[event.anchor or ""] = len(event.value) + 1
            size += len(event.value) + 1
        elif isinstance(event, yaml.CollectionStartEvent):
            unfinished.append((event.anchor or "", size))
            sizes[event.anchor or ""] = MAX_REPEATED_CHARS + 1  # a value that contains itself never ends
            size += 1
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, size_before = unfinished.pop()
            sizes[anchor] = size - size_before
        elif isinstance(event, yaml.AliasEvent):
            size += sizes.get(str(event.anchor), 0)
            repeated += sizes.get(str(event.anchor), 0)
        if len(unfinished) > DEEPEST:
            raise ValueError(f"it is nested more than {DEEPEST} levels deep")
        if repeated > MAX_REPEATED_CHARS:
            raise ValueError(f"its aliases repeat more than {MAX_REPEATED_CHARS:,} characters")
