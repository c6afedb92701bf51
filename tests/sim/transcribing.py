"""Write the folder `transcripts`: what readers are told in some scenes, and the record of gaps.py."""

from collections.abc import Callable
from pathlib import Path

from raft_lab import Cluster, PaxosShop
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import relatives
from sim import gaps

FOLDER = Path(__file__).with_name("transcripts")


def first_steps() -> Cluster:
    """An election, a command, a read and a crash."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.propose("set x 1")
    cluster.deliver_all()
    cluster.read("S1")
    cluster.deliver_all()
    cluster.crash("S1")
    cluster.restart("S1")
    return cluster


SCENES: dict[str, Callable[[], Cluster]] = {
    "first_steps": first_steps,
    "sold_twice": scenarios.sold_twice,
    "healed_partition": scenarios.healed_partition,
    "figure_8_with_orders": scenarios.figure_8_with_orders,
    "moving_house": scenarios.moving_house,
    "stale_candidate_in_paxos": lambda: relatives.stale_candidate(PaxosShop),
}


def transcript(scene: str) -> str:
    """Return each step's headline, reason and full text, and each rule where it first appears."""
    paragraphs, rules = [], {""}
    for step in SCENES[scene]().history:
        told = step.sentence
        lines = [told.headline, f"  reason: {told.reason}", f"  text:   {told.text}"]
        if told.rule not in rules:
            rules.add(told.rule)
            lines.append(f"  rule:   {told.rule}")
        paragraphs.append("\n".join(lines) + "\n")
    return "\n".join(paragraphs)


def recorded(name: str, folder: Path = FOLDER) -> str:
    file = folder / f"{name}.txt"
    return file.read_text(encoding="utf-8") if file.exists() else ""


def renew_transcripts(folder: Path = FOLDER) -> bool:
    """Write the transcripts that have changed, unless gaps have been swapped or misspelled.

    Returns:
        Whether all transcripts are up to date now.
    """
    templates = gaps.templates()
    if not recorded("gaps", folder):
        print(f"Restore {folder / 'gaps.txt'} with Git. Without it, swapped names would go unnoticed.")
        return False
    if lines := gaps.misspelled(recorded("gaps", folder), templates):
        print("Repair this by hand: no code fills one of these gaps.", *lines, sep="\n  ")
        return False
    changes = gaps.changes(recorded("gaps", folder), templates)
    for old, new in changes:
        if gaps.is_swap(old, new):
            print(f"Repair this by hand: the same words have other gaps.\n  old: {old}\n  new: {new}")
            print(f"If the new text is right, delete the old line from {folder / 'gaps.txt'}.")
        elif gaps.is_reordered(old, new):
            print(f"Check who does what: the gaps come in another order.\n  old: {old}\n  new: {new}")
    if any(gaps.is_swap(old, new) for old, new in changes):
        return False
    for name, text in {"gaps": templates, **{scene: transcript(scene) for scene in SCENES}}.items():
        if text != recorded(name, folder):
            (folder / f"{name}.txt").write_text(text, encoding="utf-8", newline="\n")
            print(f"Renewed the transcript {name}.txt.")
    return True
