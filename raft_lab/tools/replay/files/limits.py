"""How much `replay` reads. `lessons/manual/reference/all-limits.md` lists these limits for users."""

MIB = 2**20

MAX_LINE_BYTES = 10 * MIB
MAX_LINES = 5_000_000  # in all logs together
MAX_TEXT_BYTES = 1024 * MIB  # in all logs together

MAX_FILES = 10_000  # in one folder with its subfolders, or in one archive with the archives in it
MAX_UNPACKED_BYTES = 2048 * MIB  # out of one file, summed over its layers
MAX_LAYERS = 8  # of archives and compressions within each other; a .tar.gz file has two
MAX_IN_MEMORY_BYTES = 32 * MIB  # of unpacked data; more goes into a temporary file

ONLY_LOGS = "Pass only the logs of the servers."  # the advice for an archive or a folder that is above a limit
