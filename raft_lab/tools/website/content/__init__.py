"""Write the pages of the site. `pages.py` is the entrance, and `../manual/` writes the manual."""
