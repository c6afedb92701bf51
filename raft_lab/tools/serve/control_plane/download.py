"""Download the programs of Kubernetes from conda-forge, and put them beside this Python.

Only the reader runs this, with the command that `find_programs` advises. It needs no conda: it fetches micromamba,
which is a single file, and lets it install the packages in a temporary folder. Only our four programs are kept.
"""

import argparse
import http.client
import io
import os
import ssl
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
from pathlib import Path

from raft_lab.base.words import names
from raft_lab.tools.serve.control_plane import programs

_CHANNEL = "https://conda.anaconda.org/conda-forge"
_MICROMAMBA = "micromamba-2.9.0-0.tar.bz2"
_CERTIFICATES_OF_MACOS = Path("/etc/ssl/cert.pem")  # the Python from python.org does not read them by itself
_FAILURES = (OSError, EOFError, http.client.HTTPException, tarfile.TarError, subprocess.CalledProcessError)


def main() -> None:
    """Add the programs that this Python's folder lacks, or exit with the reason why that is impossible."""
    folder = programs.pythons_folder()
    missing = [name for name in (*programs.PROGRAMS, programs.CONTROLLER_MANAGER) if not (folder / name).exists()]
    if missing:
        if not programs.can_download():
            sys.exit(programs.how_to_get_them())
        print(f"Downloading {names(missing)} from conda-forge…", flush=True)  # noqa: T201
        try:
            _install(missing, folder)
        except _FAILURES as error:
            reason = "micromamba has failed" if isinstance(error, subprocess.CalledProcessError) else error
            sys.exit(f"The programs could not be installed: {reason}.\nTry again, or use Binder, which has them.")
    print(f"The programs are in {folder}. Run your cell or command again.")  # noqa: T201


def _install(wanted: list[str], folder: Path) -> None:
    # The usual folder for temporary files may be small, or may not allow programs to run.
    with tempfile.TemporaryDirectory(prefix="raft-lab-download-", dir=folder) as scratch:
        micromamba = Path(scratch, "micromamba")
        micromamba.write_bytes(_fetch_micromamba())
        micromamba.chmod(0o700)

        prefix = Path(scratch, "kubernetes")
        options = ["--yes", "--quiet", "--no-rc", "--override-channels", "--channel", _CHANNEL, "--prefix", str(prefix)]
        caches = ("HOME", "XDG_CACHE_HOME", "MAMBA_ROOT_PREFIX", "CONDA_PKGS_DIRS")
        environment = os.environ | {name: str(Path(scratch, name)) for name in caches}
        subprocess.run([micromamba, "create", *options, *programs.PACKAGES], env=environment, check=True)  # noqa: S603
        for name in wanted:
            (prefix / "bin" / name).resolve().replace(folder / name)


def _fetch_micromamba() -> bytes:
    context = ssl.create_default_context()
    if _CERTIFICATES_OF_MACOS.is_file():
        context.load_verify_locations(_CERTIFICATES_OF_MACOS)
    url = f"{_CHANNEL}/{programs.conda_platform()}/{_MICROMAMBA}"
    request = urllib.request.Request(url, headers={"User-Agent": "raft-lab"})  # noqa: S310  the address is fixed
    with urllib.request.urlopen(request, timeout=60, context=context) as response:  # noqa: S310
        package = io.BytesIO(response.read())
    with tarfile.open(fileobj=package) as archive:
        program = archive.extractfile("bin/micromamba")
        assert program is not None
        return program.read()


if __name__ == "__main__":
    argparse.ArgumentParser(description="Download the programs of Kubernetes, and put them beside Python.").parse_args()
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("The download was interrupted.")
