"""The pages among the lessons that are meant for instructors."""

import re

INSTRUCTORS_PAGE = "manual/teaching.md"
"""The page with which instructors begin."""
FORMER_INSTRUCTORS_PAGE = "for-instructors.md"
"""A signpost to the manual. In a folder that an earlier version made, this file has answers."""

NOT_FOR_STUDENTS = (FORMER_INSTRUCTORS_PAGE, "lecture-notes.md", "your-own-tasks.md")
"""The names of the pages that give answers away. No copy of the lessons has them, and neither has the site."""

ABOUT_TEACHING = (
    "teaching.md",
    "before-the-lecture.md",
    "grading.md",
    "gradebook.md",
    "grading-programs.md",
    "autograders.md",
    "fair-grades.md",
    "exams.md",
    "hosting.md",
    "your-own-lesson.md",
)
"""The names of the manual's other pages for instructors. They are public, but no assignment needs them."""

LINK = re.compile(r"[A-Z][\w ,?]{0,80}\[[\w ]+\]\((for-instructors|manual/teaching)\.md[^)]*\)[\w ]*\.")
"""The sentence in a lesson that leads to the page for instructors."""
