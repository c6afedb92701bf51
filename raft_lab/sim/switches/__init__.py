"""Turn rules off and on, by the names that the course gives them. This folder needs only the engine.

    rules.toml      each rule's name and text
    lesson_04.py    the clauses of that lesson's rules, and the servers that lack them
    clause_text.py  what we keep for each of these clauses
    names.py        finds a rule, a clause or its switch by any of its names
    switching.py    makes a class of servers with some switches, or with other quorums

The runs that show why a clause is needed are in the lessons' folders, because they need a `Cluster`.
"""
