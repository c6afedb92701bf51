"""A script for the Python of `.venv`. It fails if that Python lacks raft_lab, or a package that raft_lab names.

Its argument is what was installed, such as ".[serve]". Packages that only some systems need are not checked.
"""

import re
import sys
from importlib.metadata import PackageNotFoundError, distribution


def look_up_packages(extra: str) -> None:
    """Raise `PackageNotFoundError` for the first package that is missing."""
    for line in distribution("raft_lab").requires or []:
        requirement, _, condition = line.replace('"', "'").partition(";")
        if condition.strip() in ("", f"extra == '{extra}'"):
            distribution(re.split(r"[^\w.-]", requirement)[0])


if __name__ == "__main__":
    try:
        look_up_packages(extra=sys.argv[1].strip(".[]"))
    except PackageNotFoundError as error:
        sys.exit(f"The installer has reported success, but the package {error.name} is not in the folder .venv.")
