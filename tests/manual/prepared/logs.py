"""The logs of a real etcd cluster whose leader was killed, with a file for each member."""

from pathlib import Path

from replay.record_etcd import ENDINGS
from replay.variants import recorded


def prepare(folder: Path) -> None:
    for name, lines in recorded(ENDINGS / "leader-killed.3.5-json.log.gz").items():
        (folder / name).write_text("".join(f"{line.text}\n" for line in lines), encoding="utf-8")
