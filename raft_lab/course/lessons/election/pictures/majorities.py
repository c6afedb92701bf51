"""Let the reader look for two majorities that share no server. This works without a kernel, and records nothing."""

from raft_lab.view.widget import Picture


def two_majorities_picture() -> Picture:
    """Return a picture in which you choose two groups among five servers, and see which servers are in both."""
    servers = ["S1", "S2", "S3", "S4", "S5"]
    text = f"Choose two groups of three that share no server: {', '.join(servers)}."
    return Picture("course/lessons/election/static/majorities/majorities.js", {"servers": servers}, text)
