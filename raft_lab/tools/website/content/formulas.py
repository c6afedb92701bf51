"""Draw the formulas in a page's Markdown as MathML, for which a browser needs no script and no network.

As in Jupyter, placeholders replace the formulas while the Markdown is rendered. Otherwise the bars of `$|Q|$` would
split a table's cell, and a formula's line that begins with a minus would start a list.
"""

import html
import re
from collections.abc import Callable

from math_core import LatexError, LatexToMathML

_CODE_OR_FORMULA = re.compile(
    r"""
    (?P<code> ^[ ]*(?P<fence>```+|~~~+)[^`\n]*\n.*?^[ ]*(?P=fence) | (?P<ticks>`++)[^\n]+?(?P=ticks)
            | <(?P<tag>code|pre)\b.*?</(?P=tag)> )
    | \\{1,2}(?P<dollar>\$)
    | (?:\$\$|\\\\\[) (?P<displayed>(?:(?!\n\s*\n)[^`])+?) (?:\$\$|\\\\\])
    | (?P<environment> \\begin\{(?P<name>\w+\*?)\}.*?\\end\{(?P=name)\} )
    | \\\\\( (?P<in_parentheses>[^`\n]+?) \\\\\)
    | \$ (?P<inline>(?>\\text\{[^{}\n]*\}|\\.|(?!\n\s*\n)[^$`\\])+) \$(?!\d)    # "$5 or $7" are prices
    """,
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)
_PLACEHOLDER = re.compile(r"RaftLabFormula(\d+)x")  # only letters and digits, which Markdown never changes
_WORDS_IN_A_FORMULA = re.compile(r"\\text\w*\{[^{}$]*\}")
_EQUIVALENTS = {
    r"(?<=\\\\)\[-?[\d.]+ ?[a-z]{2}\]": "",  # the converter would print the length in \\[2pt]
    r"\\[mh]box\b": r"\\text",
    r"\\text\{([^{}$]*)\$([^$]+)\$([^{}$]*)\}": r"{\\text{\1}\2\\text{\3}}",
    r"\\DeclareMathOperator(\*?)(\{\\\w+\})(\{[^{}]*\})": r"\\providecommand\2{\\operatorname\1\3}",
    r"\\(begin|end)\{split\}": r"\\\1{aligned}",
    r"\\begin\{eqnarray\*?\}": r"\\begin{darray}{rcl}",
    r"\\end\{eqnarray\*?\}": r"\\end{darray}",
}
"""Patterns of LaTeX that Jupyter draws and the converter does not, each with its replacement."""
_NUMBERED_ENVIRONMENT = re.compile(r"(\\(?:begin|end)\{(?:equation|align|alignat|gather|multline))\*?\}")


class Formulas:
    """The formulas of one page. A command that one of them defines works in all later ones.

    Args:
        warn: gets a sentence for each formula that cannot be drawn.
    """

    def __init__(self, warn: Callable[[str], None]) -> None:
        self._warn = warn
        self._found: list[re.Match[str]] = []
        self._converter = LatexToMathML(global_group=True, fancy_error=False, allow_unreliable_rendering=True)

    def hidden(self, markdown: str) -> str:
        """Return Markdown with a placeholder for each formula."""
        return _CODE_OR_FORMULA.sub(self._placeholder, markdown)

    def drawn(self, text: str) -> str:
        """Return HTML with MathML in place of the placeholders."""
        return self._replaced(text, self._as_mathml)

    def as_typed(self, text: str) -> str:
        """Return HTML with exactly what the placeholders have replaced. This is for code and addresses."""
        return self._replaced(text, lambda found: html.escape(found[0]))

    def as_words(self, text: str) -> str:
        """Return HTML with the formulas' LaTeX, without dollar signs. This is for titles, which have no markup."""
        return self._replaced(text, lambda found: html.escape(found["dollar"] or _latex_of(found)))

    def _placeholder(self, found: re.Match[str]) -> str:
        if found["code"]:
            return found[0]
        self._found.append(found)
        return f"RaftLabFormula{len(self._found) - 1}x"

    def _replaced(self, text: str, as_html: Callable[[re.Match[str]], str]) -> str:
        return _PLACEHOLDER.sub(lambda placeholder: as_html(self._found[int(placeholder[1])]), text)

    def _as_mathml(self, found: re.Match[str]) -> str:
        if found["dollar"]:
            return "$"
        latex = _for_the_converter(_latex_of(found))
        has_its_own_line = bool(found["displayed"] or found["environment"])
        try:
            return self._converter.convert_with_global_state(latex, displaystyle=has_its_own_line)
        except LatexError as error:
            self._warn(f"the formula {found[0]} cannot be drawn, so the page shows its source ({error})")
            return f"<code>{html.escape(found[0])}</code>"


def _for_the_converter(latex: str) -> str:
    """Return a notebook's formula in the part of LaTeX that the converter knows."""
    for pattern, replacement in _EQUIVALENTS.items():
        latex = re.sub(pattern, replacement, latex)
    if r"\tag" in latex and not _NUMBERED_ENVIRONMENT.search(latex):
        latex = rf"\begin{{equation}}{latex}\end{{equation}}"
    if r"\label" not in latex:  # Jupyter adds no numbers, and ours could repeat one that the author gave with \tag
        latex = _NUMBERED_ENVIRONMENT.sub(r"\1*}", latex)
    # LaTeX refuses the bare underscore in \text{commit_index}, but its meaning is clear.
    return _WORDS_IN_A_FORMULA.sub(lambda words: re.sub(r"(?<!\\)_", r"\\_", words[0]), latex)


def _latex_of(found: re.Match[str]) -> str:
    return found["displayed"] or found["environment"] or found["in_parentheses"] or found["inline"]
