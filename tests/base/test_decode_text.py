"""One function decodes the text files that users give us."""

import pytest

from raft_lab.base.decoding import decode_text


@pytest.mark.slow
@pytest.mark.parametrize("mark", ["", "\ufeff"], ids=["unmarked", "marked"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be"])
def test_unicode_is_recognized_with_any_line_ends(encoding, mark):
    assert decode_text(f"{mark}Zoë\r\n李\rBen\n".encode(encoding)) == "Zoë\n李\nBen\n"


def test_the_caller_decides_about_other_encodings():
    data = "Zoë’s".encode("cp1252")
    assert decode_text(data, if_invalid="cp1252") == "Zoë’s"
    assert decode_text(data, if_invalid="replace") == "Zo\ufffds"
    with pytest.raises(UnicodeDecodeError):
        decode_text(data)


def test_a_hole_at_the_beginning_is_no_encoding():
    assert decode_text(bytes(8) + b"log") == "\0" * 8 + "log"
