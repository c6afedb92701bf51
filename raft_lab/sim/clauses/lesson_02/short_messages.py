"""What the scripts need in which a message ends before the place where two logs differ.

Our leader usually goes back exactly to that place, and sends everything after it. The paper also allows a leader that
goes back further, and sends less.
"""

SHORT_MESSAGES = ("one entry a message", "back up a whole term")
ONLY_WITH_SHORT_MESSAGES = (
    "This matters only if a message ends before the place where two logs differ. To see that, also turn on “one entry "
    "a message” and “back up a whole term”."
)
