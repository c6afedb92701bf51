from .picture import html as html, mimebundle as mimebundle, page as page, svg as svg
