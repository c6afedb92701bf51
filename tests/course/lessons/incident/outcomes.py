"""What the runs of lesson 10 must show."""


def answers(cluster, customer):
    return [str(visit.answer) for visit in cluster.world.customers.visits[customer]]


def ticket_holders(cluster):
    return [ticket.customer for ticket in cluster.world.customers.tickets()]


def leaders(cluster):
    return list(cluster.world.ghosts.leader_of.values())


def is_deposed_three_times(cluster):
    all_are_refused = all("not the leader" in answers(cluster, name)[0] for name in ("Ben", "Cleo", "Dan"))
    return all_are_refused and len(leaders(cluster)) == 3 and "etcd-1" not in leaders(cluster) and not cluster.leader


def keeps_its_leader(cluster):
    terms = {cluster[member].current_term for member in cluster}
    return terms == {1} and ticket_holders(cluster) == ["Ben", "Cleo", "Dan"]


def saves_bens_seat(cluster):
    return answers(cluster, "Eva") == ["sold out"] and not cluster.violations


SHOWS_THE_ANSWER = {"10-flapping": is_deposed_three_times, "10-lost-sales": saves_bens_seat}
WHAT_IT_LEADS_TO = {}
WITHOUT_A_RUN = {}
