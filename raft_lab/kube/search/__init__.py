"""Search all runs of an election for one in which two pods work at the same time, or a former leader can still write.

Read the modules in this order:

- `elector` and `pod` are the model: client-go's rules and a pod's faults, as values that can be compared.
- `search` visits every situation of two such pods.
- `replay` repeats a run of the model with the lab's pods, and `sentences` describes it.
- `student_functions` lets a student's functions take part.
- `answer` is the front door, `can_two_work`.
"""
