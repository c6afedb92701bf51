"""A script for a Python that has pip. It prints pip's settings in the format of `pip config list`.

That command will not do. It obeys settings such as `user` and `python`, and then hides others. And if two files set the
same name, newer versions do not show which of them wins. If this script fails, pip installs with its own settings.
"""

import importlib
import sys


def settings_of_pip() -> dict[str, str]:
    """Return the value that counts for each name, such as "global.index-url"."""
    configuration = importlib.import_module("pip._internal.configuration").Configuration(isolated=False)
    configuration.load()
    settings: dict[str, str] = {}
    for name, value in configuration.items():
        settings |= value if isinstance(value, dict) else {name: value}  # newer versions group them by file
    return settings


if __name__ == "__main__":
    sys.stdout.writelines(f"{name}={value!r}\n" for name, value in settings_of_pip().items())
