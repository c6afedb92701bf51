"""Everything that a "Never" depends on, including the defaults that the user has not chosen."""

from math import inf

from raft_lab.kube.pods.guarded import TRANSITIONS
from raft_lab.kube.search.fences import SAMPLE_TOKENS
from raft_lab.kube.search.proof import Proof
from raft_lab.kube.search.question import Question, number

_NOT_ALLOWED = {
    "pauses": "no pod is paused",
    "cuts": "no pod is cut off from the API server",
    "slow_clocks": "all clocks run equally fast",
    "deleted_leases": "nobody deletes the Lease",
    "delayed_writes": "no write to the resource is delayed",
}


def about_faults(question: Question, proof: Proof) -> list[str]:
    """Return the assumptions that depend on which faults are allowed."""
    if proof.spare_s is None:
        return ["Nobody deletes the Lease."] if question.fence == TRANSITIONS else []
    allowed = question.allowed
    absent = [text for name, text in _NOT_ALLOWED.items() if not getattr(allowed, name)]
    if question.fence is None and not allowed.delayed_writes:
        absent.remove(_NOT_ALLOWED["delayed_writes"])
    faults = f"The only faults are {allowed}" if any(allowed) else "There are no faults"
    assumptions = [f"{faults}: {joined(absent, 'and')}."]
    if allowed.slow_clocks:
        assumptions.append("A slow clock runs at least at half speed.")
    if proof.spare_s < inf:
        assumptions.append(
            "Requests take no time, unless a cut holds them. "
            f"A slow API server uses up the {number(proof.spare_s)} s that are to spare."
        )
    return assumptions


def about_settings(question: Question, proof: Proof) -> list[str]:
    """Return the assumptions about the pods, which are the same for all faults."""
    assumptions = []
    if proof.spare_s is not None:
        assumptions += [_release(question), _timeout(question), _time_to_stop(question)]
        if question.settings.release_on_cancel and question.allowed.cuts:
            assumptions.append("client-go is version 0.31 or newer. With older ones, a release can be less safe.")
        assumptions.append("The elector ends when it gives up: it does not use Recovery, an option of client-go 0.38.")
        assumptions.append("No wall clock is set back, and only these pods write the Lease.")
    else:
        assumptions.append("Each write has the token from the write with which its own pod took the lease.")
        assumptions.append("The resource checks the token and writes in one step, and it never forgets a token.")
        assumptions.append("Only these pods write the Lease, and etcd is not restored from a backup.")
    if question.may_take_over is not None:
        assumptions.append("Your may_take_over always decides as it did for a sample of records, clocks and times.")
    if callable(question.fence) and proof.spare_s is None:
        tokens = ", ".join(f"{old} and {new}" for old, new in SAMPLE_TOKENS)
        assumptions.append(f"Your fence treats all leaders like the pairs with these tokens: {tokens}.")
        assumptions.append("Your fence remembers only what it returns.")
    assumptions.append("All pods have the same settings. Each process has its own identity, and runs its elector once.")
    return assumptions


def joined(parts: list[str], conjunction: str) -> str:
    """Return the parts as a list in a sentence, such as "a, b, and c"."""
    if len(parts) <= 2:
        return f" {conjunction} ".join(parts)
    return f"{', '.join(parts[:-1])}, {conjunction} {parts[-1]}"


def _release(question: Question) -> str:
    if question.settings.release_on_cancel:
        return (
            "The reply to a release reaches the leader before another pod has read and taken the lease "
            "(release_on_cancel=True)."
        )
    return (
        "The leader does not release the lease (the default here). "
        "client-go's own example does: ask with release_on_cancel=True."
    )


def _timeout(question: Question) -> str:
    timeout = question.settings.request_timeout
    if timeout is None:
        return (
            f"A request times out after {number(question.timeout_s)} s (the default here, as in NewFromKubeconfig). "
            "client-go's own example has no timeout: ask with request_timeout=0."
        )
    if question.settings.request_timeout_us is None:
        return "Requests have no timeout (request_timeout=0)."
    return f"A request times out after {number(timeout)} s."


def _time_to_stop(question: Question) -> str:
    if time_to_stop := question.settings.time_to_stop:
        return f"The work stops within {number(time_to_stop)} s after its context is canceled."
    return (
        "The work stops the instant its context is canceled (the default here). "
        "If yours takes longer, ask with time_to_stop."
    )
