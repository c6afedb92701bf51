"""What the scripts need in which a message ends before the place where two logs differ.

Our leader usually goes back exactly to that place, and sends everything after it. The paper also allows a leader that
goes back further, and sends less.
"""

SHORT_MESSAGES = ("one entry a message", "back up a whole term")
