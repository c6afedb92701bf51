"""Find an elector's settings in flags, manifests, Helm values and Go code. Comments and annotations set nothing."""

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from raft_lab.tools.lease.durations import mentioned_in, named_in

_COMMENT = re.compile(r"(?:^|\s)(?:#|//).*")
_RELEASE = re.compile(r"""release[-_]?on[-_]?cancel["']?(?: ?:?= *|: *)["']?(true|false)\b""", re.IGNORECASE)
_NO_ELECTION = re.compile(r"""--leader-elect="?false""")
_CONFIG_FILE = re.compile(r'FLAG: --config=[\\"]*[\w./]')
_GO_TEXT_OR_COMMENT = re.compile(r'"[^"\n]*"|//.*|(?<![\w/.*])/\*(?s:.*?)(?:\*/|\Z)')
_RECOVERY = re.compile(r"\bRecovery(?:[ \t]*+:|(?:, *[\w.]+){0,9}[ \t]*+=)(?!=)\s*+(?!nil\b)\S")
_ABOUT_THE_ELECTION = re.compile(
    r"leader[-_ ]?elect(?!ion\.go)|renew[-_ ]?deadline|^\s*(leaseDuration|retryPeriod):", re.IGNORECASE
)
_DEEPEST = 50  # levels of a document that are searched


class Configuration(NamedTuple):
    """What a text configures.

    Attributes:
        values: fields of `Settings` with their values, in the order of the text.
        unreadable: the fields that the text names without a value that can be read.
        has_election_off: whether a flag switches leader election off.
    """

    values: list[tuple[str, float | bool]]
    unreadable: list[str]
    has_election_off: bool


def configuration_in(documents: Iterable[object], other_lines: Iterable[str]) -> Configuration:
    """Return the settings in some JSON or YAML documents, and in the lines around them."""
    lines = [*other_lines, *(line for document in documents for line in _as_lines(document))]
    lines = [_COMMENT.sub("", line) for line in lines]
    values = dict.fromkeys(pair for line in lines for pair in _settings_in(line))
    mentioned = {setting for line in lines for setting in mentioned_in(line)}
    unreadable = sorted(mentioned - {setting for setting, _ in values})
    return Configuration(list(values), unreadable, any(map(_NO_ELECTION.search, lines)))


def sets_recovery(code: str) -> bool:
    """Return whether Go code sets the field Recovery to anything but nil."""
    return _RECOVERY.search(_GO_TEXT_OR_COMMENT.sub(" ", code)) is not None


def logged_in(line: str) -> list[tuple[str, float]]:
    """Return the durations that a line of a log gives for the election. Tokens and nodes have leases, too."""
    named = named_in(line)
    return named if named and _ABOUT_THE_ELECTION.search(line) else []


def names_config_file(line: str) -> bool:
    """Return whether a line logs a file for --config. kube-scheduler logs its flags' defaults even if it uses one."""
    return _CONFIG_FILE.search(line) is not None


def _settings_in(line: str) -> list[tuple[str, float | bool]]:
    releases = [("release_on_cancel", word.lower() == "true") for word in _RELEASE.findall(line)]
    return [*named_in(line), *releases]


def _as_lines(value: object, key: str = "", depth: int = 0) -> Iterator[str]:
    """Yield a document as lines such as "retryPeriod=2s", without the records of elections."""
    if depth > _DEEPEST or key in ("metadata", "status"):
        return
    if isinstance(value, Mapping):
        is_record = "holderIdentity" in value or (key == "spec" and "leaseDurationSeconds" in value)
        if "name" in value and isinstance(value.get("value"), str | int | float):  # an environment variable
            yield f"{value['name']}={value['value']}"
        elif not is_record and "renewable" not in value:  # Vault describes its own leases with that field
            for name, part in value.items():
                yield from _as_lines(part, str(name), depth + 1)
    elif isinstance(value, list | tuple):
        yield from " ".join(str(item) for item in value if isinstance(item, str | int | float)).splitlines()  # flags
        for item in value:
            if isinstance(item, Mapping | list):
                yield from _as_lines(item, depth=depth + 1)
    elif isinstance(value, str) and "\n" in value:  # a script, or a file in a ConfigMap
        yield from value.splitlines()
    elif value not in (None, ""):
        yield f"{key}={value}"
