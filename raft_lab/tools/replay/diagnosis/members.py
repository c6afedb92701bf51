"""Find the names of etcd's members. Most lines of its log contain only their ids."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

from raft_lab.tools.replay.diagnosis.hashicorp_servers import is_hashicorp_server
from raft_lab.tools.replay.diagnosis.symptom_kinds import SymptomKind
from raft_lab.tools.replay.diagnosis.symptoms import Symptom, is_member_id


def is_member(name: str) -> bool:
    """Return whether this is the id or the address of a member, and not only the name of a file or a stream."""
    return is_member_id(name) or is_hashicorp_server(name)


class _Lifetime(NamedTuple):
    """The times of the first and the last line that a member wrote."""

    first_us: int
    last_us: int


_NO_LINES = _Lifetime(0, 0)


def names_of(symptoms: Sequence[Symptom]) -> dict[str, str]:
    """Return the members' names by their ids, and also by the streams that only one member wrote."""
    known = _names_by_address(symptoms) | _stated_names(symptoms)
    of_streams = {stream: name for stream, name in known.items() if name and not is_member_id(stream)}
    of_ids = {member: name for member, name in known.items() if is_member_id(member)}
    return of_streams | _unambiguous_names(of_ids, _lifetimes(symptoms))


def _unambiguous_names(names_by_id: dict[str, str], lifetimes: dict[str, _Lifetime]) -> dict[str, str]:
    """Return the names by id. If ids share a name, mark the old ones, or leave out all if they run at the same time."""
    oldest_first = sorted(names_by_id, key=lambda member: lifetimes.get(member, _NO_LINES))
    ids_by_name: dict[str, list[str]] = defaultdict(list)
    for member in oldest_first:
        ids_by_name[names_by_id[member]].append(member)

    names: dict[str, str] = {}
    for name, ids in ids_by_name.items():
        # A member that joins again gets a new id. But ids that run at the same time are different members, which their
        # common name cannot tell apart.
        if _run_one_after_another(ids, lifetimes):
            *old_ids, current_id = ids
            names.update(dict.fromkeys(old_ids, f"{name} (old id)"))
            names[current_id] = name
    return names


def _stated_names(symptoms: Sequence[Symptom]) -> dict[str, str]:
    """Return the names that members call themselves. The name is empty for a stream that several members wrote."""
    names: dict[str, str] = {}
    for symptom in symptoms:
        if (
            symptom.kind is not SymptomKind.NAMED or symptom.detail == "default"
        ):  # etcd's name for a member without --name
            continue
        has_other_name = symptom.member in names and names[symptom.member] != symptom.detail
        if has_other_name and not is_member_id(symptom.member):
            names[symptom.member] = ""
        else:
            names[symptom.member] = symptom.detail
    return names


def _names_by_address(symptoms: Sequence[Symptom]) -> dict[str, str]:
    """Return names by ids, where one line gives the id for an address, and `--initial-cluster` gives the name."""
    id_at: dict[str, str] = {}
    name_at: dict[str, str] = {}
    for symptom in symptoms:
        if symptom.kind is SymptomKind.ADDRESS:
            id_at[symptom.detail] = symptom.member
        elif symptom.kind is SymptomKind.CLUSTER:
            for pair in symptom.detail.split(","):
                name, _, address = pair.partition("=")
                name_at[address] = name
    return {id_at[address]: name for address, name in name_at.items() if address in id_at}


def _lifetimes(symptoms: Sequence[Symptom]) -> dict[str, _Lifetime]:
    first_us = {
        symptom.writer: symptom.time_us for symptom in reversed(symptoms)
    }  # backwards, so that the first time stays
    last_us = {symptom.writer: symptom.time_us for symptom in symptoms}
    return {writer: _Lifetime(first_us[writer], last_us[writer]) for writer in first_us}


def _run_one_after_another(ids: list[str], lifetimes: dict[str, _Lifetime]) -> bool:
    with_lines = [lifetimes[member] for member in ids if member in lifetimes]
    return all(earlier.last_us <= later.first_us for earlier, later in pairwise(with_lines))
