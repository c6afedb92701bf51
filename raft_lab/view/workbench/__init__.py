"""The workbench: a lab that shows the code of each step, and answers "Why?". `cluster.lab(show="code")` opens it.

    session.py     adds the code to a lab's messages, and takes the workbench's requests; start here
    functions.py   the text of each function, which the browser gets once
    step_code.py   the lines and values of one step
    questions.py   turns a click on a value into an answer from `sim/why/`
    line_search.py finds the next step that runs a line

`static/workbench/types.d.ts` describes what they send.
"""
