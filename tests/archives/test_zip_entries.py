"""The reader of zip archives. The tests of grading and of `replay` check their limits, and the other formats."""

import io
import zipfile

import pytest

from raft_lab.tools.archives.obstacles import Corrupt
from raft_lab.tools.archives.zip_archives import zip_entries

pytestmark = pytest.mark.slow


def zipped(method):
    file = io.BytesIO()
    with zipfile.ZipFile(file, "w", method) as archive:
        archive.writestr("logs\\s1.log", "term 1")
    return file.getvalue()


@pytest.mark.parametrize("method", [zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED, zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA])
def test_an_entry_is_read_with_any_compression(method):
    (entry,) = zip_entries(io.BytesIO(zipped(method)))
    assert (entry.name, b"".join(entry.chunks())) == ("logs/s1.log", b"term 1")


def test_damage_comes_with_its_cause():
    (entry,) = zip_entries(io.BytesIO(zipped(zipfile.ZIP_STORED).replace(b"term 1", b"term 2")))
    with pytest.raises(Corrupt) as caught:
        list(entry.chunks())
    assert "CRC" in caught.value.detail
