"""Find the classes, functions and members that contents.toml names."""

import functools
import inspect
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from importlib import import_module
from itertools import chain
from pathlib import Path

from manual.reference.markdown import slug
from manual.reference.sources import Docstring, is_ours, parse, source_of_constant

CONTENTS = tomllib.loads(Path(__file__).with_name("contents.toml").read_text(encoding="utf-8"))


@dataclass(eq=False)
class Entry:
    """Something that the reference explains.

    Attributes:
        kind: "class", "function", "constant", "method" or "property".
        name: its name, without its module or class.
        module: the module from which users import it, or its class.
        thing: the object itself. For a method or a property, that is its function.
        page: the file that explains it.
        owner: the class of a method or a property.
        is_result: whether users only get objects of this class, and never make one.
        is_brief: whether it gets only a line.
        members: the methods and properties that are explained directly below a class.
        results: the classes that are explained directly below the call that returns them.
    """

    kind: str
    name: str
    module: str
    thing: object
    page: str
    owner: type | None = None
    is_result: bool = False
    is_brief: bool = False
    members: list["Entry"] = field(default_factory=list)
    results: list["Entry"] = field(default_factory=list)

    @property
    def title(self) -> str:
        return f"{self.owner.__name__}.{self.name}" if self.owner else self.name

    @property
    def anchor(self) -> str:
        return slug(self.owner.__name__ if self.owner else self.kind, self.name)

    @functools.cached_property
    def docstring(self) -> Docstring:
        if self.kind == "constant":
            return parse(source_of_constant(self.module, self.name).docstring.value)
        return parse(inspect.getdoc(self.thing) or "")


@dataclass
class Section:
    title: str
    text: str
    entries: list[Entry]


@dataclass
class Page:
    file: str
    title: str
    text: str
    sections: list[Section]


@functools.cache
def python_pages() -> list[Page]:
    """Return the pages of contents.toml. Each member is on one page only."""
    pages = [_page(page) for page in CONTENTS["page"]]
    listed = [entry for page in pages for section in page.sections for entry in section.entries]
    results = {
        (page["file"], call): [_entry(path, page["file"], is_result=True) for path in paths]
        for page in CONTENTS["page"]
        for section in page["section"]
        for call, paths in section.get("results", {}).items()
    }
    grouped = {inspect.getattr_static(entry.owner, entry.name) for entry in listed if entry.owner}
    grouped |= {entry.thing for entry in listed if entry.owner}
    classes = [entry for entry in chain(listed, *results.values()) if entry.kind == "class" and not entry.is_brief]
    for entry in classes:
        bases = [other.thing for other in classes if other.thing in entry.thing.__mro__[1:]]
        for member in _members(entry.thing, entry.module, entry.page):
            if member.thing not in grouped and not any(hasattr(base, member.name) for base in bases):
                member.is_brief |= entry.name not in CONTENTS["in_full"]
                entry.members.append(member)
    for entry in chain(listed, *(entry.members for entry in listed)):
        entry.results = results.pop((entry.page, entry.title), [])
    assert not results, f"These calls are not on their pages: {list(results)}"
    return pages


@functools.cache
def all_entries() -> list[Entry]:
    listed = [entry for page in python_pages() for section in page.sections for entry in section.entries]
    return list(_with_parts(listed))


def _with_parts(entries: list[Entry]) -> Iterator[Entry]:
    for entry in entries:
        yield entry
        yield from _with_parts([*entry.members, *entry.results])


def _page(page: dict) -> Page:
    sections = []
    for section in page["section"]:
        entries = [_entry(path, page["file"]) for path in section.get("names", ())]
        entries += [_entry(path, page["file"], is_result=True) for path in section.get("values", ())]
        entries += [replace(_entry(path, page["file"]), is_brief=True) for path in section.get("briefly", ())]
        if "members_of" in section:
            entries += _chosen_members(_entry(section["members_of"], page["file"]), section)
        sections.append(Section(section["title"], section.get("text", ""), entries))
    return Page(page["file"], page["title"], page["text"], sections)


def _chosen_members(cls: Entry, section: dict) -> list[Entry]:
    """Return the members of a section. An override stays where the base class that introduces the name has it."""
    members = {member.name: member for member in _members(cls.thing, cls.module, cls.page)}
    first_owner = {}
    for base in reversed(cls.thing.__mro__):
        for name in vars(base):
            first_owner.setdefault(name, base)
    names = [name for name, base in first_owner.items() if name in members and base.__name__ in section["defined_in"]]
    chosen = [_as_first_written(members[name], first_owner[name]) for name in names]
    chosen += [members[name] for name in section.get("also", ())]
    return [replace(member, is_brief=True) for member in chosen] if section.get("is_brief") else chosen


def _as_first_written(member: Entry, owner: type) -> Entry:
    """Return a method with the docstring of its handler. That of a layer says only what the layer adds."""
    first = vars(owner)[member.name]
    return replace(member, thing=first) if inspect.isfunction(first) and owner.__name__ != "Core" else member


def _entry(path: str, page: str, *, is_result: bool = False) -> Entry:
    module, _, name = f"raft_lab.{path}".rpartition(".")
    thing = getattr(import_module(module), name)
    if inspect.isclass(thing):
        return Entry("class", name, module, thing, page, is_result=is_result)
    return Entry("function" if inspect.isfunction(inspect.unwrap(thing)) else "constant", name, module, thing, page)


def _members(cls: type, module: str, page: str) -> list[Entry]:
    """Return the public methods and properties that a class has from us, in the order of the source."""
    members = []
    for name in dict.fromkeys(name for base in cls.__mro__ for name in vars(base) if not name.startswith("_")):
        if name in getattr(cls, "__dataclass_fields__", ()):  # a field is listed as one, even if it is a property
            continue
        member = inspect.getattr_static(cls, name)
        if isinstance(member, property | functools.cached_property):
            kind, function = "property", member.fget if isinstance(member, property) else member.func
        else:
            kind, function = "method", getattr(member, "__func__", member)
        if inspect.isfunction(function) and is_ours(function) and not is_internal(cls, name):
            is_brief = name in CONTENTS["brief"].get(cls.__name__, "").split()
            members.append(Entry(kind, name, module, function, page, owner=cls, is_brief=is_brief))
    return members


def is_internal(cls: type, member: str) -> bool:
    return member in CONTENTS["internal"].get(cls.__name__, "").split()
