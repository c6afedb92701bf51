"""Find out how serious a line is, in the common formats of logs."""

import re
from collections.abc import Mapping
from enum import IntEnum


class LogLevel(IntEnum):
    """How serious a line is, according to its writer. `FATAL` also covers crashes, kills and failed tests."""

    INFO = 0
    WARNING = 1
    ERROR = 2
    FATAL = 3


_SPELLINGS = {
    LogLevel.INFO: "trace debug dbg debu fine info inf information notice i d n",
    LogLevel.WARNING: "warn warning wrn w",
    LogLevel.ERROR: "error err erro eror severe dpanic e",
    LogLevel.FATAL: "fatal fata ftl panic pani crit critical alert emerg emergency f c",
}
_BY_WORD = {word: level for level, words in _SPELLINGS.items() for word in words.split()}
LEVEL_WORD = "|".join(word for word in _BY_WORD if len(word) > 1)

_LEVEL_FIELDS = (
    *("level", "@level", "lvl", "severity", "levelname", "log.level", "loglevel", "Level", "LEVEL", "L"),
    *("Severity", "LogLevel", "log_level", "level_name", "severity_text", "@l"),
)
_ERROR_FIELDS = ("error", "err", "exception", "Error")
_BY_NUMBER = {40: LogLevel.WARNING, 50: LogLevel.ERROR, 60: LogLevel.FATAL}  # of pino and Bunyan
# The priorities of syslog and journald, from 0
_BY_PRIORITY = (*[LogLevel.FATAL] * 3, LogLevel.ERROR, LogLevel.WARNING, *[LogLevel.INFO] * 3)

_LEVEL_COMES_WITHIN = 200  # characters
_FIRST_LEVEL = re.compile(
    r"(?<![^\s\[(<|:\"',{])(?:"  # at the beginning of a word
    r"([IWEF])(?:\d{4}){1,2} \d\d:\d\d:"  # klog, and glog with or without the year
    r"|([CEWNID]) \| "  # capnslog, which etcd used until 3.4
    rf"|({LEVEL_WORD.upper()})(?![\w.=/-])"  # hclog, Python, Java, Rust, and Go's slog
    # logfmt, or JSON that is cut or escaped. After "log", it is a setting that a message mentions.
    rf"|(?<![Ll]og )(?:level|lvl|severity)[\\\"']* ?[=:] ?[\\\"']*(?i:({LEVEL_WORD}))\b"
    rf"|(?<=[\[<])(?i:({LEVEL_WORD})) *[\]>]"  # spdlog and nginx
    rf"|(?:(?<=[\dZ]\s)|(?<=[\dZ]\s\s)|(?<=[\dZ]\s{{4}}))({LEVEL_WORD})(?:\t|  |\s\S+\.go:)"  # zap's console format
    r"|^(?i:(warning|error|fatal))(?:\[\w+\])?: "  # programs for the command line
    rf"|^[\d/-]{{10}}[T ][\d:.,+Z-]{{8,}} +(?i:({LEVEL_WORD})):? "  # in any case, if it follows the time
    r")"
)
_LATER_RECORD = re.compile(
    r"(?<=\d\d):\d\d:\d\d\S{0,20} +\[?(?P<word>WARN(?:ING)?\b|ERR(?:OR)?\b|FATAL\b|[WEC](?= \| ))"
    r"|\n(?P<first_word>WARN|ERROR|FATAL)"
    r"|panic: runtime error|fatal error: |Traceback \(most recent call last\)"
)
COLOUR = re.compile(r"(?:\x1b|#033|\^\[|\\x1b|\\033|\\u001b)(?:\[[\d;]*[mK]|\(B)")
"""A code for a colour, also as syslog, `cat -v` and string literals escape it."""
_SYSLOG_PRIORITY = re.compile(r"<(\d{1,3})>|\s*PRIORITY=(\d)$")

_CRASH = re.compile(
    r"panic: |fatal error: |runtime: out of memory|SIG(?:SEGV|ABRT|BUS|ILL|QUIT): |WARNING: DATA RACE"  # Go
    r"|\s*--- FAIL: "
    r"|thread '.{0,200}' (?:\(\d+\) )?(?:panicked at|has overflowed)"  # Rust
    r"|Exception in thread "  # Java and Python
    r"|terminate called |Segmentation fault|Aborted \(core dumped\)|Killed\s*$|==\d+==ERROR: "  # C, C++ and shells
)
_KILL = re.compile(
    r"ain process exited, code=\w+, status=(?!0\b|15/|143\b)|atchdog timeout|with signal SIGKILL"  # systemd
    r"|ut of memory: Kill|oom-kill|OOM killer|OOMKilled|segfault at "  # the kernel and Kubernetes
    r"|exited with code (?!0\b|143\b)\d"  # Docker Compose. 143 is the code after a normal SIGTERM.
)
_ANNOUNCED = re.compile(r"(?<= )(panic|fatal(?= error)|error|warning)(?: error)?: (?!<?(?:nil|null|None|false)\b)")
"""How a line without a level reports a failure, such as `n1 panic: …` or `apply error: …`."""
_AFTERMATH = re.compile(r"FAIL(?:\s|$)|exit status [1-9]|signal: killed|\S+ Failed with result '")
EXCEPTION = re.compile(r"(?:[\w$]+\.)*(?:[A-Z]\w*)?(?:Error|Exception)(?:: |\s*$)")
"""The line of a stack trace that names the exception, in Python, Java and JavaScript."""


def level_of_text(text: str) -> LogLevel | None:
    """Return the level of a line without a prefix such as syslog's, or None if it shows no level."""
    if _CRASH.match(text):
        return LogLevel.FATAL
    beginning = text[:_LEVEL_COMES_WITHIN].replace("#011", "\t")  # syslog writes tabs as #011
    if "[" in beginning:
        beginning = COLOUR.sub("", beginning)
    if match := _FIRST_LEVEL.search(beginning):
        return _BY_WORD[match[match.lastindex or 0].lower()]
    if _KILL.search(beginning) or is_aftermath(beginning):
        return LogLevel.FATAL
    if EXCEPTION.match(beginning):
        return LogLevel.ERROR
    if match := _SYSLOG_PRIORITY.match(beginning):
        return _BY_PRIORITY[int(match[1] or match[2]) % len(_BY_PRIORITY)]
    if match := _ANNOUNCED.search(beginning):
        is_in_trace = beginning[0].isspace() and match[1] != "panic"
        return None if is_in_trace else _BY_WORD[match[1]]
    return None


def later_record(text: str) -> tuple[LogLevel, str] | None:
    """Return the level and the rest of a warning or crash that begins within another line, after that line's level."""
    if not _LATER_RECORD.search(text):  # a quick test, because the next pattern is slow
        return None
    first = _FIRST_LEVEL.search(text, 0, _LEVEL_COMES_WITHIN)
    later = _LATER_RECORD.search(text, first.end()) if first else None
    if later is None:
        return None
    if later.lastgroup is None:
        return LogLevel.FATAL, f"… {text[later.start() :]}"
    return _BY_WORD[later[later.lastgroup].lower()], f"… {text[later.end() :].lstrip(']:| ')}"


def level_of_word(word: str) -> LogLevel | None:
    """Return the level that a whole word such as "Error" names. A single letter may mean anything."""
    return _BY_WORD.get(word.lower()) if len(word) > 1 else None


def is_aftermath(text: str) -> bool:
    """Return whether a line only sums up a failure, as `exit status 2` does after a panic."""
    return _AFTERMATH.match(text) is not None


def level_of_fields(fields: Mapping[str, object]) -> LogLevel | None:
    """Return the level that a line of JSON states, or None if it states none."""
    for name in filter(fields.__contains__, _LEVEL_FIELDS):
        value = fields[name]
        if isinstance(value, str) and value.strip().lower() in _BY_WORD:
            return _BY_WORD[value.strip().lower()]
        if isinstance(value, int) and value in _BY_NUMBER:
            return _BY_NUMBER[value]
    if isinstance(inner := fields.get("log"), dict) and "level" in inner:  # the Elastic Common Schema
        return level_of_word(str(inner["level"]))
    # Docker gives the priority of an error to everything that a container writes to its standard error.
    if "PRIORITY" in fields and "CONTAINER_ID" not in fields and re.fullmatch("[0-7]", str(fields["PRIORITY"])):
        return _BY_PRIORITY[int(str(fields["PRIORITY"]))]
    return None


def error_in(fields: Mapping[str, object]) -> str:
    """Return the text of the error that a line of JSON reports, or '' if it reports none."""
    for name in _ERROR_FIELDS:
        value = fields.get(name)
        if isinstance(value, str) and value.lower() not in ("", "ok", "none", "null", "nil", "<nil>"):
            return value
        if isinstance(value, dict) and any(value.values()):
            return " ".join(map(str, value.values()))
    return ""
