"""Say why an installation has failed, from what pip or the system has printed."""

import re

NO_VERSION_FITS = "No matching distribution|ResolutionImpossible"

_ADVICE = {  # the first that fits counts, because pip ends with "No matching distribution" also if it has no network
    r"No space left|quota exceeded|not enough space": "The disk is full. Make room for 1 GB.",
    r"Long Path support|WinError 206": r"A path is too long for Windows. Move this folder, for example to C:\raft.",
    r"ensurepip": "This Python has no pip. On Debian and Ubuntu, type `sudo apt install python3-venv`.",
    r"Errno (13|30)\]|WinError (5|32)\]": "A file is protected or in use. Stop JupyterLab, and check your permissions.",
    r"CERTIFICATE_VERIFY_FAILED": "The server for packages is not trusted. Sign in to your Wi-Fi, or set pip's `cert`.",
    r"Retry\(total=0|Max retries": "The server for packages does not answer. Check your network, proxy or mirror.",
    NO_VERSION_FITS: (
        "pip has found no wheel (a ready-made package) that fits. Check any mirror or folder of wheels. "
        "lessons/manual/installing.md lists the systems and versions of Python that have all wheels."
    ),
    "": "The lines above have the details. If they do not help, delete the folder .venv.",
}


def explanation(printed: str, headline: str) -> str:
    """Return the end of a program's output, and below it the headline and what to do."""
    lines = [f"  {line[:400]}" for line in printed.splitlines() if line.strip()]  # pip lists all versions in one line
    advice = next(advice for words, advice in _ADVICE.items() if re.search(words, printed))
    return "\n".join(["", *lines[-15:], "", f"{headline} {advice} Then run this command again."])
