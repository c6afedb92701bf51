from .picture import html as html, page as page, svg as svg
