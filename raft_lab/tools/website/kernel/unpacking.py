"""Unpack modules. A pack is compressed as a whole, which makes it a third smaller than a zip file.

Pyodide starts with a tiny zip file that contains this module as `sitecustomize`, and the first pack. So this runs
before the standard library is there, and can import only modules that are built into Python.
"""

import _lzma
import marshal
import os
import sys
import zipimport

LIBRARY = f"/lib/python{sys.version_info.major}.{sys.version_info.minor}"
"""The folder for the standard library."""
PACKAGES = f"{LIBRARY}/site-packages"
BOOT_ZIP = f"/lib/python{sys.version_info.major}{sys.version_info.minor}.zip"
FIRST_PACK = "first.pack"
"""The name of the first pack in that zip file."""


def unpack(pack: bytes) -> None:
    """Write the files of a pack, which has their contents by absolute path."""
    files = marshal.loads(_lzma.LZMADecompressor().decompress(pack))  # noqa: S302  it is a part of the site
    for folder in {path.rpartition("/")[0] for path in files}:
        os.makedirs(folder, exist_ok=True)  # noqa: PTH103
    for path, content in files.items():
        with open(path, "wb", buffering=0) as file:  # noqa: PTH123
            file.write(content)


if __name__ == "sitecustomize":
    unpack(zipimport.zipimporter(BOOT_ZIP).get_data(FIRST_PACK))
    sys.path.insert(sys.path.index(BOOT_ZIP) + 1, LIBRARY)
