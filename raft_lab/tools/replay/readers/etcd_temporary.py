"""Leave out the temporary etcd of k3s.

Before k3s starts its real member, it runs etcd with --force-new-cluster on a copy of the data, to read its settings.
That etcd logs the real member's id, but its elections and its removals of members have no effect on the cluster.
"""

from collections.abc import Sequence

from raft_lab.tools.replay.readers.etcd_lines import EtcdLine, LineKind, is_on_copy_of_data
from raft_lab.tools.replay.symptoms import FINAL_SYMPTOMS, SymptomKind

_ABOUT_WHOLE_PROCESS = FINAL_SYMPTOMS | {SymptomKind.ERROR, SymptomKind.DISK_FULL}


def without_temporary_etcd(lines: Sequence[EtcdLine]) -> list[EtcdLine]:
    """Return the lines without those of a temporary etcd. If it crashes, k3s does too, so its start and crash stay."""
    starts: dict[str, list[EtcdLine]] = {}  # for each stream in which one runs, the lines about its start
    kept = []
    for line in lines:
        if line.kind is LineKind.CLOSED:
            starts.pop(line.stream, None)
        elif SymptomKind.BEGINS in line.symptoms and is_on_copy_of_data(line):
            line.symptoms.pop(SymptomKind.FAULT, None)  # --force-new-cluster does no harm to a copy
            starts[line.stream] = [line]
        elif SymptomKind.BEGINS in line.symptoms:
            starts.pop(line.stream, None)
            kept.append(line)
        elif line.stream not in starts or _is_from_other_member(line, starts[line.stream]):
            kept.append(line)
        elif line.kind is LineKind.STARTS:
            starts[line.stream].append(line)
        elif not _ABOUT_WHOLE_PROCESS.isdisjoint(line.symptoms):
            kept += [*starts[line.stream], line]
            starts[line.stream].clear()
    return kept


def _is_from_other_member(line: EtcdLine, starts: list[EtcdLine]) -> bool:
    """Return whether a line names another writer. In a joined file, several members may share a stream."""
    return bool(line.member) and any(start.member not in ("", line.member) for start in starts)
