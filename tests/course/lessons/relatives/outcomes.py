"""What the runs of lesson 11 must show."""


def elects_s3_at_once(cluster):
    return cluster.leader == "S3" and cluster["S3"].current_term == 3


SHOWS_THE_ANSWER = {"11-split": elects_s3_at_once}
WHAT_IT_LEADS_TO = {}
WITHOUT_A_RUN = {}
