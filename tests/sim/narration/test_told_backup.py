"""What the reader is told about a primary and its backup."""

from raft_lab import Cluster, PrimaryAndBackup
from raft_lab.raft import Machine, Rejected
from raft_lab.sim.actions import Crash, Drop, Heartbeat, Partition, Pause, Propose, Restart, Timeout, Wake, Wipe
from raft_lab.sim.narration.narrator import opening
from sim.narration.prepared import after, append, as_if, caption, confirmation, explain, kinds, servers

SHOP = Cluster(2, server=PrimaryAndBackup).world
SALE = Propose("S1", "buy 14 Ben")
COPY = append("S1", "S2", 0, "0:buy_14_Ben")


def test_the_primary_sells_at_once_and_copies_only_real_sales():
    told = explain(SHOP, SALE)
    assert told.text == (
        "Ben orders seat 14 at S1. S1 answers at once and sends a copy of the sale to S2. "
        "Ben gets his ticket for seat 14."
    )
    assert kinds(explain(after(SHOP, SALE), Propose("S1", "buy 14 Cleo"))) == [
        "client_asks",
        "answers_alone",
        "client_hears",
    ]
    assert kinds(as_if(SHOP, Propose("S1", "a"), sends=[confirmation("S1", "S2", 0, 0)])) == ["stays_in_role"]


def test_a_refusal_blames_the_role_only_on_the_backup():
    assert explain(SHOP, Propose("S2", "buy 14 Ben")).reason == "S2 is only the backup, so it refuses."
    assert explain(SHOP, Propose("S2", "a")).text == "S2 refuses: S2 is only the backup."
    assert as_if(SHOP, SALE, answers=[Rejected(None)]).reason == "S1 refuses: it gives no reason."
    assert as_if(SHOP, Propose("S2", "buy 14 Ben")).reason == "S2 has not answered yet."


def test_a_copied_sale_is_new_known_or_in_conflict():
    assert explain(SHOP, COPY).text == "S2 copies S1's sale of seat 14 to Ben."
    assert explain(after(SHOP, COPY), COPY).text == "S2 already knows that seat 14 belongs to Ben."
    for owner in ("Ada", "Cleo"):
        before = after(SHOP, append("S1", "S2", 0, f"0:buy_14_{owner}"))
        assert explain(before, COPY).text == (
            f"S2 hears that S1 has sold seat 14 to Ben, but on S2 it belongs to {owner}."
        )
        assert kinds(as_if(before, COPY, machine=Machine({"seat14": "Ben"}))) == ["copies_sale"]
    assert kinds(explain(SHOP, append("S1", "S2", 0, "0:a 0:buy_15_Dan 0:buy_14_Ben"))) == [
        "copies_sale",
        "copies_sale",
    ]
    assert kinds(as_if(SHOP, COPY)) == ["hears_primary"]


def test_heartbeats_repeat_a_sale_until_it_is_confirmed():
    sold, confirms = after(SHOP, SALE), confirmation("S2", "S1", 0, 1)
    assert explain(sold, Heartbeat("S1")).text == "S1 sends S2 the sales that S2 has not confirmed."
    assert explain(sold, confirms).text == "S2 confirms that it has received S1's sales."
    assert explain(after(sold, confirms), confirms).text == "S1 receives S2's reply, which has no news."
    assert explain(after(sold, confirms), Heartbeat("S1")).text == "S1 sends a heartbeat to S2."
    assert as_if(SHOP, Heartbeat("S1")).text == "S1 remains a primary."


def test_the_backup_takes_over_and_gives_way_again():
    assert explain(SHOP, Timeout("S2")).text == (
        "S2's timer runs out before it hears from S1, so S2 takes over as primary."
    )
    assert explain(SHOP, append("S1", "S2", 0)).reason == "It resets its timer, and remains the backup."
    both = after(SHOP, Timeout("S2"))
    assert explain(both, append("S1", "S2", 0)).text == (
        "S2 receives S1's heartbeat. S2 leaves the selling to S1, and is the backup again."
    )
    assert explain(both, append("S2", "S1", 0)).reason == "It remains a primary."


def test_the_silence_before_a_takeover_begins_with_the_last_message_or_restart_of_that_server():
    def silence(*faults):
        cluster = Cluster(2, server=PrimaryAndBackup)
        cluster.heartbeat("S1")
        cluster.stall(7)
        for fault in faults:
            fault(cluster)
            cluster.stall(10)
        cluster.partition({"S1"})
        step = cluster.run_until(lambda cluster: cluster["S2"].is_leader)
        return step.time_ms - int(step.sentence.facts[0].data["ms"])

    heard, replied = (lambda c: c.deliver("S1", "S2")), (lambda c: c.deliver("S2", "S1"))
    assert round(silence()) == 0
    assert round(silence(heard, replied)) == 7
    assert round(silence(heard, lambda c: c.crash("S2"), lambda c: c.restart("S2"))) == 27
    assert kinds(Cluster(2, server=PrimaryAndBackup).timeout("S2").sentence) == ["takes_over"]


def test_the_first_server_counts_its_own_silence_when_it_takes_over_again():
    cluster = Cluster(2, server=PrimaryAndBackup)
    cluster.heartbeat("S1")
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.stall(20)
    cluster.deliver("S1", "S2")
    cluster.drop("S2", "S1")
    cluster.crash("S2")
    step = cluster.run_until(lambda cluster: cluster["S1"].is_leader)
    assert step.sentence.reason == f"It has heard nothing from S2 for {step.time_ms:.0f} ms."


def test_faults_are_told_with_the_role_that_the_server_has_afterwards():
    sold = after(SHOP, SALE)
    assert explain(sold, Crash("S1")).text == "S1 crashes. Its sales are safe on disk."
    assert kinds(as_if(sold, Crash("S1"), machine=Machine())) == ["loses_data"]
    assert explain(after(sold, Crash("S1")), Restart("S1")).text == "S1 restarts as a backup."
    assert kinds(explain(after(sold, Crash("S1")), Wipe("S1"))) == ["shop_wiped"]
    assert kinds(explain(sold, Pause("S1"))) == ["pause"]
    assert explain(after(sold, Pause("S1")), Wake("S1")).text.endswith("where it stopped, as a primary.")


def test_the_cable_is_told_without_the_words_and_rules_of_raft():
    cut = explain(SHOP, Partition((servers("2"), servers("1"))))
    assert (cut.text, cut.rule, kinds(cut)) == ("S1 and S2 can no longer reach each other.", "", ["cut"])
    assert caption(cut) == "The cable is cut. | No message gets through between S1 and S2, in either direction."
    for message, called in [(COPY, "copy of its sales"), (append("S1", "S2", 0), "heartbeat")]:
        assert explain(SHOP.plus([message]), Drop(message)).text == f"S1's {called} is lost on its way to S2."
    reply = confirmation("S2", "S1", 0, 1)
    assert explain(SHOP.plus([reply]), Drop(reply)).text == "S2's reply is lost on its way to S1."


def test_the_story_begins_only_with_one_primary_and_no_customer():
    assert opening(SHOP, {}).text == "The shop has 2 servers: one sells, and the other can take over."
    assert opening(SHOP, {}).reason == "S1 sells, and copies each sale to S2. If S1 falls silent, S2 takes over."
    assert opening(after(SHOP, Crash("S1"), Timeout("S2")), {}).reason.startswith(
        "S2 sells, and copies each sale to S1."
    )
    for event in (SALE, Timeout("S2"), Crash("S1")):
        assert opening(after(SHOP, event), {}).headline == "Two servers run the shop."
