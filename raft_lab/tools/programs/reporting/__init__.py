"""The parts of the report about a level.

reports.py     a run that goes wrong, in words
transcript.py  the lines that a program read and wrote in a step
standstill.py  what repeats if there is no progress, and which server is stuck
cost.py        the messages and bytes that a command takes
"""
