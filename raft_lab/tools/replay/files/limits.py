"""How much `replay` reads. `lessons/manual/reference/all-limits.md` lists these limits for users."""

MIB = 2**20

MAX_LINE_BYTES = 10 * MIB
MAX_LINES = 5_000_000  # in all logs together
MAX_TEXT_BYTES = 1024 * MIB  # in all logs together

MAX_FILES = 10_000  # in one folder with its subfolders, or in one archive with the archives in it
MAX_UNPACKED_BYTES = 2048 * MIB  # out of one file, including the parts that are not logs
MAX_LAYERS = 8  # of archives and compressions within each other; a .tar.gz file has two
MAX_ZIP_IN_MEMORY_BYTES = 128 * MIB  # the list of a zip's files is at its end, so it cannot be read as a stream

ONLY_LOGS = "Pass only the logs of the servers."  # the advice for an archive or a folder that is above a limit
