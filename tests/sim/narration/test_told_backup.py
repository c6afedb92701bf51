"""What the reader is told about a primary and its backup."""

from raft_lab import Cluster, PrimaryAndBackup
from raft_lab.raft import Machine, Rejected
from raft_lab.sim.actions import Crash, Drop, Heartbeat, Partition, Pause, Propose, Restart, Timeout, Wake, Wipe
from raft_lab.sim.narration.narrator import opening
from sim.narration.prepared import after, append, as_if, caption, confirmation, explain, servers
from sim.told import CLUSTER, S1, S2, in_words, kinds, opens

SHOP = Cluster(2, server=PrimaryAndBackup).world
SALE = Propose("S1", "buy 14 Ben")
COPY = append("S1", "S2", 0, "0:buy_14_Ben")


def test_the_primary_sells_at_once_and_copies_only_real_sales():
    told = explain(SHOP, SALE)
    assert told.text == in_words(
        S1.client_asks(words="Ben orders seat 14"),
        S1.answers_alone(),
        S1.sends_sale(to="S2"),
        S1.client_hears(words="Ben gets his ticket for seat 14"),
    )
    assert kinds(explain(after(SHOP, SALE), Propose("S1", "buy 14 Cleo"))) == [
        "client_asks",
        "answers_alone",
        "client_hears",
    ]
    assert kinds(as_if(SHOP, Propose("S1", "a"), sends=[confirmation("S1", "S2", 0, 0)])) == ["stays_in_role"]


def test_a_refusal_blames_the_role_only_on_the_backup():
    assert explain(SHOP, Propose("S2", "buy 14 Ben")).reason == S2.client_asks(when="refuses_as_backup").reason
    assert explain(SHOP, Propose("S2", "a")).text == S2.shop_refuses(reason="S2 is only the backup").text
    assert (
        as_if(SHOP, SALE, answers=[Rejected(None)]).reason
        == S1.client_asks(when="shop_refuses", reason="it gives no reason").reason
    )
    assert as_if(SHOP, Propose("S2", "buy 14 Ben")).reason == S2.client_asks().reason


def test_a_copied_sale_is_new_known_or_in_conflict():
    assert explain(SHOP, COPY).text == S2.copies_sale(src="S1", seat="14", customer="Ben").text
    assert explain(after(SHOP, COPY), COPY).text == S2.knows_sale(seat="14", customer="Ben").text
    for owner in ("Ada", "Cleo"):
        before = after(SHOP, append("S1", "S2", 0, f"0:buy_14_{owner}"))
        assert explain(before, COPY).text == S2.keeps_own_sale(src="S1", seat="14", customer="Ben", owner=owner).text
        assert kinds(as_if(before, COPY, machine=Machine({"seat14": "Ben"}))) == ["copies_sale"]
    assert kinds(explain(SHOP, append("S1", "S2", 0, "0:a 0:buy_15_Dan 0:buy_14_Ben"))) == [
        "copies_sale",
        "copies_sale",
    ]
    assert kinds(as_if(SHOP, COPY)) == ["hears_primary"]


def test_heartbeats_repeat_a_sale_until_it_is_confirmed():
    sold, confirms = after(SHOP, SALE), confirmation("S2", "S1", 0, 1)
    assert explain(sold, Heartbeat("S1")).text == S1.sends_sales_again(to="S2").text
    assert explain(sold, confirms).text == S1.sale_confirmed(peer="S2").text
    assert explain(after(sold, confirms), confirms).text == S1.primary_is_answered(peer="S2").text
    assert explain(after(sold, confirms), Heartbeat("S1")).text == S1.primary_heartbeat(to="S2").text
    assert as_if(SHOP, Heartbeat("S1")).text == S1.stays_in_role(role="primary").text


def test_the_backup_takes_over_and_gives_way_again():
    assert explain(SHOP, Timeout("S2")).text == S2.takes_over(other="S1").text
    assert explain(SHOP, append("S1", "S2", 0)).reason == S2.hears_primary(when="resets_timer").reason
    both = after(SHOP, Timeout("S2"))
    assert explain(both, append("S1", "S2", 0)).text == in_words(
        S2.hears_primary(src="S1"), S2.is_backup_again(other="S1")
    )
    assert explain(both, append("S2", "S1", 0)).reason == S1.hears_primary(role="primary").reason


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
    assert step.sentence.reason == S1.takes_over_after(other="S2", ms=f"{step.time_ms:.0f}").reason


def test_faults_are_told_with_the_role_that_the_server_has_afterwards():
    sold = after(SHOP, SALE)
    assert explain(sold, Crash("S1")).text == S1.shop_crashes().text
    assert kinds(as_if(sold, Crash("S1"), machine=Machine())) == ["loses_data"]
    assert explain(after(sold, Crash("S1")), Restart("S1")).text == S1.shop_restarts(role="backup").text
    assert kinds(explain(after(sold, Crash("S1")), Wipe("S1"))) == ["shop_wiped"]
    assert kinds(explain(sold, Pause("S1"))) == ["pause"]
    assert explain(after(sold, Pause("S1")), Wake("S1")).text.endswith(S1.shop_wakes(role="primary").text)


def test_the_cable_is_told_without_the_words_and_rules_of_raft():
    cut = explain(SHOP, Partition((servers("2"), servers("1"))))
    assert (cut.text, cut.rule, kinds(cut)) == (CLUSTER.cut(src="S1", dst="S2").text, "", ["cut"])
    assert caption(cut) == CLUSTER.cut(when="has_one_cable", ends="S1 and S2").caption
    for message, called in [(COPY, "S1's copy of its sales"), (append("S1", "S2", 0), S1.message("Heartbeat"))]:
        assert explain(SHOP.plus([message]), Drop(message)).text == CLUSTER.drop(what=called, dst="S2").text
    reply = confirmation("S2", "S1", 0, 1)
    assert (
        explain(SHOP.plus([reply]), Drop(reply)).text
        == CLUSTER.drop(what=S2.message("AppendEntriesReply"), dst="S1").text
    )


def test_the_story_begins_only_with_one_primary_and_no_customer():
    assert opening(SHOP, {}).text == opens("with_backup")
    assert opening(SHOP, {}).reason == S1.opens_with_backup(backup="S2").reason
    assert opening(after(SHOP, Crash("S1"), Timeout("S2")), {}).reason == S2.opens_with_backup(backup="S1").reason
    for event in (SALE, Timeout("S2"), Crash("S1")):
        assert opening(after(SHOP, event), {}).headline == CLUSTER.opens_later_with_backup().headline
