"""If the programs of Kubernetes are missing, the advice fits the reader's machine."""

import pytest

from raft_lab.tools.serve.control_plane import programs


@pytest.mark.parametrize(
    ("system", "processor", "advised"),
    [
        ("Linux", "x86_64", programs.INSTALL),
        ("Darwin", "arm64", programs.INSTALL),
        ("Darwin", "x86_64", "virtual machine"),
        ("Windows", "ARM64", "WSL"),
    ],
)
def test_conda_is_advised_only_where_it_has_the_programs(system, processor, advised, tmp_path, monkeypatch):
    monkeypatch.setattr(programs, "_places", lambda: str(tmp_path))
    monkeypatch.setattr("platform.system", lambda: system)
    monkeypatch.setattr("platform.machine", lambda: processor)

    with pytest.raises(programs.CannotStart, match="Binder") as refusal:
        programs.find_programs()

    assert [way for way in (programs.INSTALL, "virtual machine", "WSL") if way in str(refusal.value)] == [advised]
