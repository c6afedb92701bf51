"""Small logs, and ways to pack them, for the tests of `tools/replay/files`."""

import io
import json
import tarfile
import zipfile
from pathlib import Path

from raft_lab.tools.replay.files.finding import logs_in


def log_of(server: str, line_count: int = 3) -> bytes:
    lines = [{"server": server, "term": term, "role": "follower"} for term in range(1, line_count + 1)]
    return "".join(f"{json.dumps(line)}\n" for line in lines).encode()


S1, S2, S3 = log_of("S1"), log_of("S2"), log_of("S3")


def as_tar(files: dict[str, bytes], *others: tarfile.TarInfo, tar_format: int = tarfile.PAX_FORMAT) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tar_format) as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
        for entry in others:
            archive.addfile(entry)
    return packed.getvalue()


def as_zip(files: dict[str, bytes], compression: int = zipfile.ZIP_DEFLATED) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", compression) as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content, compression)
    return packed.getvalue()


def saved(folder: Path, files: dict[str, bytes]) -> Path:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


def read(*arguments: object) -> tuple[dict[str, bytes], dict[str, str]]:
    """Return the text of each log, and the reason for everything unread that may hide lines."""
    logs, unread = logs_in(arguments)
    texts = {log.name: "".join(f"{line.text}\n" for line in log.lines()).encode() for log in logs}
    return texts, {file.name: file.reason for file in unread if not file.is_harmless}
