"""Read a script or a style sheet, and all files that it imports."""

import os
import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path


class CannotBundle(ValueError):
    """A file has a mistake, or a form that the bundler would change into something else."""


@dataclass(frozen=True)
class Language:
    """What the bundler must know in order to read files of one kind.

    Attributes:
        imports: matches an import. Its group `path` is a relative path.
        comments: matches the comments to leave out. If its group `string` matches instead, that text stays.
    """

    imports: re.Pattern[str]
    comments: re.Pattern[str]


@dataclass(frozen=True)
class SourceFile:
    """A file's path, and its text without comments. Each line still has its number."""

    path: Path
    text: str

    def target_of(self, statement: re.Match[str]) -> Path:
        """Return the path that one of this file's imports refers to."""
        return _resolve(self.path, statement["path"])

    def error_at(self, place: re.Match[str], reason: str) -> CannotBundle:
        """Return an error that names this file, and the line in which a match begins."""
        line = place.string.count("\n", 0, place.start()) + 1
        return CannotBundle(f"{self.path}:{line}: {reason}")

    def without(self, pattern: re.Pattern[str]) -> "SourceFile":
        """Return this file without the matches of a pattern, but with their line breaks."""

        def remains_of(match: re.Match[str]) -> str:
            return match[0] if match.lastgroup == "string" else "\n" * match[0].count("\n")

        return SourceFile(self.path, pattern.sub(remains_of, self.text))

    def refuse(self, forms: dict[str, str]) -> None:
        """Raise `CannotBundle` if the text matches a key of `forms`. The value is the reason."""
        for form, reason in forms.items():
            if place := re.search(form, self.text, flags=re.MULTILINE):
                raise self.error_at(place, reason)


@cache
def _resolve(importer: Path, relative_path: str) -> Path:
    return Path(os.path.normpath(importer.parent / relative_path))


def read_with_imports(entry: Path, language: Language) -> list[SourceFile]:
    """Return a file and all that it needs. Each comes once, and after those that it imports.

    Raises:
        CannotBundle: if an imported file is missing, or if files import each other.
    """
    sources: dict[Path, SourceFile] = {}

    def read(path: Path, importers: list[Path]) -> None:
        source = SourceFile(path, path.read_text(encoding="utf-8")).without(language.comments)
        chain = [*importers, path]
        for statement in language.imports.finditer(source.text):
            target = source.target_of(statement)
            if target in sources:
                continue
            if target in chain:
                cycle = " -> ".join(link.name for link in [*chain[chain.index(target) :], target])
                raise source.error_at(statement, f"these files import each other: {cycle}")
            if not target.is_file():
                raise source.error_at(statement, f"there is no file {statement['path']}")
            read(target, chain)
        sources[path] = source

    read(entry, [])
    return list(sources.values())
