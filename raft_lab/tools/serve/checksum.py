"""A checksum of all rows of an SQLite file, which notices a changed, a missing and an extra row.

It is the sum of the rows' CRCs, in the only row of the table `checksum`. Triggers add each new row and subtract each
deleted one, so a write costs no more in a large file, and the sum changes in the same transaction as the rows.
Replace a row with `INSERT OR REPLACE`, because `UPDATE` has no trigger.
"""
# ruff: noqa: S608  only the names of our tables and of their columns go into SQL

import sqlite3
import zlib
from collections.abc import Iterable


def keep_up_to_date(db: sqlite3.Connection, tables: Iterable[str]) -> None:
    """Let each change that this connection makes to these tables change the stored checksum, if there is one."""
    db.create_function("crc", -1, _crc, deterministic=True)
    db.execute("PRAGMA recursive_triggers = ON")  # otherwise, a row that is replaced does not count as deleted
    db.execute("PRAGMA temp_store = MEMORY")
    for table in tables:
        for event, row, sign in (("INSERT", "NEW", "+"), ("DELETE", "OLD", "-")):
            db.execute(
                f"CREATE TEMP TRIGGER {table}_{event} AFTER {event} ON {table} "
                f"BEGIN UPDATE checksum SET value = value {sign} {_crc_in_sql(db, table, row)}; END"
            )


def stored(db: sqlite3.Connection) -> int | None:
    """Return the checksum that the file has, or None."""
    return next((value for (value,) in db.execute("SELECT value FROM checksum").fetchall()), None)


def computed(db: sqlite3.Connection, tables: Iterable[str]) -> int:
    """Read all rows of these tables, and return their checksum."""
    return sum(_crc(table, *row) for table in tables for row in db.execute(f"SELECT * FROM {table}"))


def _crc_in_sql(db: sqlite3.Connection, table: str, row: str) -> str:
    columns = db.execute("SELECT name FROM pragma_table_info(?)", (table,))
    values = ", ".join(f'{row}."{name}"' for (name,) in columns)
    return f"crc('{table}', {values})"


def _crc(*values: object) -> int:
    return zlib.crc32(ascii(values).encode())
