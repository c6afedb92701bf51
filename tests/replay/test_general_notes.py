"""A note explains the quoted words, and its advice does no harm."""

import re
from pathlib import Path

import pytest

from raft_lab.tools.replay.report.notes import MAX_NOTES, NOTES, note_for, note_paragraphs

pytestmark = pytest.mark.slow

LESSONS = Path(__file__).parents[2] / "lessons"
COMMAND = re.compile(r"`([^`]+)`")
READING_COMMANDS = {
    "cat /proc/PID/limits",
    "df -h",
    "df -i",
    "etcdctl endpoint hashkv --rev REVISION",
    "etcdctl endpoint status -w json",
    "etcdctl endpoint status -w table",
    "etcdctl member list",
    "getent hosts NAME",
    "iostat -x 1",
    "ip address show",
    "journalctl -k",
    "lslocks",
    "openssl verify -CAfile CA_FILE -untrusted FILE FILE",
    "openssl x509 -noout -dates -in FILE",
    "openssl x509 -noout -ext extendedKeyUsage -in FILE",
    "openssl x509 -noout -ext subjectAltName -in FILE",
    "operator raft list-peers -stale",
    "raft-lab lease FILE",
    "ss -ltn",
    "ss -ltnp",
    "vault status",
}


def test_explanations_name_only_commands_that_read():
    assert {command for note in NOTES for command in COMMAND.findall(note.text)} == READING_COMMANDS


def test_explanations_hide_no_command_or_repair_in_their_prose():
    change = re.compile(r"\b(?:\w+[cu]tl|operator|rm|remove|delete|restart|replace|add|stop|wipe)\b", re.IGNORECASE)
    assert [note.name for note in NOTES if change.search(COMMAND.sub("", note.text))] == []


def test_only_faults_that_the_log_names_have_a_repair():
    repaired = {note.name for note in NOTES if note.repair}
    assert repaired == {"log_too_short", "already_bootstrapped", "other_cluster", "disk_full", "quota"}


@pytest.mark.parametrize(
    "phrase", ["Was the raft log corrupted", "has already been bootstrapped", "cluster ID mismatch"]
)
def test_a_replaced_member_is_told_to_join_the_existing_cluster(phrase):
    # With its old flags, the member would compute its old id again, which the others reject.
    assert "--initial-cluster-state=existing" in note_for(phrase).repair


def test_no_note_suggests_a_disaster_recovery():
    recovery = re.compile(r"restor|recover|peers\.json|force-new-cluster|cluster-reset", re.IGNORECASE)
    assert [note.name for note in NOTES if recovery.search(note.text + note.repair)] == []


def test_each_phrase_chooses_its_own_note_and_is_repeated_in_it():
    for note in NOTES:
        for phrase in note.phrases:
            (paragraph,) = note_paragraphs([f"node-7: {phrase} (10.9.8.7)"])
            words = phrase.removesuffix(" (")
            assert paragraph.startswith(f'In general: "{words}" {note.text}')
            assert "node-7" not in paragraph


def test_the_lessons_exist():
    numbers = {path.name[:2] for path in LESSONS.glob("*.ipynb")}
    assert {note.lesson for note in NOTES if note.lesson} <= numbers


@pytest.mark.parametrize(
    ("quotation", "name"),
    [
        ("tocommit(40) is out of range [lastIndex(3)]. Was the raft log corrupted", "log_too_short"),
        ("alarm raised alarm=NOSPACE from=5ac1", "quota"),
        ("apply request took too long took=2µs error=etcdserver: no space", "quota"),
        ("etcdserver: no space left on device", "disk_full"),
        ("Failed to make RequestVote RPC to 10.9.8.7:8300: remote error: bad certificate", "tls_refused"),
        ("rejected connection error=tls: first record does not look like a TLS handshake", "not_tls"),
        ("raft: failed to contact quorum of nodes, stepping down", "steps_down"),
        ("publish error: etcdserver: request timed out", "cannot_publish"),
        ("dial tcp: lookup node-7 on 10.9.8.7:53: read: connection refused", "unknown_name"),
        ('"10.9.8.7" does not match any of DNSNames ["node-7"] (lookup node-7: no such host)', "certificate_lookup"),
        ("the member has been permanently removed from the cluster", "believes_removed"),
    ],
)
def test_the_most_specific_note_wins(quotation, name):
    assert note_for(quotation).name == name


@pytest.mark.parametrize(
    "quotation",
    [
        "alarm disarmed alarm=NOSPACE from=5ac1",
        "GET /health?exclude=NOSPACE failed",
        "could not read the key /registry/pods/nospace",
        "inotify_add_watch /var/lib/pods: no space left on device",
        "inotify_init: too many open files",
        "open raft.db: too many open files in system",
        "container stopped: ExitCode=2 OOMKilled=false",
        "panic: runtime error: index out of range [4] with length 4",
        "expiration: failed to renew lease: lease_id=database/creds/shop",
        "etcdserver: request timed out, leader transfer took too long",
    ],
)
def test_similar_words_with_another_meaning_get_no_note(quotation):
    assert note_paragraphs([quotation]) == []


def test_a_fault_comes_first_even_after_a_flood_of_other_errors():
    flood = ["broken pipe", "i/o timeout", "connection refused", "No cluster leader", "no route to host"] * 20
    paragraphs = note_paragraphs([*flood, "write raft.db: no space left on device"])
    assert len(set(paragraphs)) == len(paragraphs) == MAX_NOTES
    assert "Do not delete files in its data directory" in paragraphs[0]
