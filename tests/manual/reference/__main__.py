"""Write the pages of the reference that have changed, and delete those that are no longer generated."""

from manual.reference.pages import REFERENCE, generated_pages, stored_pages

generated, stored = generated_pages(), stored_pages()
for name, text in generated.items():
    if stored.get(name) != text:
        (REFERENCE / name).write_text(text, encoding="utf-8", newline="\n")
        print(f"Wrote {name}.")
for name in stored.keys() - generated.keys():
    (REFERENCE / name).unlink()
    print(f"Deleted {name}.")
