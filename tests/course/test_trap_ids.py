"""Saved progress finds its traps, however they are reworded."""

import re

from raft_lab.course.records.old_trap_names import TRAP_IDS
from raft_lab.course.shifts.roles import ROLES, role_named

TRAPS = [trap for role in map(role_named, ROLES) for trap in role.traps]
IDS = [trap.id for trap in TRAPS]


def test_each_trap_has_an_id_of_its_own():
    assert len(set(IDS)) == len(IDS)
    assert all(re.fullmatch(r"[a-z]+(-[a-z]+)*", one) for one in IDS)


def test_each_of_the_46_old_names_leads_to_another_of_todays_traps():
    assert len(set(TRAP_IDS.values()) & set(IDS)) == len(TRAP_IDS) == 46


def test_overlaps_name_traps_of_the_same_role():
    for role in map(role_named, ROLES):
        assert {one for trap in role.traps for one in trap.overlaps} <= {trap.id for trap in role.traps}
