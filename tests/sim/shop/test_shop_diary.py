"""The customers' diary and the harms in it, from events and visits that are written down directly."""

from dataclasses import replace

import pytest

from raft_lab import Command, Entry, Ticket
from raft_lab.base.values import FrozenMap
from raft_lab.raft import Machine
from raft_lab.raft.state import Accepted, Applied, ClientRequest, Compact, ReadDone, ReadRequest, Rejected
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS
from raft_lab.sim.shop.customers import (
    NO_CUSTOMERS,
    Customers,
    Status,
    Visit,
    changed_visits,
    new_diary,
    ticket_holders,
)
from raft_lab.sim.shop.harms import harms_in
from raft_lab.sim.shop.orders import Order
from raft_lab.sim.shop.promises import PAID_TWICE, TOLD_FREE, TWO_TICKETS, UNKNOWN_AT_THE_DOOR
from sim.made_up_states import history, log_of, server, step

WAITING, ANSWERED, REFUSED, CUT_OFF, LEFT = Status


def visit(op, answer=None, at="S2", **fields) -> Visit:
    return Visit(Order(*op.split()), at, **{"status": WAITING if answer is None else ANSWERED, **fields}, answer=answer)


def bought(seat, customer="Ben", payments=1, **fields) -> Visit:
    return visit(f"buy any {customer}", Ticket(seat, customer, payments), **fields)


def diary_of(*visits, **earlier_orders) -> Customers:
    by_name = {one.customer: tuple(other for other in visits if other.customer == one.customer) for one in visits}
    return Customers(FrozenMap(by_name), earlier_orders=FrozenMap(earlier_orders))


def sends(diary, op, client="", seq=0, *, at="S2", reply=None) -> Customers:
    return diary.observe(at, ClientRequest(op, client, seq), (Accepted(index=5, term=3) if reply is None else reply,))


def statuses(diary):
    return [one.status for one in diary.all_visits()]


def test_a_diary_is_empty_only_without_visits_sessions_and_earlier_orders():
    assert (bool(NO_CUSTOMERS), repr(NO_CUSTOMERS)) == (False, "no customers yet")
    assert all([diary_of(bought(14)), diary_of(Ben=1), sends(NO_CUSTOMERS, "", "ben")])


def test_a_diary_prints_each_answer_or_else_how_far_the_visit_has_got():
    diary = diary_of(bought(14), visit("ask 15 Cleo"), visit("buy 15 Dan", "not the leader", status=REFUSED))
    lines = ["Ben at S2, buy any: ticket for seat 14", "Cleo at S2, ask 15: waiting", "Dan at S2, buy 15: refused"]
    assert repr(diary).splitlines() == lines


def test_a_customer_is_expected_until_the_first_visit():
    diary = diary_of(bought(14), bought(15), bought(16)).expecting("Ben").expecting("Cleo")
    assert diary.expected == ("Cleo",)
    assert [diary.latest(name) for name in ("Ben", "Cleo", "Dan")] == [bought(16), None, None]


def test_customers_have_one_ticket_for_each_seat_and_only_those_in_their_own_name():
    foreign = [visit("buy 15 Cleo", Ticket(15, name)) for name in ("Ben", "Dan")]
    diary = diary_of(bought(14), bought(14, payments=2), bought(14, "Cleo"), *foreign, visit("buy 16 Cleo", "sold out"))
    assert diary.tickets() == [Ticket(14, "Ben"), Ticket(14, "Cleo")]
    assert (diary.tickets("Cleo"), diary.tickets("Dan")) == ([Ticket(14, "Cleo")], [])
    assert [ticket_holders(diary, seat) for seat in ("14", "15", "16")] == [2, 0, 0]


def test_news_are_the_answers_and_refusals_that_an_earlier_diary_lacks():
    refused, waits = visit("buy 17 Ben", "no", status=REFUSED), visit("buy any Ben")
    earlier = diary_of(bought(14), waits, waits)
    later = diary_of(bought(14), bought(15), replace(waits, status=LEFT), refused, bought(16), waits, bought(9, "Cleo"))
    assert later.told_since(earlier) == [bought(15), refused, bought(16), bought(9, "Cleo")]


def test_only_added_and_replaced_visits_have_changed():
    first, waits, cleo = bought(14), visit("buy any Ben"), bought(9, "Cleo")
    earlier, later = diary_of(first, waits, cleo), diary_of(first, bought(15), bought(16), cleo, bought(8, "Dan"))
    assert list(changed_visits(later, earlier)) == [bought(15), bought(16), bought(8, "Dan")]


def test_a_repeated_question_gets_the_next_free_number():
    question = Order("ask", "14", "Ben")
    assert next(NO_CUSTOMERS.names_for(question)) == "ask 14 Ben"
    names = diary_of(*(visit("ask 14 Ben", read=read) for read in ("ask 14 Ben", "ask 14 Ben (3)"))).names_for(question)
    assert [next(names), next(names)] == ["ask 14 Ben (2)", "ask 14 Ben (4)"]


def test_renaming_servers_does_not_rename_a_customer():
    diary = diary_of(visit("buy 14 S2"), visit("buy 14 Ben", at="S3"))
    assert diary.with_servers_renamed({"S2": "S1"}) == diary_of(
        visit("buy 14 S2", at="S1"), visit("buy 14 Ben", at="S3")
    )
    assert diary.with_servers_renamed({"S1": "S4"}) is diary


def test_a_visit_records_its_entry_and_how_often_its_session_was_opened():
    diary = sends(NO_CUSTOMERS, "buy 14 Ben")
    assert diary == diary_of(visit("buy 14 Ben", index=5, term=3))
    assert sends(diary, "buy 14 Ben", "ben", 0, reply=Rejected("S1")) is diary
    for openings in (1, 2):
        diary = sends(diary, "buy 15 Ben", "ben", 0)  # number 0 only opens the session
        assert (diary.openings, len(diary.visits["Ben"])) == ({"ben": openings}, 1)
    expected = visit("buy 15 Ben", index=5, term=3, client="ben", seq=7, opening=2)
    assert sends(diary, "buy 15 Ben", "ben", 7).latest("Ben") == expected


def test_other_commands_reads_and_events_leave_no_trace():
    diary = diary_of(visit("buy 14 Ben", index=5))
    answers = (Applied(5, Command("set seat14 Ben"), "Ben"), ReadDone("r1", 5, {}))
    for event in (ClientRequest("set seat14 Ben"), ReadRequest("r1"), Compact()):
        assert diary.observe("S2", event, answers) is diary


def test_a_refused_question_has_the_reason_as_its_answer():
    diary = NO_CUSTOMERS.observe("S2", ReadRequest("ask 14 Ben"), (ReadDone("r1", 0, {}), Rejected("S1", "why not")))
    assert diary == diary_of(visit("ask 14 Ben", "why not", status=REFUSED, read="ask 14 Ben"))


def test_the_door_must_know_a_ticket_that_this_customer_has_for_this_seat():
    diary = diary_of(bought(15), bought(17), bought(16, "Cleo"), visit("show 15 Dan", client="door", seq=2))
    ops = ["show 15 Ben", "show 14 Ben", "show 16 Ben", "show 18 Ben", "buy 15 Ben"]
    assert [sends(diary, op).latest("Ben").after_sale for op in ops] == [True, False, False, False, False]
    for client, seq in (("door", 1), ("door", 2), ("door", 3), ("gate", 2)):
        is_repeated = (client, seq) == ("door", 2)  # so the door may give its stored reply
        assert sends(diary, "show 15 Ben", client, seq).latest("Ben").after_sale is not is_repeated


def test_only_a_strong_read_must_know_of_a_ticket():
    def must_know(seat, how):
        return diary_of(bought(14)).observe("S2", ReadRequest(f"ask {seat} Cleo", how), ()).latest("Cleo").after_sale

    assert [must_know(14, how) for how in ("read-index", "lease", "local")] == [True, True, False]
    assert not must_know(15, "read-index")


def test_a_crash_or_a_visit_elsewhere_ends_only_the_visits_that_wait_there():
    waiting = [visit("buy 14 Ben", at=name) for name in ("S1", "S2", "S3")]
    diary = diary_of(*waiting, bought(15), bought(16, at="S1"), visit("buy 14 Cleo", at="S1"))
    assert statuses(diary.after_crash("S2")) == [WAITING, CUT_OFF, WAITING, ANSWERED, ANSWERED, WAITING]
    assert statuses(sends(diary, "buy 17 Ben")) == [LEFT, WAITING, LEFT, ANSWERED, ANSWERED, WAITING, WAITING]


def test_an_answer_goes_to_the_latest_visit_that_waits_for_this_entry_at_this_server():
    meant = visit("buy 14 Ben", index=5, client="ben", seq=2)
    differences = [{"index": 4}, {"index": 6}, {"seq": 1}, {"seq": 3}, {"client": ""}, {"status": LEFT}]
    differences += [{"server": "S1"}, {"server": "S3"}, {"order": Order("buy", "15", "Ben")}]
    others = [replace(meant, **difference) for difference in differences]
    answer = Applied(5, Command("buy 14 Ben", "ben", 2), "sold out")
    told = replace(meant, status=ANSWERED, answer="sold out")
    assert diary_of(meant, meant, *others).observe("S2", Compact(), (answer,)) == diary_of(meant, told, *others)
    assert diary_of(*others).observe("S2", Compact(), (answer,)) == diary_of(*others)


def test_the_answer_to_a_read_goes_to_the_question_with_its_name():
    diary = diary_of(*(visit("ask 14 Ben", read=f"ask 14 Ben ({number})") for number in (3, 2, 4)))
    told = diary.observe("S2", Compact(), (ReadDone("ask 14 Ben (3)", 0, {"seat14": "Cleo"}),))
    assert [one.answer for one in told.all_visits()] == ["sold", None, None]


def test_a_new_diary_counts_each_sold_seat_and_each_order_in_the_logs_once():
    def with_log(name, entries, data):
        log = log_of("1-").append(*(Entry(term, Command(op)) for term, op in entries))
        return replace(server(name, machine=Machine(data)), log=log)

    shared = [(1, "buy any Cleo"), (1, "buy any Cleo"), (1, "show 14 Ben"), (1, "ask 14 Ben"), (1, "set x 1")]
    s1 = with_log("S1", [*shared, (1, "buy 15 Cleo")], {"seat14": "Dan", "x": "Ben"})
    s2 = with_log("S2", [*shared, (2, "buy 15 Cleo")], {"seat14": "Dan"})
    diary = new_diary([s1, s2, with_log("S3", [], None)])
    assert list(diary.earlier_orders.items()) == [("Cleo", 4), ("Dan", 1)]


# Harms

IN_SESSION = {"client": "ben", "seq": 1}
TURNED_AWAY = visit("show 14 Ben", "unknown ticket", after_sale=True)
CALLED_FREE = visit("ask 14 Noor", "free", after_sale=True)


def reported(earlier, *visits, answers=("any",)):
    """Return what the shop's invariants say about a step that adds these visits."""
    later = replace(diary_of(*earlier.all_visits(), *visits), earlier_orders=earlier.earlier_orders)
    change = step(server("S2"), None, history().with_customers(later), answers=answers, customers_before=earlier)
    return {promise.name: reason for promise in SHOP_INVARIANTS if (reason := promise.ask(change))}


@pytest.mark.parametrize(
    ("visits", "harm"),
    [
        ([bought(14, "Cleo"), bought(14)], (TWO_TICKETS, ("Ben", "Cleo"), "14", ())),
        ([bought(14), bought(15, "Cleo")], None),
        ([TURNED_AWAY], (UNKNOWN_AT_THE_DOOR, ("Ben",), "14", ("S2",))),
        ([replace(TURNED_AWAY, after_sale=False), replace(TURNED_AWAY, answer="welcome")], None),
        ([CALLED_FREE], (TOLD_FREE, ("Noor",), "14", ("S2",))),
        ([replace(CALLED_FREE, after_sale=False), replace(CALLED_FREE, answer="busy")], None),
        ([bought(14), bought(15, payments=2)], None),
        ([visit("buy 15 Ben"), bought(14)], None),
        ([bought(14, payments=2)], (PAID_TWICE, ("Ben",), "14", ())),
        ([bought(14, **IN_SESSION), bought(14, **IN_SESSION)], None),
        ([bought(14, **IN_SESSION), bought(15, **IN_SESSION)], (PAID_TWICE, ("Ben",), "15", ())),
        ([bought(14, **IN_SESSION), bought(15, payments=2, client="ben", seq=2)], None),
        ([bought(14, **IN_SESSION), bought(15, payments=2, client="other", seq=1)], None),
        ([bought(14, **IN_SESSION), bought(15, payments=2, opening=1, **IN_SESSION)], None),
        ([visit("buy any Ben", status=CUT_OFF), bought(15, payments=2)], None),
        ([visit("buy any Ben", status=REFUSED), bought(15, payments=2)], (PAID_TWICE, ("Ben",), "15", ())),
        ([visit("ask 14 Ben"), visit("show 14 Ben"), bought(15, payments=2)], (PAID_TWICE, ("Ben",), "15", ())),
    ],
)
def test_a_harm_is_found_in_the_diary_and_reported_in_the_step_that_causes_it(visits, harm):
    found = list(harms_in(diary_of(*visits)))
    assert [(one.invariant, one.victims, one.seat, one.servers) for one in found] == ([harm] if harm else [])
    reasons = reported(diary_of(*visits[:-1]), visits[-1])
    assert {name: (text, text.servers) for name, text in reasons.items()} == {
        one.invariant: (one.reason, one.servers) for one in found
    }
    assert reported(diary_of(*visits), replace(visits[-1], status=REFUSED)) == {}  # it is reported only once


def test_the_ticket_with_the_most_payments_shows_the_harm():
    [harm] = harms_in(diary_of(bought(15, payments=3), bought(14)))
    assert (harm.seat, harm.reason) == ("15", "Ben was charged for a seat without ordering it.")


def test_seats_from_before_the_diary_are_allowed_for():
    assert [len(list(harms_in(diary_of(bought(14, payments=count), Ben=2)))) for count in (3, 4)] == [0, 1]
    assert reported(diary_of(Ben=2), bought(14, payments=3)) == {}


def test_a_charge_turns_out_to_be_for_a_repeated_order_when_that_order_is_sent():
    earlier = diary_of(bought(14, payments=2, **IN_SESSION))
    assert "repeated an order" in reported(earlier, visit("buy any Ben", **IN_SESSION))[PAID_TWICE]


def test_a_harm_is_reported_among_harmless_answers():
    assert reported(NO_CUSTOMERS, bought(15), CALLED_FREE).keys() == {TOLD_FREE}


def test_a_step_without_answers_harms_nobody():
    assert reported(NO_CUSTOMERS, CALLED_FREE, answers=()) == {}


def test_each_promise_is_stated_in_a_sentence():
    assert all(promise.statement.endswith(".") and promise.section == "the shop" for promise in SHOP_INVARIANTS)
