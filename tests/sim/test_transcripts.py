"""The transcripts show today's words, and renewing them does not hide swapped names."""

from dataclasses import replace

import pytest

from raft_lab import Cluster
from sim import gaps, transcribing
from sim.caption_reading import misnamed
from sim.told import S1
from sim.transcribing import FOLDER, SCENES, recorded, renew_transcripts, transcript

RENEW = "Run `python -m renew --transcripts` in the folder tests, and read the changes with `git diff`."
THANKS = "thanks.headline: {server} thanks {peer}.\n"


@pytest.mark.parametrize("scene", SCENES)
def test_a_scene_is_told_as_in_its_transcript(scene):
    assert transcript(scene).splitlines() == recorded(scene).splitlines(), RENEW


def test_every_gap_is_where_it_was_recorded():
    assert gaps.templates().splitlines() == recorded("gaps").splitlines(), RENEW


def test_no_transcript_is_left_over():
    assert {file.stem for file in FOLDER.glob("*.txt")} == {"gaps", *SCENES}


@pytest.fixture
def renew_with(tmp_path, monkeypatch):
    """Return a function that renews a record of `THANKS`, which has the line ends of Windows."""
    (tmp_path / "gaps.txt").write_text(THANKS, encoding="utf-8", newline="\r\n")
    monkeypatch.setattr(transcribing, "SCENES", {})

    def renew(template):
        monkeypatch.setattr(gaps, "templates", lambda: f"thanks.headline: {template}\n")
        return renew_transcripts(tmp_path), recorded("gaps", tmp_path)

    return renew


@pytest.mark.parametrize("swapped", ["{peer} thanks {server}.", "Now {peer} thanks {server}!", "{peer} thanks {peer}."])
def test_swapped_names_are_not_renewed(renew_with, swapped, capsys):
    assert renew_with(swapped) == (False, THANKS)
    assert swapped in capsys.readouterr().out


@pytest.mark.parametrize(
    ("reworded", "needs_a_look"),
    [
        ("{server} is grateful to {peer}.", False),
        ("It thanks {peer}.", False),
        ("{peer} gets {server}'s thanks.", True),
    ],
)
def test_new_words_are_renewed_and_a_new_order_is_pointed_out(renew_with, reworded, needs_a_look, capsys):
    assert renew_with(reworded) == (True, f"thanks.headline: {reworded}\n")
    assert (reworded in capsys.readouterr().out) == needs_a_look


def test_a_misspelled_gap_is_not_renewed_but_a_new_one_is(renew_with):
    assert renew_with("{server} is grateful to {pere}.") == (False, THANKS)
    assert renew_with("{server} is grateful in term {term}.")[0]


def test_deleting_the_record_does_not_let_a_swap_through(renew_with, tmp_path):
    (tmp_path / "gaps.txt").unlink()
    assert renew_with("{peer} thanks {server}.") == (False, "")


def test_other_line_ends_are_no_change(renew_with, capsys):
    assert renew_with("{server} thanks {peer}.") == (True, THANKS)
    assert capsys.readouterr().out == ""


def test_a_caption_that_mistakes_the_sender_for_the_receiver_is_noticed():
    cluster = Cluster(3)
    cluster.timeout("S1")
    step = cluster.deliver("S1", "S2")
    swapped = S1.votes(candidate="S2").headline
    assert misnamed(step.sentence, step.action) == []
    assert misnamed(replace(step.sentence, headline=swapped), step.action) == [swapped]
