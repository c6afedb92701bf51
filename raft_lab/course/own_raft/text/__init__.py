"""Put the text of an answer into its section of `my_raft.py`. Nothing here runs a student's code.

layout.py    the file of a student who has passed nothing yet, and how its sections are found and replaced
answer.py    takes an answer apart: its methods, its helpers and its imports
renaming.py  gives a helper another name, if the file already uses that one
imports.py   adds the imports that the file lacks
joining.py   puts these together; start here
"""
