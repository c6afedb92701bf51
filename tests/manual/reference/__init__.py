"""Generate lessons/manual/reference from the code. In the folder tests, run `python -m manual.reference`.

    contents.toml    which names each page of the Python interface has; a new public name goes here
    entries.py       the classes, functions and members that these names stand for
    sources.py       their docstrings and annotations, as griffe reads them
    signatures.py    a signature, as users would write the call
    links.py         which entry a name in a docstring means
    markdown.py      plain text as Markdown
    python.py        python.md and python-*.md
    commands.py      commands.md, from the argument parser and commands.toml
    catalogs.py      rules.md, invariants.md and scenarios.md
    other_checks.py  what invariants.md says about checks that are in no list
    pages.py         all pages, by file name

To change a page, change the docstring or the help text that it comes from.
"""
