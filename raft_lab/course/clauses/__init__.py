"""The runs that show who is harmed if a reader strikes out a clause of a rule.

    catalogue.py    finds a rule or a clause, with its runs; their texts and switches are in `sim/switches/`
    clause.py       what we keep for a clause
    script.py       plays a clause's run, and notes its moments

Each lesson has its runs, and `pictures/strips/` draws them. README.md says how to add a clause.
"""
