"""The paper of HTML outputs that have no script, such as the course map and the picture of a history.

A notebook's ink and paper may not belong together: in the dark themes of VS Code and Colab, text is pale, but Jupyter's
variable for paper is white. So each output takes only one of them from its page, and derives the other. A widget takes
the paper (`static/frame/theme.css`). These outputs inherit the ink, which works even in a notebook that is not trusted.
"""

_OPPOSITE_OF_INK = "lch(from currentColor clamp(12.7, (50 - l) * 100, 100) 0 0 / 1)"
"""White under dark text, and the grey of JupyterLab's dark theme under pale text."""

_TRANSLUCENT = "rgba(128,128,128,0.04)"


def paper_for(css_property: str) -> str:
    """Return CSS that sets a property, such as "fill", to the paper. Where that fails, the page shows through."""
    return f"{css_property}:{_TRANSLUCENT};{css_property}:{_OPPOSITE_OF_INK}"
