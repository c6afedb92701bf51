"""Write and read the JSON files that one command leaves for the next. Each names its format and its version."""

import json
from dataclasses import asdict
from typing import Any, NamedTuple

DAMAGE = (ValueError, LookupError, TypeError, AttributeError, RecursionError)
"""What reading a file and unpacking its fields can raise, if it is damaged or from another version."""


class JsonFormat(NamedTuple):
    """A kind of saved file. tests/compatibility/README.md lists all of them."""

    name: str
    version: int

    def text(self, fields: dict[str, Any], indent: int | None = None) -> str:
        """Return the content of a file with these fields, which may contain dataclasses."""
        return json.dumps({"format": self.name, "version": self.version, **fields}, indent=indent, default=asdict)

    def fields_in(self, content: bytes) -> dict[str, Any]:
        """Return the fields in a file's content. If it is not of this format and version, raise one of `DAMAGE`."""
        fields: dict[str, Any] = json.loads(content)
        if (fields["format"], fields["version"]) != (self.name, self.version):
            raise ValueError(f"this is not version {self.version} of {self.name}")
        return fields
