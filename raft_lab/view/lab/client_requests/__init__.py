"""What a picture must remember of a run, because no server does: who asked, who was answered, and who was harmed.

The record of a step follows from the record of its parent, so a step costs the same however long the run is.
"""
