"""Commands to paste into a terminal. They work in bash, zsh and fish, and on Windows in PowerShell and cmd.exe."""

import json
import os
import re
import shlex
import shutil
import sys
from importlib.util import find_spec
from pathlib import Path

TYPED_COMMAND = "_RAFT_LAB_TYPED"  # `first_command/start.py` sets this environment variable

_PLAIN = re.compile(r"[\w:./+-][\w=:./+-]*", re.ASCII)  # a word that needs no quotes in any shell
_SPECIAL = re.compile(r'[$`"\\!%]')  # some Unix shells replace these even in double quotes
_PLAIN_ON_WINDOWS = re.compile(r"[\w:./\\][\w:./\\~+-]*")  # the path of a program that needs no quotes there
_SPECIAL_IN_POWERSHELL = re.compile(r"[$`]")  # it replaces these even in double quotes


def shell_command(*words: object) -> str:
    """Return a command with quotes where they are needed. Only double quotes work in all shells.

    On Windows, no single line may suit both shells: PowerShell takes a quoted first word for a string, and replaces
    `$` in double quotes. In these cases, a second line has the command for PowerShell.
    """
    program, *arguments = map(str, words)
    if os.name == "nt":
        return _windows_command(program, arguments)
    return " ".join(map(_quoted, [program, *arguments]))


def _windows_command(program: str, arguments: list[str]) -> str:
    needs_quotes = not _PLAIN_ON_WINDOWS.fullmatch(program)
    first_word = _quoted(program) if needs_quotes else program
    line = " ".join([first_word, *map(_quoted, arguments)])
    if not needs_quotes and not _SPECIAL_IN_POWERSHELL.search(line):
        return line
    powershell_line = " ".join(map(_for_powershell, [program, *arguments]))
    return f"{line}\nIn PowerShell: & {powershell_line}"


def _for_powershell(word: str) -> str:
    if _PLAIN.fullmatch(word):
        return word
    return "'" + word.replace("'", "''") + "'"


def _quoted(word: str) -> str:
    """Return a word with the simplest quotes that keep it unchanged in all shells of this system."""
    if _PLAIN.fullmatch(word):
        return word
    if os.name == "nt" or not _SPECIAL.search(word):
        return f'"{word}"'
    # Single quotes protect the special characters, except that fish reads two backslashes in them as one.
    needs_double_quotes = "\\" in word
    can_be_escaped = not re.search("[`!]", word)  # in double quotes, shells disagree on a backslash before these
    if needs_double_quotes and can_be_escaped:
        escaped = re.sub(r'([\\"$])', r"\\\1", word)
        return f'"{escaped}"'
    return shlex.quote(word)


def own_command(*words: object) -> str:
    """Return a `raft-lab` command to paste, which begins as the user has begun the running one.

    Without such a command, and where the shell would not find `raft-lab`, it begins with `python -m raft_lab`.
    """
    usual = ["raft-lab"] if shutil.which("raft-lab") else [sys.executable, "-m", "raft_lab"]
    return shell_command(*(_typed_words() or usual), *words)


def own_name() -> str:
    """Return what to call `raft-lab` within a sentence, such as "py raft_lab" if the user has typed that."""
    return " ".join(map(_quoted, _typed_words())) or "raft-lab"


def _typed_words() -> list[str]:
    return list(json.loads(os.environ.get(TYPED_COMMAND, "[]")))


def pip_install(what: str) -> str:
    """Return the command that adds something to the environment of this Python.

    Args:
        what: a package, or one of our extras, as in "raft_lab[serve]". The command names the packages of the extra,
            because raft_lab itself is not on PyPI.
    """
    python = sys.executable or "python"
    extra = re.fullmatch(r"raft_lab\[(\w+)\]", what)
    packages = _packages_of(extra[1]) if extra else [what]
    if find_spec("pip") is not None:
        return shell_command(python, "-m", "pip", "install", *packages)
    if shutil.which("uv") or _was_made_by_uv():
        return shell_command("uv", "pip", "install", "--python", python, *packages)
    get_pip = shell_command(python, "-m", "ensurepip")
    return f"{get_pip}\nAnd then: {shell_command(python, '-m', 'pip', 'install', *packages)}"


def _packages_of(extra: str) -> list[str]:
    """Return the requirements of an extra. A checkout need not be installed."""
    import tomllib
    from importlib import metadata

    try:
        requirements = metadata.requires("raft_lab") or []
        wanted = [line for line in requirements if re.search(f"extra == ['\"]{extra}['\"]", line)]
    except metadata.PackageNotFoundError:
        project = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text(encoding="utf-8"))
        wanted = project["project"]["optional-dependencies"][extra]
    return [_as_argument(line) for line in wanted]


def _as_argument(requirement: str) -> str:
    """Keep only a requirement's conditions on Python and the system, so that pip skips a package without a wheel."""
    package, _, conditions = requirement.partition(";")
    kept = re.findall(r"(?:python_version|sys_platform) [<>=!]+ '[\w.]+'", conditions.replace('"', "'"))
    return f"{package.strip()}; {' and '.join(kept)}" if kept else package.strip()


def _was_made_by_uv() -> bool:
    settings = Path(sys.prefix, "pyvenv.cfg")
    return settings.is_file() and b"\nuv = " in settings.read_bytes()
