"""Turn the content of a text file into text, whichever editor, shell or spreadsheet has saved it."""

import codecs
import re
from typing import Literal

_WIDE_ENCODINGS = {  # by how a file begins: with a byte order mark, or else with the NUL bytes of a Latin character
    rb"\xff\xfe\0\0|\0\0\xfe\xff": "utf-32",
    rb"\xff\xfe|\xfe\xff": "utf-16",  # PowerShell's > writes it
    rb"[^\0]\0\0\0": "utf-32-le",
    rb"\0\0\0[^\0]\0": "utf-32-be",
    rb"[^\0]\0": "utf-16-le",
    rb"\0[^\0]{1,200}\0": "utf-16-be",
}
_BYTE_ORDER_MARK = "\ufeff"


def decode_text(data: bytes, if_invalid: Literal["raise", "replace", "cp1252", "latin-1"] = "raise") -> str:
    """Return the text of a file in UTF-8, UTF-16 or UTF-32, with Unix line ends and without a byte order mark.

    Args:
        data: the content of the file.
        if_invalid: what to do if some bytes do not fit the encoding. "replace" puts U+FFFD in their place. Or name an
            encoding for the whole file: "cp1252" is what older versions of Excel and Notepad write, and "latin-1"
            has a character for every byte, so that different values stay different.

    Raises:
        UnicodeDecodeError: some bytes do not fit the encoding, and `if_invalid` is "raise".
    """
    try:
        text = data.decode(_encoding_of(data), "replace" if if_invalid == "replace" else "strict")
    except UnicodeDecodeError:
        if if_invalid == "raise":
            raise
        text = data.removeprefix(codecs.BOM_UTF8).decode(if_invalid, "replace")
    if "\r" in text:  # this search is much quicker than the one for two characters
        text = text.replace("\r\n", "\n").replace("\r", "\n")
    return text.lstrip(_BYTE_ORDER_MARK)


def _encoding_of(data: bytes) -> str:
    for beginning, encoding in _WIDE_ENCODINGS.items():
        if re.match(beginning, data):
            return encoding
    return "utf-8"
