"""Raft on one card: the failure model, 14 rules, and the five properties that they guarantee.

card.toml     has the words; start here
contents.py   reads them
picture.py    shows the card with the rules that a student has found
"""
