"""The real pip and uv install a tiny checkout, from a mirror on this machine. Only pip is told about that mirror."""

import functools
import http.server
import os
import shutil
import subprocess
import sys
import threading
import zipfile
from pathlib import Path
from urllib.parse import urlsplit

import pytest

import needs
from browser.jupyter import free_port
from raft_lab.first_command import pythons
from raft_lab.first_command.installers import TESTED_VERSIONS, UV

pytestmark = pytest.mark.external

PACKAGE = Path(pythons.__file__).parents[1]
PROJECT = '[build-system]\nrequires = ["hatchling"]\nbuild-backend = "backend"\nbackend-path = ["."]\n'
BACKEND = """
import shutil
def build_editable(folder, *arguments, **options):
    shutil.copy("raft_lab-1-py3-none-any.whl", folder)
    return "raft_lab-1-py3-none-any.whl"
"""
COMMAND = """
from importlib.metadata import distribution
def main():
    print(distribution("ticket").version, "from", distribution("ticket").read_text("INSTALLER").strip())
"""


def write_wheel(folder, name, version, metadata="", program=None):
    folder.mkdir(parents=True, exist_ok=True)
    about = f"{name}-{version}.dist-info"
    with zipfile.ZipFile(folder / f"{name}-{version}-py3-none-any.whl", "w") as wheel:
        wheel.writestr(f"{about}/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{metadata}")
        wheel.writestr(f"{about}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        if program:
            wheel.write(program, f"{name}-{version}.data/scripts/{Path(program).name}")
        wheel.writestr(f"{about}/RECORD", "".join(f"{file},,\n" for file in [*wheel.namelist(), f"{about}/RECORD"]))


class MirrorOrProxy(http.server.SimpleHTTPRequestHandler):
    def translate_path(self, path):
        return super().translate_path(urlsplit(path).path)


class Laptop:
    def __init__(self, home, mirror):
        self.home, self.mirror = home, mirror
        self.checkout = home / "raft lab"
        self.dead_end = f"http://127.0.0.1:{free_port()}"
        shutil.copytree(PACKAGE / "first_command", self.checkout / "raft_lab" / "first_command")
        shutil.copy(PACKAGE / "__main__.py", self.checkout / "raft_lab")
        write_wheel(self.checkout, "raft_lab", "1", "Provides-Extra: serve\nRequires-Dist: ticket\n")
        files = {"pyproject.toml": PROJECT, "backend.py": BACKEND, "raft_lab/cli/dispatch.py": COMMAND}
        for name, text in (files | {TESTED_VERSIONS: "ticket==1"}).items():
            (self.checkout / name).parent.mkdir(exist_ok=True)
            (self.checkout / name).write_text(text, encoding="utf-8")

    def start(self, **settings):
        """Type the first command. Without these settings of pip, each request for PyPI ends at a closed port."""
        variables = {name: os.environ[name] for name in ("SYSTEMROOT", "TEMP") if name in os.environ}
        variables |= {"PATH": "", "HOME": str(self.home), "HTTPS_PROXY": self.dead_end, "UV_NO_CONFIG": "1"}
        variables |= {"PIP_CONFIG_FILE": os.devnull, "PIP_RETRIES": "1", "UV_NO_CACHE": "1"}
        variables |= {f"PIP_{name.upper()}": value for name, value in settings.items()}
        command = [sys.executable, "raft_lab", "lessons"]
        return subprocess.run(command, cwd=self.checkout, env=variables, capture_output=True, text=True, check=False)


@pytest.fixture
def wheels(tmp_path):
    needs.package("uv")
    from uv import find_uv_bin

    folder = tmp_path / "wheels"
    write_wheel(folder / "uv", *UV.split("=="), program=find_uv_bin())
    write_wheel(folder / "hatchling", "hatchling", "1")
    write_wheel(folder / "pip", "pip", "1")
    write_wheel(folder / "ticket", "ticket", "1")
    write_wheel(folder / "ticket", "ticket", "2")
    return folder


@pytest.fixture
def laptop(tmp_path, wheels):
    handler = functools.partial(MirrorOrProxy, directory=wheels)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield Laptop(tmp_path, f"http://127.0.0.1:{server.server_port}")
        server.shutdown()


def test_uv_uses_the_mirror_of_pip_and_one_line_is_printed(laptop):
    done = laptop.start(index_url=laptop.mirror)
    assert done.stdout == "1 from uv\n"
    assert len(done.stderr.splitlines()) == 1


def test_uv_uses_the_proxy_of_pip(laptop):
    assert laptop.start(index_url=laptop.dead_end, proxy=laptop.mirror).stdout == "1 from uv\n"


@pytest.mark.parametrize("no_index", ["yes", "no"])
def test_folders_of_wheels_are_enough(laptop, wheels, no_index):
    folders = "\n".join(folder.as_uri() for folder in wheels.iterdir())
    assert laptop.start(find_links=folders, no_index=no_index).stdout == "1 from uv\n"


def test_if_the_mirror_lacks_uv_pip_installs(laptop, wheels):
    shutil.rmtree(wheels / "uv")
    assert laptop.start(index_url=laptop.mirror).stdout == "1 from pip\n"


@pytest.mark.nightly
def test_a_package_without_a_wheel_is_named_and_not_built(laptop, wheels):
    for wheel in (wheels / "ticket").iterdir():
        wheel.unlink()
    (wheels / "ticket" / "ticket-2.tar.gz").touch()
    last_line = laptop.start(index_url=laptop.mirror).stderr.splitlines()[-1]
    assert "no wheel" in last_line
    assert "ticket" in last_line
    assert not (laptop.checkout / ".venv").exists()


@pytest.mark.nightly
def test_a_mirror_that_is_down_is_not_taken_for_a_missing_wheel(laptop):
    assert "does not answer" in laptop.start(index_url=laptop.dead_end).stderr.splitlines()[-1]
