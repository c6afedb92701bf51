"""The runs of the questions that only earlier editions of lesson 09 ask."""

from raft_lab import Cluster
from raft_lab.course.runs.lesson_09 import _let_cleo_try_bens_seat
from raft_lab.sim.scenarios import Director


def store_everywhere_and_ask(cluster: Cluster) -> None:
    """Both followers store Ben's order, but their replies are lost. Then Mia loads the map from S2."""
    Director(cluster).deliver("S1", "S2").deliver("S1", "S3").lose_all()
    cluster.ask("Mia", seat=14, server="S2", how="local")


def rush_the_timer_of_s3(cluster: Cluster) -> None:
    """S3 starts two elections and deposes S1, but gets no vote. S2 wins, and refuses Cleo the sold seat."""
    Director(cluster).elect("S3", "S1", "S2", tries=2).elect("S2", "S1", "S3")
    _let_cleo_try_bens_seat(cluster, "S2")
