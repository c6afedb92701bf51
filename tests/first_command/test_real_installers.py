"""The real pip and uv install a tiny checkout, from a mirror on this machine. Only pip is told about that mirror."""

import contextlib
import functools
import http.server
import os
import shutil
import ssl
import subprocess
import sys
import threading
import venv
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
def mirror_of(wheels, tls=None):
    handler = functools.partial(MirrorOrProxy, directory=wheels)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def laptop(tmp_path, wheels):
    with mirror_of(wheels) as mirror:
        yield Laptop(tmp_path, mirror)


@pytest.fixture
def secure_mirror(tmp_path, wheels):
    """A mirror whose certificate is signed by `~/ca/ca.pem`. Clients must show `~/client.pem`."""
    new = "req -x509 -newkey rsa:2048 -nodes"
    signed = "-CA ca/ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1"
    (tmp_path / "ca").mkdir()
    for command in (
        f"{new} -subj /CN=campus -keyout ca.key -out ca/ca.pem -addext keyUsage=keyCertSign",
        f"{new} -subj /CN=stranger -keyout other.key -out other.pem",
        f"{new} -subj /CN=mirror -keyout mirror.pem -out mirror.pem {signed}",
        f"{new} -subj /CN=client -keyout client.pem -out client.pem {signed}",
        "rehash ca",
    ):
        subprocess.run([needs.program("openssl"), *command.split()], cwd=tmp_path, check=True, capture_output=True)
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tmp_path / "ca" / "ca.pem")
    tls.load_cert_chain(tmp_path / "mirror.pem")
    tls.verify_mode = ssl.CERT_REQUIRED
    with mirror_of(wheels, tls) as mirror:
        yield mirror


def test_uv_uses_the_mirror_of_pip_and_one_line_is_printed(laptop):
    done = laptop.start(index_url=laptop.mirror)
    assert done.stdout == "1 from uv\n"
    assert len(done.stderr.splitlines()) == 1


@pytest.mark.skipif(sys.platform != "linux", reason="the certificates are made with OpenSSL 3")
@pytest.mark.parametrize(
    "trust",
    [
        {"PIP_CERT": "~/ca/ca.pem"},
        pytest.param({"PIP_CERT": "~/ca"}, marks=pytest.mark.nightly),
        pytest.param({"CURL_CA_BUNDLE": "../ca/ca.pem"}, marks=pytest.mark.nightly),
        pytest.param({"REQUESTS_CA_BUNDLE": "../ca/ca.pem", "PIP_CERT": "~/other.pem"}, marks=pytest.mark.nightly),
    ],
)
def test_uv_uses_the_certificates_the_timeout_and_the_cache_of_pip(laptop, secure_mirror, trust):
    settings = {"client_cert": "~/client.pem", "timeout": "60.0", "cache_dir": "~/cache", "no_cache_dir": ""}
    done = laptop.start(trust | {"NO_PROXY": "127.0.0.1"}, pypi_url=secure_mirror, **settings)
    assert done.stdout == "1 from uv\n", done.stderr
    assert (laptop.home / "cache" / "uv").is_dir()


@pytest.mark.nightly
def test_uv_leaves_out_what_was_uploaded_too_late_or_is_ruled_out_for_builds(laptop, wheels):
    write_wheel(wheels / "hatchling", "hatchling", "3")
    for wheel in list(wheels.glob("*/*.whl")):
        day = "2020-06-01" if wheel.name.startswith("ticket-2") else "2020-01-01"
        with (wheel.parent / "index.html").open("a", encoding="utf-8") as page:
            page.write(f'<a href="{wheel.name}" data-upload-time="{day}T12:00:00Z">{wheel.name}</a>')
    (laptop.checkout / TESTED_VERSIONS).write_text("", encoding="utf-8")
    (laptop.checkout / "builds.txt").write_text("hatchling==1", encoding="utf-8")
    (laptop.checkout / "backend.py").write_text(
        f"from importlib.metadata import version\nassert version('hatchling') == '1'{BACKEND}", encoding="utf-8"
    )
    own_uv = {"PATH": str(Path(sys.executable).parent)}
    done = laptop.start(own_uv, index_url=laptop.mirror, uploaded_prior_to="2020-06-01", build_constraint="builds.txt")
    assert done.stdout == "1 from uv\n", done.stderr


@pytest.mark.nightly
def test_with_a_setting_that_is_not_translated_uv_is_not_even_fetched(laptop):
    assert laptop.start(index_url=laptop.mirror, pre="yes").stdout == "1 from pip\n"
    assert not list(laptop.checkout.glob(".venv/uv-*"))


@pytest.mark.parametrize("installer", ["uv", pytest.param("pip", marks=pytest.mark.nightly)])
def test_settings_that_would_install_elsewhere_or_nothing_are_left_out(laptop, installer):
    elsewhere = str(laptop.home / "elsewhere")
    in_file = f"[global]\nindex-url = {laptop.mirror}\nuser = yes\n[install]\ntarget = {elsewhere}\nno-deps = yes\n"
    (laptop.home / "pip.conf").write_text(in_file, encoding="utf-8")
    settings = dict.fromkeys(("prefix", "root", "python"), elsewhere) | {"dry_run": "1", "require_hashes": "1"}
    if installer == "pip":
        settings["keyring_provider"] = "import"

    done = laptop.start(config_file=str(laptop.home / "pip.conf"), **settings)

    assert done.stdout == f"1 from {installer}\n", done.stderr
    assert not Path(elsewhere).exists()


@pytest.mark.nightly
@pytest.mark.skipif(sys.platform != "linux", reason="other systems have other places for pip's files")
def test_the_mirror_of_the_starting_python_wins_over_that_of_the_user(laptop):
    own = laptop.home / "a python"
    venv.create(own, symlinks=True, with_pip=True)
    (laptop.home / "config" / "pip").mkdir(parents=True)
    for folder, index in ((own, laptop.mirror), (laptop.home / "config" / "pip", laptop.dead_end)):
        (folder / "pip.conf").write_text(f"[global]\nindex-url = {index}\nkeyring-provider = import", encoding="utf-8")

    others = {"XDG_CONFIG_HOME": str(laptop.home / "config")}
    done = laptop.start(others, program=pythons.python_in(own), config_file="no such file")

    assert done.stdout == "1 from pip\n", done.stderr


def test_an_empty_environment_that_version_1_8_has_recorded_as_finished_is_filled(laptop):
    venv.create(laptop.checkout / ".venv", symlinks=os.name == "posix")
    record = f"{laptop.checkout}\nserve\n{PROJECT}ticket==1"
    (laptop.checkout / ".venv" / "raft_lab.txt").write_text(record, encoding="utf-8")
    assert laptop.start(index_url=laptop.mirror).stdout == "1 from uv\n"


@pytest.mark.nightly
def test_if_its_own_settings_keep_uv_from_installing_all_packages_pip_does_it(laptop):
    (laptop.home / "uv.toml").write_text("[pip]\nno-deps = true", encoding="utf-8")
    others = {"UV_NO_CONFIG": "0", "UV_CONFIG_FILE": str(laptop.home / "uv.toml")}
    assert laptop.start(others, index_url=laptop.mirror).stdout == "1 from pip\n"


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
