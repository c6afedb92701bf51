"""The rules of the course, the clauses that a reader can strike out, and the runs that show who is harmed then.

    rules.toml      each rule's name and text
    catalogue.py    finds a rule, a clause or its switch by any of its names
    clause.py       what we keep for a clause
    script.py       plays a clause's run, and notes its moments
    lesson_04/      one file for each rule, with its clauses

`view/strips/` draws the runs. README.md says how to add a clause.
"""
