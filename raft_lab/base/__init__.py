"""The lowest layer, which every other folder uses. It knows nothing about Raft.

values.py, shared_map.py     immutable values, and maps that share their past
showing.py, painters.py      a value as text, and how it finds its picture
errors.py, short_errors.py   our errors, and how a notebook shows them
guesses.py                   the advice in an error after a wrong guess at our API
words.py                     plurals and lists in sentences
files.py                     reading and writing whole files
cell_progress.py             the line that a slow cell shows
lessons_folder.py            where the lessons and the manual are
"""
