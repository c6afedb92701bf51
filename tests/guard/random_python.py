"""Write random functions that use much of Python, with side effects, errors, and lists that change.

Each expression whose value is worth checking stands between « and ». So a function has two versions: the plain one,
and a witness, which tells each such value to `tell` without any help from the lab.
"""

import linecache
import random
import textwrap

HELPERS = """
import contextlib
effects = []
def loud(value):
    effects.append(value)
    return value
class Flag:
    def __init__(self, number):
        self.number = number
    def __bool__(self):
        effects.append(("asked", self.number))
        return self.number % 2 == 1
def count(limit):
    for number in range(limit % 4):
        effects.append((yield number))
def relay(limit):
    yield from count(limit)
"""
NUMBERS = [
    *("«a»", "«b»", "2", "-1", "«len(«xs»)»", "«{number} + {number}»", "«loud({number})»", "«{number} // {number}»"),
    *("««xs»[{number} % 3]»", "««xs».pop()»", "««table».get({number}, 0)»", "«{number} if {test} else {number}»"),
    *("«+(«{number} and {number} or {number}»)»", "«sum({items})»", "«(lambda v: «v» + {number})({number})»"),
    *("«max({items}, key=lambda v: -«v», default=0)»", "«len(«f'{{«a»:>{{«b» % 3}}}}'»)»", "«inner({number})»"),
]
TESTS = [
    *("«{number} < {number}»", "«0 <= {number} < {number}»", "not {test}", "{test} and {test}", "{test} or {test}"),
    *("Flag({number})", "«xs»", "«any(«v» > {number} for v in {items})»", "«{number} in «xs»»"),
    "«bool(Flag({number}) and Flag({number}) or Flag({number}))»",
]
ITEMS = [
    *(
        "«xs[:]»",
        "«[{number}, *«xs»]»",
        "«[«v» * {number} for v in xs[:3] if {test}]»",
        "relay({number})",
        "{{3, 9, 1}}",
    ),
    "«[«v» + «w» for v in (1, 2) for w in range(«v»)]»",
]
SIMPLE = [
    *("a = {number}", "b += {number}", "a, b = {number}, {number}", "«xs».append({number})", "xs[0] -= {number}"),
    *("table[{number}] = {number}", "print({number})", "b: int = {number}", "assert {test}, {number}"),
    *(
        "later = («v» + «a» for v in «xs[:]»)\na += 1\nb = «sum(later)»",
        "if {test}: return {number}",
        "a = (b := «a») + 1",
    ),
]
COMPOUND = [
    "if {test}:\n{block}\nelif {test}:\n{block}\nelse:\n{block}",
    "for a in {items}:\n{block}\n    if {test}:\n        break\nelse:\n{block}",
    "while «fuel.pop()» and {test}:\n    if {test}:\n        continue\n{block}",
    "try:\n{block}\nexcept (ZeroDivisionError, IndexError) as error:\n{block}\nelse:\n{block}\nfinally:\n    loud(«a»)",
    "with contextlib.suppress(ArithmeticError):\n{block}",
    "match {number}, «xs»:\n    case 0, _: a = {number}\n    case b, [_, *rest] if {test}:\n    {one}\n"
    "    case (2, _):\n    {one}",
]


class Writer:
    """Fills in templates. Each {name} in one is another random part."""

    def __init__(self, seed):
        self._dice = random.Random(seed)
        self._depth = 0

    def __getitem__(self, name):
        if name in ("block", "one"):
            lines = self.statement() if name == "block" else self._filled(SIMPLE[:6])
            return textwrap.indent(lines, "    ")
        templates = {"number": NUMBERS, "test": TESTS, "items": ITEMS}[name]
        if self._depth > 3:
            templates = [each for each in templates if "{number}" not in each and "{test}" not in each]
            templates = [each for each in templates if "{items}" not in each]
        return f"({self._filled(templates)})"

    def statement(self):
        return self._filled(COMPOUND if self._depth < 2 and self._dice.random() < 0.5 else SIMPLE)

    def _filled(self, templates):
        self._depth += 1
        text = self._dice.choice(templates).format_map(self)
        self._depth -= 1
        return text


def random_function(seed):
    """Return the marked text of a cell that defines `run(a, b)`."""
    writer = Writer(seed)
    start = "xs, table, fuel = [4, 0, 7, 1], {1: 5}, [0] * 30 + [1, 1]\ndef inner(v):\n    return «v» - «b»"
    body = "\n".join([start, *(writer.statement() for _ in range(4)), "return «a», «xs», «table»"])
    return f"{HELPERS}def run(a, b):\n{textwrap.indent(body, '    ')}\n"


def plain_and_witness(marked):
    """Return both versions of a cell. The witness names each value by its line and its columns in the plain one."""
    plain, witness = [], []
    for number, line in enumerate(marked.splitlines(), start=1):
        text, told, starts = "", "", []
        for letter in line:
            if letter == "«":
                starts.append(len(text))
                told += "tell("
            elif letter == "»":
                told += f", {number}, {starts.pop()}, {len(text)})"
            else:
                text, told = text + letter, told + letter
        plain.append(text)
        witness.append(told)
    return "\n".join(plain) + "\n", "\n".join(witness) + "\n"


def run_as_cell(source, **names):
    """Run some code as a notebook does, and return its global names."""
    file = f"cell-{len(linecache.cache)}"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    names = {"__name__": "__main__", **names}
    exec(compile(source, file, "exec"), names)
    return names
