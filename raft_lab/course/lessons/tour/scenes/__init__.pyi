from .core import (
    a_leader_crashes as a_leader_crashes,
    a_sale as a_sale,
    a_server_without_the_sale as a_server_without_the_sale,
    the_old_leader_returns as the_old_leader_returns,
    two_majorities as two_majorities,
)
from .forgetting import memory_and_disk as memory_and_disk
from .growing import a_question as a_question, five_voters as five_voters
from .own_rule import try_rule as try_rule
from .systems import (
    a_pod_freezes as a_pod_freezes,
    a_put as a_put,
    the_same_crash_twice as the_same_crash_twice,
    two_pods_race as two_pods_race,
    two_transactions as two_transactions,
)
