"""Make a course from an instructor's file of tasks, whose lessons are `raft_lab.course.Homework`s.

That file has solutions, so it stays with the instructor. For each lesson, we write a module with only the checks. The
students' notebooks, the grader and the sandbox all use this module, so they give the same verdicts.

    loading.py        reads the file, and makes the course; start here
    declared.py       runs the file, and finds the mistakes in its declarations
    pitfalls.py       finds the slips that Python accepts, such as a misspelled action
    checks_module.py  writes the module with the checks
    notebook.py       writes the notebook
    used_files.py     finds the modules and pictures that a notebook uses
    solutions.py      keeps the modules with solutions private
    modules.py        runs code as a module
    trial.py          tries each solution and each draft before a lesson is handed out or graded
    mutants.py        changes a solution in small ways, to see what its check does not notice
"""
