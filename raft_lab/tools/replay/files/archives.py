"""Report an archive of logs that has too many files, or members without content."""

from collections.abc import Iterator

from raft_lab.tools.archives.members import Member
from raft_lab.tools.archives.obstacles import Gap, Obstacle, Place
from raft_lab.tools.replay.files.formats import EMPTY_FOLDER
from raft_lab.tools.replay.files.limits import MAX_FILES, ONLY_LOGS


def too_many_files() -> Obstacle:
    """Return the obstacle for a folder or an archive that is above the limit."""
    return Obstacle(f"it contains more than {MAX_FILES:,} files", ONLY_LOGS)


def gaps_without_content(members: list[Member], archive: Place) -> Iterator[Gap]:
    """Yield the empty folders in an archive, and the links that lead out of it."""
    parents = {member.path[:depth] for member in members for depth in range(len(member.path))}
    paths = parents | {member.path for member in members}
    for member in members:
        if member.target is not None:
            if member.target not in paths:
                advice = "Pack the file itself, for example with tar -h."
                yield Gap(archive + member.path, "it is a link to a file outside of the archive", advice)
        elif member.content is None and member.path not in parents:
            yield Gap(archive + member.path, EMPTY_FOLDER)
    if not members:
        yield Gap(archive, "it is an empty archive")
