"""Widgets, still pictures, tables and charts of a cluster.

lab/                   the Python side of the lab: its requests, its frames, and its story about customers
static/                the scripts and styles of all widgets; bundler/ joins them
game/, elections/      the game's widget, and that of the pods
picture/               a cluster as a still picture, with the colours of palette.py; alt_text.py adds its text
values/, histories/    a value in a cell, and a history
tables.py, charts.py   pandas tables and plotly charts
questions.py, tours.py what a lab can ask, and how it leads a reader
"""
