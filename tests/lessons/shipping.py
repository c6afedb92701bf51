"""Record the code of the lessons in the package: `python -m lessons.shipping` in the folder `tests`."""

import json
import sys
import tomllib

import tomlkit

from raft_lab.base.lessons_folder import FREE_PLAY, original_lessons
from raft_lab.course.copies import shipped
from raft_lab.course.copies.notebook_files import source_of

HEADING = "# Written from the notebooks by `python -m lessons.shipping` in the folder tests. See shipped.py."


def stored_lessons():
    """Return the notebooks as they are in the repository, by name."""
    files = [*sorted(original_lessons().glob("[0-9][0-9]-*.ipynb")), original_lessons() / FREE_PLAY]
    return {file.stem: json.loads(file.read_bytes()) for file in files}


def record_of(lessons):
    lines = [HEADING]
    for name, notebook in lessons.items():
        lines += ["", f"[{name}]", f"order = {json.dumps([cell['id'] for cell in notebook['cells']])}"]
        for cell in notebook["cells"]:
            if cell["cell_type"] == "code":
                lines += ["", f"[[{name}.code]]", *_lines_of(cell)]
    return "\n".join(lines) + "\n"


def _lines_of(cell):
    yield f'id = "{cell["id"]}"'
    if cell["metadata"]:
        metadata = tomlkit.inline_table()
        metadata.update(cell["metadata"])
        yield f"metadata = {metadata.as_string()}"
    source = source_of(cell)
    as_typed = "'''" not in source
    yield f"source = '''\n{source}'''" if as_typed else f"source = {tomlkit.string(source).as_string()}"


def code_in(record):
    """Return a record without the order of the cells, because a teacher may add text without renewing it."""
    return {name: lesson["code"] for name, lesson in tomllib.loads(record).items()}


def main():
    lessons = stored_lessons()
    used = [name for name, book in lessons.items() if any(cell.get("execution_count") for cell in book["cells"])]
    if used:
        sys.exit(f"These lessons were run: {', '.join(used)}. Take your answers out of them, and clear their outputs.")
    shipped.FILE.write_text(record_of(lessons), encoding="utf-8")


if __name__ == "__main__":
    main()
