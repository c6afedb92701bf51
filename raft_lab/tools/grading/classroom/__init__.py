"""Read the instructor's tables: the class list, deadlines and corrections.

The files:

    tables.py         CSV files, as spreadsheets write them
    class_list.py     the students on the class list
    roster.py         which submission belongs to which of these students
    newer_list.py     how a newer class list is merged with the older one
    earlier_names.py  the names that students had on older lists
    name_order.py     given names, family names and suffixes
    finding.py        which student an instructor means
    dates.py          dates and times in all their forms
    deadlines.py      when files came, and the deadlines on the class list
    moodle_dates.py   the extensions and overrides in Moodle's worksheet
"""
