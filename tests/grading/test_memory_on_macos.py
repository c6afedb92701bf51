"""The limit on an answer's memory, under the rules in the source of macOS's kernel. No real limit changes here."""

from dataclasses import dataclass
from types import SimpleNamespace

import pytest

pytest.importorskip("resource", reason="Windows has no setrlimit")

from raft_lab.tools.grading.sandbox import confinement
from raft_lab.tools.grading.sandbox.limits import MEMORY_BYTES

MIB, GIB = 1 << 20, 1 << 30


@dataclass
class MacResource:
    """Stands in for the module `resource`, and follows XNU's `dosetrlimit` and `vm_map_set_size_limit`."""

    RLIMIT_AS = 5
    RLIM_INFINITY = (1 << 63) - 1

    size: int
    version: int = 15
    limits: tuple[int, int] = (RLIM_INFINITY, RLIM_INFINITY)

    def getrlimit(self, _kind):
        return self.limits

    def setrlimit(self, _kind, limits):
        soft, hard = limits
        if not soft <= hard <= self.limits[1] or (self.version >= 12 and soft < self.size):
            raise ValueError("current limit exceeds maximum limit")
        self.limits = limits


def limits_memory(mac: MacResource) -> bool:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(confinement, "resource", mac)
        patch.setattr(confinement, "sys", SimpleNamespace(platform="darwin"))
        return confinement._limit_memory()


@pytest.mark.parametrize("inherited", [MacResource.RLIM_INFINITY, 500 * GIB])
@pytest.mark.parametrize("size", [33 * GIB, 390 * GIB + 16384])
def test_an_answer_gets_its_memory_on_top_of_what_is_reserved_and_cannot_raise_the_limit(size, inherited):
    mac = MacResource(size, limits=(inherited, inherited))
    assert limits_memory(mac)
    soft, hard = mac.limits
    assert size + MEMORY_BYTES <= soft == hard < size + MEMORY_BYTES + MIB


def test_a_limit_that_the_system_would_ignore_does_not_count_as_protection():
    mac = MacResource(4 * GIB, version=11)
    assert not limits_memory(mac)
    assert mac.limits == (mac.RLIM_INFINITY, mac.RLIM_INFINITY)


def test_a_refused_limit_leaves_the_inherited_one():
    inherited = (390 * GIB + 100 * MIB,) * 2
    mac = MacResource(390 * GIB, limits=inherited)
    assert not limits_memory(mac)
    assert mac.limits == inherited
