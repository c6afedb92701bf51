"""How much `replay` reads. `lessons/manual/limits.md` lists these limits for users."""

MIB = 2**20

LONGEST_LINE_BYTES = 10 * MIB
MOST_LINES = 5_000_000  # in all logs together
MOST_TEXT_BYTES = 1024 * MIB  # in all logs together

MOST_FILES = 10_000  # in one folder with its subfolders, or in one archive with the archives in it
MOST_UNPACKED_BYTES = 2048 * MIB  # out of one file, including the parts that are not logs
MOST_LAYERS = 8  # of archives and compressions within each other; a .tar.gz file has two
LARGEST_ZIP_IN_MEMORY_BYTES = 128 * MIB  # the list of a zip's files is at its end, so it cannot be read as a stream

ONLY_LOGS = "Pass only the logs of the servers."  # the advice for an archive or a folder that is above a limit
