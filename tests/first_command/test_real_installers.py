"""The real pip and uv install a tiny checkout, from a mirror on this machine."""

import contextlib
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

    def start(self, others=(), *, program=sys.executable, **settings):
        """Type the first command. Without these settings of pip, each request for PyPI ends at a closed port."""
        variables = {name: os.environ[name] for name in ("SYSTEMROOT", "TEMP") if name in os.environ}
        variables |= {"PATH": "", "HOME": str(self.home), "HTTPS_PROXY": self.dead_end, "UV_NO_CONFIG": "1"}
        variables |= {"PIP_CONFIG_FILE": os.devnull, "PIP_RETRIES": "1", "PIP_NO_CACHE_DIR": "1", **dict(others)}
        variables |= {f"PIP_{name.upper()}": value for name, value in settings.items()}
        command = [program, "raft_lab", "lessons"]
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


@contextlib.contextmanager
def mirror_of(wheels):
    handler = functools.partial(MirrorOrProxy, directory=wheels)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def laptop(tmp_path, wheels):
    with mirror_of(wheels) as mirror:
        yield Laptop(tmp_path, mirror)


def test_with_only_further_sources_uv_installs_and_one_line_is_printed(laptop, wheels):
    done = laptop.start(
        {"UV_DEFAULT_INDEX": laptop.mirror}, find_links=(wheels / "uv").as_uri(), extra_index_url=laptop.mirror
    )
    assert done.stdout == "1 from uv\n"
    assert len(done.stderr.splitlines()) == 1


def test_with_a_mirror_pip_installs_even_if_it_is_set_to_be_quiet(laptop):
    (laptop.home / "pip.conf").write_text(f"[global]\nindex-url = {laptop.mirror}\nuser = yes\nquiet = 2", "utf-8")
    assert laptop.start(config_file=str(laptop.home / "pip.conf")).stdout == "1 from pip\n"
    assert not list(laptop.checkout.glob(".venv/uv-*"))


@pytest.mark.nightly
@pytest.mark.parametrize("setting", ["dry_run", "no_deps", "target"])
def test_a_setting_that_keeps_packages_away_is_no_success(laptop, setting):
    assert laptop.start(index_url=laptop.mirror, **{setting: "1"}).returncode == 1
    assert not (laptop.checkout / ".venv").exists()


@pytest.mark.nightly
def test_pip_uses_its_proxy(laptop):
    assert laptop.start(index_url=laptop.dead_end, proxy=laptop.mirror).stdout == "1 from pip\n"


def test_folders_of_wheels_are_enough(laptop, wheels):
    folders = "\n".join(folder.as_uri() for folder in wheels.iterdir())
    assert laptop.start(find_links=folders, no_index="yes").stdout == "1 from pip\n"


@pytest.mark.nightly
def test_a_package_without_a_wheel_is_named_and_not_built(laptop, wheels):
    for wheel in (wheels / "ticket").iterdir():
        wheel.unlink()
    (wheels / "ticket" / "ticket-2.tar.gz").touch()
    printed = laptop.start(index_url=laptop.mirror).stderr
    assert "no wheel" in printed
    assert "ticket" in printed
    assert not (laptop.checkout / ".venv").exists()


@pytest.mark.nightly
def test_a_mirror_that_is_down_is_not_taken_for_a_missing_wheel(laptop):
    assert "does not answer" in laptop.start(index_url=laptop.dead_end).stderr.splitlines()[-1]
