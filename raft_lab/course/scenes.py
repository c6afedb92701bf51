"""The scenes of the lessons: one module for each lesson, and one function for each cell that shows something.

    from raft_lab.course.scenes import start

    start.three_servers()

A scene sets the stage, so that its cell gives no answer away and needs no earlier cell. Each call begins afresh. Most
scenes return a `Lab`, whose attribute `cluster` lets you continue in code. To read how a scene is made, put `??` after
its name.
"""
