"""Read from a printed report which quotations it marks with "!"."""

import re

from raft_lab.tools.replay import Replay


def marked(run: Replay) -> str:
    """Return the marked quotations, each on one line."""
    quotations = re.findall(r"^! line .*(?:\n {3,}.*)*", str(run), re.MULTILINE)
    return "\n".join(" ".join(quotation.split()) for quotation in quotations)
