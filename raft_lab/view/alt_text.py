"""Give a still picture a text for screen readers.

JupyterLab shows an SVG output as an image without a text, and only in a notebook that it trusts. It prefers HTML, and
always shows the images in that.
"""

import base64
from html import escape


def image_with_text(svg: str, text: str) -> str:
    """Return HTML that shows an SVG picture. Screen readers say the text instead."""
    image = base64.b64encode(svg.encode()).decode()
    return f'<img src="data:image/svg+xml;base64,{image}" alt="A still picture. {escape(text)}">'
