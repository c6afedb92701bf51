"""Say why an installation has failed, from what pip, uv or the system has printed. An unknown cause is not guessed."""

import enum
import re
import sys

from .pythons import typed_python

_LINES_OF_DETAIL = 15
_LINE_LENGTH = 400  # pip lists all versions of a package in one line
_AGAIN = "Then run this command again."
_MANUAL = "lessons/manual/installing.md"


class Cause(enum.Enum):
    """The causes, with the words that show them.

    The first that fits counts. For example, pip ends with "No matching distribution" also if it has no network.
    """

    DISK = r"No space left on device|Disk quota exceeded|not enough space on the disk|\[WinError 112\]"
    LONG_PATH = r"Long Path support|\[WinError 206\]"
    NO_PIP = r"No module named '?ensurepip|ensurepip is (not available|disabled)"
    ACCESS = r"\[Errno (13|30)\] [\w -]+: |\[WinError (5|32)\]|\(os error (13|30)\)"
    PASSWORD = r"User for \S+: |401 Unauthorized"  # noqa: S105  pip's question
    CERTIFICATE = r"CERTIFICATE_VERIFY_FAILED|certificate verify failed|invalid peer certificate"
    UNTRUSTED = r"is not a trusted or secure host"
    PROXY = r"ProxyError|Tunnel connection failed|(?i:connect to proxy)"
    NETWORK = (
        r"Retry\(total=0|Max retries exceeded|ReadTimeoutError: |IncompleteRead|incomplete-download"
        r"|error sending request|Failed to fetch"
    )
    NO_PACKAGES = r"No matching distribution found for hatchling"  # it comes first, and has a wheel for every system
    NO_WHEEL = r"No matching distribution found for (?P<package>[\w.-]+)"
    CONFLICT = r"ResolutionImpossible|No solution found"
    UNKNOWN = ""


ABOUT_THE_INDEX = (Cause.PASSWORD, Cause.CERTIFICATE, Cause.UNTRUSTED, Cause.PROXY, Cause.NETWORK, Cause.NO_PACKAGES)

_ADVICE = {
    Cause.DISK: f"The disk is full. Make room for 1 GB. {_AGAIN}",
    Cause.LONG_PATH: rf"A path is too long for Windows. Move this folder to a short path, such as C:\raft. {_AGAIN}",
    Cause.NO_PIP: f"This Python has no pip. On Debian and Ubuntu, type `sudo apt install {{venv}}`. {_AGAIN}",
    Cause.ACCESS: f"A file is protected or in use. Stop JupyterLab, and check that you may write there. {_AGAIN}",
    Cause.PASSWORD: f"The server for packages wants a password. Add it to pip's settings. {_AGAIN}",
    Cause.CERTIFICATE: (
        "The server for packages has a certificate that this computer does not trust. Sign in to your Wi-Fi, "
        f"or name your network's certificate with `{{python}} -m pip config set global.cert FILE`. {_AGAIN}"
    ),
    Cause.UNTRUSTED: f"pip ignores your mirror, because it does not use HTTPS. Correct pip's settings. {_AGAIN}",
    Cause.PROXY: f"The connection through your proxy has failed. Check its address and your network. {_AGAIN}",
    Cause.NETWORK: f"The server for packages does not answer. Check your network, and any proxy or mirror. {_AGAIN}",
    Cause.NO_PACKAGES: (
        "pip did not get even its first package, hatchling, and does not say why. Check your network, "
        f"the address and the password of any mirror, or your folder of wheels. {_AGAIN}"
    ),
    Cause.NO_WHEEL: (
        "pip has found no wheel (a ready-made package) of {package}. If you use a mirror or a folder of wheels, "
        f"check that first. Otherwise, {_MANUAL} lists the systems and versions of Python that have all wheels."
    ),
    Cause.CONFLICT: (
        "The available wheels (ready-made packages) do not fit together. If you use a mirror or a folder of wheels, "
        f"check that first. Otherwise, {_MANUAL} lists the systems and versions of Python that have all wheels."
    ),
    Cause.UNKNOWN: f"The lines above have the details. If they do not help, delete the folder .venv. {_AGAIN}",
}


def cause_of(printed: str) -> Cause:
    """Return the cause that a program's output shows."""
    return next(cause for cause in Cause if re.search(cause.value, printed))


def explanation(printed: str, headline: str) -> str:
    """Return the end of a program's output, and below it the headline, the cause and what to do."""
    lines = [f"  {line[:_LINE_LENGTH]}" for line in printed.splitlines() if line.strip()]
    missing = re.search(Cause.NO_WHEEL.value, printed)
    advice = _ADVICE[cause_of(printed)].format(
        package=missing["package"] if missing else "", python=typed_python(), venv=f"python3.{sys.version_info[1]}-venv"
    )
    return "\n".join(["", *lines[-_LINES_OF_DETAIL:], "", f"{headline} {advice}"])
