"""Make a copy of the package in which all sentences have other words.

The letters of each plain word are shifted through the alphabet. The shift depends on the text, so a phrase that some
code searches for no longer fits the sentence. Lengths, names and gaps such as `{term}` stay the same.
"""

import ast
import re
import shutil
import string
import zlib
from pathlib import Path

from raft_lab import RULES
from raft_lab.course.clauses.catalogue import course_rules

MIN_WORDS = 4  # shorter texts without a full stop are usually names
WORD = re.compile(r"(?<!\S)[A-Za-z][a-z]*(?=[.,:;?]?(?:\s|$))")
GRAMMAR = re.compile(r"[.,:?']|\b(?:an?|the|is|it|its|not?|of|for|has|with|be)\b")  # a list of field names has none
CODE = re.compile(r"[=<|\\]|^\s*(?:from \S+ import|def|class) ", re.MULTILINE)  # Python, HTML or a regular expression
TOML_TEXT = re.compile(r'"""(?s:.*?)"""|"(?:[^"\\\n]|\\.)*"')
NOT_OUR_SENTENCES = {"readers", "solutions.toml", "earlier_cells.toml"}  # other programs' logs, and Python
RULE_NAMES = {rule.name for rule in RULES}
RULE_NAMES |= {name for rule in course_rules() for c in rule.clauses for name in (rule.name, c.name, rule.name_of(c))}
RULE_TEXTS = "\n".join(rule.text for rule in course_rules())  # their words are also the names of their clauses


def is_sentence(text: str) -> bool:
    """Return whether a text is a sentence or a long part of one, and neither code nor a rule's name or words."""
    if text in RULE_NAMES or text in RULE_TEXTS or CODE.search(text) or not GRAMMAR.search(text):
        return False
    words = [word for word in WORD.findall(text) if word.islower()]
    return len(words) >= MIN_WORDS or (len(words) > 1 and text.endswith("."))


def reworded(text: str) -> str:
    """Return the text with other words."""
    letters = string.ascii_lowercase
    shift = 1 + zlib.crc32(text.encode()) % (len(letters) - 1)
    table = str.maketrans(letters, letters[shift:] + letters[:shift])
    return WORD.sub(lambda word: word[0].translate(table), text)


class Rewording(ast.NodeVisitor):
    """Rewords the string literals of a module in place."""

    def visit_Constant(self, node: ast.Constant) -> None:
        if isinstance(node.value, str) and is_sentence(node.value):
            node.value = reworded(node.value)

    def visit_JoinedStr(self, node: ast.JoinedStr) -> None:
        parts = [part for part in node.values if isinstance(part, ast.Constant)]
        if is_sentence("{}".join(part.value for part in parts)):
            for part in parts:
                part.value = reworded(part.value)


def reworded_toml_text(quoted: re.Match[str]) -> str:
    text = quoted[0].strip('"')
    return quoted[0].replace(text, reworded(text)) if is_sentence(text) else quoted[0]


def copy_reworded(package: Path, copy: Path) -> None:
    """Copy the package's folder, and reword its Python and TOML files."""
    shutil.copytree(package, copy, ignore=shutil.ignore_patterns("__pycache__"))
    for path in (*copy.rglob("*.py"), *copy.rglob("*.toml")):
        if NOT_OUR_SENTENCES.intersection(path.relative_to(copy).parts):
            continue
        source = path.read_text(encoding="utf-8")
        if path.suffix == ".toml":
            source = TOML_TEXT.sub(reworded_toml_text, source)
        else:
            module = ast.parse(source)
            Rewording().visit(module)
            source = ast.unparse(module)
        path.write_text(source, encoding="utf-8")
