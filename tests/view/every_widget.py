"""One widget of each class and of each picture. This module needs only raft_lab, so any kernel can run it."""

from __future__ import annotations

import pkgutil
from importlib import import_module

from raft_lab import Cluster, examine, explore, play
from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.course import FIGURE_8_RUN, INCREMENT, ask, practice, quiz_puzzle, rule, rule_card, safe_or_not
from raft_lab.course.examining.examination import picture_for
from raft_lab.course.lessons.breaking.pictures import pictures
from raft_lab.course.lessons.breaking.pictures.fuzz_chart import FuzzChart
from raft_lab.course.lessons.breaking.pictures.search_chart import chart
from raft_lab.course.lessons.clients.pictures.leases import lease_picture
from raft_lab.course.lessons.election.pictures.majorities import two_majorities_picture
from raft_lab.course.lessons.relatives.pictures.pair import side_by_side
from raft_lab.course.lessons.relatives.pictures.quorum_grid import quorum_grid
from raft_lab.course.pictures.programs.widget import workbench_of
from raft_lab.course.quiz.codes import PuzzleCode, content_of
from raft_lab.course.scenes import (
    clients,
    compaction,
    design,
    etcd,
    incident,
    kubernetes,
    membership,
    proof,
    replication,
)
from raft_lab.game.personal.puzzle import PersonalPuzzle
from raft_lab.kv import KV, KVServer, Put
from raft_lab.view.assets import entries_in
from raft_lab.view.site import Site
from raft_lab.view.widget import Picture, Widget


def widget_classes() -> set[type[Widget]]:
    """Return all classes of widgets that have a script."""
    found = set()
    for folder in ("raft_lab.view", "raft_lab.course"):
        for module in pkgutil.walk_packages(import_module(folder).__path__, f"{folder}."):
            found |= {value for value in vars(import_module(module.name)).values() if isinstance(value, type)}
    return {kind for kind in found if issubclass(kind, Widget) and hasattr(kind, "_esm")}


def picture_scripts() -> set[str]:
    """Return the scripts that a `Picture` can have."""
    scripts = set(entries_in(PACKAGE / "course"))
    return scripts - {kind._esm.entry for kind in widget_classes()}


def _forgets_the_count(key):
    yield Put(key, "1")


def every_widget() -> list[Widget]:
    quiz_code = PuzzleCode(1, "quiz", "ada", "seal", content_of(PersonalPuzzle.read("old-leader||ticket:Ben:S2")))
    store = KV(Cluster(3, server=KVServer))
    widgets = [
        Cluster(3).lab(),
        Cluster(3).lab(show="code"),
        side_by_side({"one": Cluster(3), "other": Cluster(3)}),
        FIGURE_8_RUN.play(),
        play(1),
        quiz_puzzle(code=str(quiz_code)),
        ask("10-three"),
        design.rent_servers(),
        FuzzChart(),
        lease_picture(),
        quorum_grid(2),
        practice(seed=1),
        practice("follower", seed=1),
        safe_or_not(seed=1),
        picture_for(examine("5 6 7 / 5 8 / 5 8")),
        rule_card(),
        rule("Joint consensus: each list"),
        chart(explore(Cluster(1), term=1)),
        two_majorities_picture(),
        compaction.ada_cuts_the_log(),
        membership.ada_adds_a_step(),
        membership.newcomers_copy_the_log(),
        clients.monday(),
        clients.a_reply_reaches_s1(),
        Site(store),
        etcd.a_page_on_raft(),
        etcd.the_past_of(store),
        etcd.the_last_rehearsal(),
        workbench_of(INCREMENT._run_of_programs(INCREMENT.check(_forgets_the_count), _forgets_the_count, 0)),
        incident.checkout_hangs(),
        incident.the_mailer_reconnects(),
        kubernetes.the_demo_of_the_talk(),
        kubernetes.three_pods_and_a_printer(),
        kubernetes.a_pause_uses_up_the_gap(),
        kubernetes.the_fence(),
        kubernetes.the_whole_stack(),
        pictures.ravis_bugs(),
        pictures.ravis_test("one vote per term", "durable vote", "current-term commit"),
        proof.nine_tricks(),
        proof.five_lines(),
        replication.why_no_leader_loses_the_order(),
    ]
    # anywidget gives each widget a subclass of its own, with the same name.
    missing = {kind.__name__ for kind in widget_classes()} - {type(widget).__name__ for widget in widgets}
    missing |= picture_scripts() - {widget.script for widget in widgets if isinstance(widget, Picture)}
    assert not missing, f"add a widget of these classes and scripts: {sorted(missing)}"
    return widgets
