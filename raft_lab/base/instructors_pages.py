"""The pages among the lessons that students do not get, because they give answers away."""

import re

INSTRUCTORS_PAGE = "for-instructors.md"
NOT_FOR_STUDENTS = (INSTRUCTORS_PAGE, "your-own-tasks.md")

LINK = re.compile(r"(Teaching a course\? See|Instructors can) \[[\w ]+\]\(for-instructors\.md[^)]*\)[\w ]*\.")
"""The sentence in a lesson that leads to the page for instructors."""
