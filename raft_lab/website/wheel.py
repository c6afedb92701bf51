"""Make a wheel of this package as it is installed here, so that a browser can load it."""

import base64
import hashlib
import zipfile
from importlib import metadata
from pathlib import Path

import raft_lab
from raft_lab.base.browser import LOADED_LATER

_LEFT_OUT = {"__pycache__", "_lessons", "exam-questions.md"}


def build_wheel(folder: Path) -> Path:
    """Write the wheel into a new folder. Packages that only later cells need are not among its dependencies."""
    known = metadata.metadata("raft_lab")
    package = Path(raft_lab.__file__).parent
    info = f"raft_lab-{known['Version']}.dist-info"
    needs = (one for one in known.get_all("Requires-Dist", []) if "extra ==" not in one)
    lines = ["Metadata-Version: 2.1", "Name: raft_lab", f"Version: {known['Version']}"]
    files = {
        f"raft_lab/{path.relative_to(package).as_posix()}": path.read_bytes()
        for path in sorted(package.rglob("*"))
        if path.is_file() and _LEFT_OUT.isdisjoint(path.relative_to(package).parts)
    }
    lines += (f"Requires-Dist: {one}" for one in needs if not one.startswith(LOADED_LATER))
    files[f"{info}/METADATA"] = "\n".join([*lines, ""]).encode()
    files[f"{info}/WHEEL"] = b"Wheel-Version: 1.0\nGenerator: raft_lab\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    digests = {name: base64.urlsafe_b64encode(hashlib.sha256(data).digest()) for name, data in files.items()}
    record = "".join(f"{name},sha256={digests[name].decode().rstrip('=')},{len(files[name])}\n" for name in files)
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    folder.mkdir(parents=True)
    wheel = folder / f"raft_lab-{known['Version']}-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in files.items():
            archive.writestr(zipfile.ZipInfo(name, (2000, 1, 1, 0, 0, 0)), data, zipfile.ZIP_DEFLATED)
    return wheel
