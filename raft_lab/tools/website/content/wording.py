"""The words of a lesson on its page, where they differ from those in its notebook.

A notebook may say "Run the cell", but a page has no cells. Such a text cell has the page's words in its metadata,
which neither JupyterLab nor GitHub shows:

    "on_page": {"Run the cell to see": "Press **Check** to see"}

If someone rewords the sentence, the replacement no longer applies, and the page has the notebook's new words.
In the same way, a code cell can leave out the one part that needs pandas, which a page lacks.
"""

from typing import Any

from raft_lab.tools.website.errors import CannotPublish


def worded_for_page(cell: Any, lesson: str) -> str:
    """Return the source of a cell as its page shows it.

    Args:
        cell: the cell, as nbformat reads it.
        lesson: the name of its notebook, for the error message.

    Raises:
        CannotPublish: if the metadata is malformed.
    """
    text: str = cell.source
    replacements = cell.metadata.get("on_page", {})
    place = f'{lesson}, cell {cell.get("id", "without an id")}: the metadata "on_page"'
    if not isinstance(replacements, dict) or not all(isinstance(words, str) for words in replacements.values()):
        raise CannotPublish(f'{place} must look like {{"words in the notebook": "words on the page"}}')
    for in_notebook, on_page in replacements.items():
        text = text.replace(in_notebook, on_page)
    return text
