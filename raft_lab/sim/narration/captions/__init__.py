"""The caption under the lab's picture: one headline and one reason for each step.

A step's full text tells all its facts. Its caption tells the most important one, or the condition if that says more.

    captions.toml   the words, from the most important kind of fact to the least
    choice.py       which fact leads, and which of its texts fits
    details.py      what fills the gaps in the texts, besides the data of the fact
    paxos_details.py  the same for Paxos
    conditions.py   conditions that say more than the step, such as two leaders
    opening.py      the beginning of a run
    recorded.py     steps that were read from logs
"""
