"""Read the file of `raft-lab grade --corrections`. `assignment/arithmetic/correcting.py` applies what is in it.

The file is a table like this one:

    student,task,points,reason
    Ada Lovelace,request-vote,4,The mistake is only in a comment
"""
