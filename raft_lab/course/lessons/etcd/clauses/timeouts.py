"""The clause of "Timeouts"."""

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, store_clause
from raft_lab.kv import Put
from raft_lab.sim.switches.clause_text import Line


def _repeat_a_put(s: StoreScript) -> None:
    put = s.cluster.propose(Put(b"colour", b"pink"))  # unlike etcd's client, `KV` would retry within a session
    s.deliver("S1", "S2").fail_over().show("Ada", "no reply").show("Jonas")
    s.moment(
        PanelCaption(
            "Ada puts “pink”, and gets no reply.",
            "Her member has crashed, but the put is committed all the same.",
            fact=not put.is_answered and s.contents() == {"colour": "pink"},
        )
    )
    s.show("Jonas", "has read", s.store.get("colour").kvs).store.put("colour", "green")
    s.moment(
        PanelCaption(
            "Jonas sees pink, and puts “green”.",
            "Ada is still waiting for her reply.",
            fact=s.contents() == {"colour": "green"},
        )
    )
    s.line(store=s.store)
    s.show("Ada", "done").judge(is_harmed=s.contents() != {"colour": "green"})
    s.moment(
        PanelCaption(
            "Ada times out, and only reads.",
            "Her put’s fate stays unknown. For a safe retry, she needs the condition of a transaction.",
            fact=not s.is_harmed,
        ),
        PanelCaption(
            "Ada times out, and repeats her put.",
            "etcd applies it a second time, after Jonas’s.",
            fact=s.contents() == {"colour": "pink"},
        ),
    )


CLAUSES = (
    store_clause(
        name="no blind repeat",
        words="must not simply send it again",
        struck=Line('store.get("colour")', 'store.put("colour", "pink")', "In a client’s code:"),
        script=_repeat_a_put,
        harm=OwnHarm("Jonas’s change is lost", "Jonas’s change stays"),
        condition="If Ada repeats her put",
        reason="etcd does not number its clients’ commands, so it cannot tell a repeat from a new put.",
    ),
)
