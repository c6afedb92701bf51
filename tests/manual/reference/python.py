"""Write the reference of the Python interface: python.md, and a page for each topic."""

import re

from manual.reference import markdown as md
from manual.reference.entries import CONTENTS, Entry, Page, all_entries, is_internal, python_pages
from manual.reference.links import address, links_on
from manual.reference.signatures import bare_parameters, literal, signature
from manual.reference.sources import is_ours, parse, source_of, source_of_attribute, written
from raft_lab.base.values import Value

INDEX = "python.md"


def pages() -> dict[str, list[str]]:
    """Return the blocks of each page."""
    return {INDEX: _index()} | {page.file: _page(page) for page in python_pages()}


def _index() -> list[str]:
    topics = [(f"[{page.title}]({page.file})", _topic(page)) for page in python_pages()]
    blocks = ["# Python reference", CONTENTS["text"].strip(), md.table(["Part", "Topic"], topics)]
    for package in CONTENTS["packages"]:
        exported = [entry for entry in all_entries() if entry.module == package and not entry.owner]
        exported.sort(key=lambda entry: (entry.name.lower(), entry.name))
        blocks += [f"## Names in `{package}`", _overview(exported, INDEX)]
    return blocks


def _topic(page: Page) -> str:
    return md.sentence(" ".join(page.text.split()).partition(". ")[0])


def _page(page: Page) -> list[str]:
    entries = [entry for section in page.sections for entry in section.entries if not entry.is_brief]
    way_back = f"The [Python reference]({INDEX}) lists all names."
    blocks = [f"# Python: {page.title}", f"{page.text.strip()} {way_back}", _overview(entries, page.file)]
    blocks.append("<!-- all tested in: tests/test_help.py -->")  # it runs the blocks with `>>>`
    for section in page.sections:
        blocks += [f"## {section.title}", section.text.strip()]
        blocks += _entries(section.entries, level=3)
    return blocks


def _entries(entries: list[Entry], level: int) -> list[str]:
    """Return a list of the brief entries, and then the others."""
    in_full = (block for entry in entries if not entry.is_brief for block in _entry(entry, level))
    return [md.bullets(_line(entry) for entry in entries if entry.is_brief), *in_full]


def _line(entry: Entry) -> str:
    """Return the item of a brief entry: how to call it, what it does, and where to import it from."""
    name = entry.name if entry.owner else entry.title
    is_called = entry.kind in ("method", "function", "class") and not _is_error(entry)
    call = f"{name}({', '.join(bare_parameters(entry.thing))})" if is_called else name
    text = md.inline(entry.docstring.summary, links_on(entry.page, entry))
    home = "" if entry.owner else f" It is in {md.code(entry.module)}."
    return f"{md.anchor(entry.anchor)}{md.code(call)}: {text}{home}"


def _is_error(entry: Entry) -> bool:
    return entry.kind == "class" and issubclass(entry.thing, Exception)


def _overview(entries: list[Entry], page: str) -> str:
    rows = [(md.code(entry.title, address(entry, page)), md.inline(_first_sentence(entry))) for entry in entries]
    return md.table(["Name", "Summary"], rows) if rows else ""


def _first_sentence(entry: Entry) -> str:
    """Return the first sentence of a docstring. If that is very short, the next one is part of the summary."""
    return re.split(r"(?<=.{24}[a-z)`]\.)\s+(?=[A-Z`])", entry.docstring.summary, maxsplit=1)[0]


def _entry(entry: Entry, level: int) -> list[str]:
    code = _declaration(entry)
    blocks = [md.heading(level, md.code(entry.title), entry.anchor)]
    if code:
        blocks.append(md.fenced(code, "py"))  # unlike a block of "python", it need not be valid code
    blocks += [*_explanation(entry), _related(entry, code)]
    members = [member for member in entry.members if not _is_plain_property(member)]
    if any(member.is_brief for member in members):
        blocks.append("**Methods**")
    return [*blocks, *_entries([*members, *entry.results], level + 1)]


def _declaration(entry: Entry) -> str:
    """Return how to import and call something."""
    importing = f"from {entry.module} import {entry.name}"
    if entry.is_result:
        return ""
    if entry.kind == "property":
        return f"{entry.title}: {_type_of(entry.owner, entry.name)}"
    if entry.kind == "method":
        return signature(entry)
    return importing if entry.kind == "constant" else f"{importing}\n\n{signature(entry)}"


def _explanation(entry: Entry) -> list[str]:
    """Return the parts of a docstring. Those about the constructor of a result are left out."""
    docstring, link = entry.docstring, links_on(entry.page, entry)
    arguments = [(md.code(name), text) for name, text in docstring.arguments.items()]
    errors = [(md.code(error, link(error)), text) for error, text in docstring.errors]
    blocks = md.paragraphs(docstring.text, link)
    if isinstance(entry.thing, dict):
        blocks.append(f"Its keys are {', '.join(map(md.code, entry.thing))}.")
    if not entry.is_result:
        blocks += _described("Arguments", arguments, link)
    if entry.kind == "class":
        blocks += _attributes(entry)
    if docstring.result:
        blocks.append(f"**Returns:** {md.inline(docstring.result, link)}")
    if not entry.is_result:
        blocks += _described("Raises", errors, link)
    if docstring.example and not entry.is_result:
        blocks += ["**Example**", *md.paragraphs(docstring.example, link)]
    return blocks


def _described(title: str, items: list[tuple[str, str]], link: md.Link) -> list[str]:
    if not items:
        return []
    return [f"**{title}**", md.bullets(f"{name}: {md.item(text, link)}" for name, text in items)]


def _is_plain_property(member: Entry) -> bool:
    """Return whether a member is a property whose explanation fits into a list."""
    docstring = member.docstring
    has_more = docstring.example or docstring.errors or docstring.result or docstring.text != docstring.summary
    return member.kind == "property" and (member.is_brief or not has_more)


def _attributes(entry: Entry) -> list[str]:
    """List the fields of a class, also inherited ones, and its properties."""
    fields = {}
    for cls in filter(is_ours, entry.thing.__mro__):
        is_explained_elsewhere = cls is not entry.thing and any(other.thing is cls for other in all_entries())
        if is_explained_elsewhere:
            break
        if cls is not Value and (docstring := source_of(cls).docstring):
            for name, text in parse(docstring.value).attributes.items():
                fields.setdefault(name, text)
    items = [_field(entry, name, text) for name, text in fields.items() if not is_internal(entry.thing, name)]
    for member in filter(_is_plain_property, entry.members):
        text = md.inline(member.docstring.text, links_on(entry.page, member))
        items.append(f"{md.anchor(member.anchor)}{_with_type(entry, member.name)}: {text}")
    return ["**Attributes**", md.bullets(items)] if items else []


def _field(entry: Entry, name: str, text: str) -> str:
    """Describe a field. A number that a subclass may override is in no signature, so it is given here."""
    item = f"{_with_type(entry, name)}: {md.item(text, links_on(entry.page, entry))}"
    value = getattr(entry.thing, name, None)
    return f"{item} Default: {md.code(literal(value))}." if type(value) is int else item


def _with_type(entry: Entry, name: str) -> str:
    annotation = _type_of(entry.thing, name)
    if not annotation:
        return md.code(name)
    targets = _types_in(annotation, entry)
    return f"{md.code(name)} ({md.code(annotation, next(iter(targets.values())) if len(targets) == 1 else None)})"


def _type_of(cls: type, name: str) -> str:
    attribute = source_of_attribute(cls, name)
    return written(attribute.annotation) if attribute else ""


def _types_in(code: str, entry: Entry) -> dict[str, str]:
    """Return the addresses of the classes that some code names."""
    link = links_on(entry.page, entry)
    names = re.findall(r"(?<![\w.'])[A-Z]\w+", code)
    return {name: link(name) for name in names if link(name)}


def _related(entry: Entry, code: str) -> str:
    """Link to a class's base, and to the types in a signature, because a block of code cannot have links."""
    sentences = []
    if entry.kind == "class":
        bases = [other for cls in entry.thing.__mro__[1:] for other in all_entries() if other.thing is cls]
        if names := [md.code(base.name, address(base, entry.page)) for base in bases]:
            listed = " and ".join(filter(None, [", ".join(names[:-1]), names[-1]]))
            sentences.append(f"It is a subclass of {listed}.")
    in_the_call = code.removeprefix(entry.title).partition(" -> ")[0]
    is_result_explained = entry.docstring.result or entry.results
    if types := _types_in(in_the_call if is_result_explained else code.removeprefix(entry.title), entry):
        sentences.append(f"See also {', '.join(md.code(name, target) for name, target in types.items())}.")
    return " ".join(sentences)
