from .core import (
    a_leader_crashes as a_leader_crashes,
    a_sale as a_sale,
    a_server_without_the_sale as a_server_without_the_sale,
    the_old_leader_returns as the_old_leader_returns,
    two_majorities as two_majorities,
)
from .forgetting import memory_and_disk as memory_and_disk
from .growing import (
    a_question as a_question,
    a_snapshot as a_snapshot,
    both_lists as both_lists,
    five_voters as five_voters,
    one_new_list as one_new_list,
)
from .own_rule import try_rule as try_rule
from .systems import (
    a_frozen_pod as a_frozen_pod,
    a_page_that_watches as a_page_that_watches,
    a_pod_freezes as a_pod_freezes,
    a_put as a_put,
    get_then_put as get_then_put,
    one_transaction as one_transaction,
    the_record as the_record,
    the_same_crash_twice as the_same_crash_twice,
    three_pods as three_pods,
    two_pods_race as two_pods_race,
    two_transactions as two_transactions,
)
