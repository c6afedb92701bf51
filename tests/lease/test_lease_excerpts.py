"""Every sentence about an excerpt of a log is also true for the whole log.

The logs are made up from a seed, so the test knows the pod, the lease and the time of each line without reading it.
"""

import json
import random
import re
from typing import NamedTuple

import pytest

from raft_lab.kube import lease_report

pytestmark = pytest.mark.slow

TOOK = "successfully acquired lease {lease}"
GAVE_UP = "failed to renew lease {lease}: context deadline exceeded"
OF_THE_ELECTOR = [
    TOOK,
    GAVE_UP,
    "error retrieving resource lock {lease}: etcdserver: leader changed",
    "error retrieving resource lock {lease}: Unauthorized",
    "Failed to update lock: the gateway is asleep",
    'Failed to release lock: Put "https://192.0.2.1/namespaces/shop/leases/{name}?timeout=7s": EOF',
]
OTHERS = ["Waited for {wait}s due to client-side throttling", "the till is jammed", "the cache is cold"]
ABOUT_THE_INPUT = re.compile(
    r"This report uses \d+ lines? about the election( from pod-.)? in the text\.( Not shown: .*)?"
    r"|There is no verdict on the settings without .*|For a verdict, pass .*|The input names .*"
    r"|From the log: ReleaseOnCancel is on and requests time out after 7 s\."
)
LOSS = re.compile(
    r"The program gave up renewing (\S+) at \S+ \d+ (\S+) \(line (\d+)(?:, one of at least (\d+) such lines)?\)\."
)


class Line(NamedTuple):
    pod: str
    second: int
    template: str
    lease: str
    wait: int

    @property
    def clock(self):
        return f"09:{self.second // 60:02}:{self.second % 60:02}"

    @property
    def message(self):
        return self.template.format(lease=self.lease, name=self.lease.removeprefix("shop/"), wait=self.wait)

    def written(self, *, as_json):
        text = f"E0412 {self.clock}.000000       1 main.go:26] {self.message}"
        if self.template in OF_THE_ELECTOR:
            text = text.replace("main.go", "leaderelection.go")
        return f"[pod/{self.pod}/manager] " + (json.dumps({"log": text}) if as_json else text)


def excerpt_of(chance):
    """Return a window with holes from the log of two pods with two leases. It has a line of the elector."""
    whole = []
    for second in sorted(chance.sample(range(600), 80)):
        template = chance.choice(OF_THE_ELECTOR + OTHERS)
        lease = chance.choice(["shop/billing", "shop/mail"]) if re.search("{lease}|{name}", template) else ""
        whole.append(Line(chance.choice(["pod-a", "pod-b"]), second, template, lease, chance.randint(1, 30)))
    kept = chance.choice([line for line in whole if line.template in OF_THE_ELECTOR])
    radius_s, share = chance.choice([20, 100, 600]), chance.choice([0.3, 1])
    window = [line for line in whole if abs(line.second - kept.second) < radius_s]
    return [line for line in window if line is kept or chance.random() < share]


def like(model, lines):
    return [line for line in lines if (line.pod, line.template, line.lease) == (model.pod, model.template, model.lease)]


def check_summary(summary, pod, lines):
    losses = [line for line in lines if line.pod == pod and line.template == GAVE_UP]
    assert LOSS.sub("", summary).strip() == ("" if losses else "No line was recognized as the loss of a lease.")
    for lease, clock, number, count in LOSS.findall(summary):
        cited = lines[int(number) - 1]
        assert (cited.lease, cited.clock) == (lease, clock)
        assert like(cited, losses)[int(count or 1) - 1 :] == [cited]


def check_calculation(calculation, quoted, lines):
    if delay := re.fullmatch(r"(\S+) s after line (\d+)", calculation):
        loss = lines[int(delay[2]) - 1]
        assert (loss.pod, loss.lease, quoted.second - loss.second) == (quoted.pod, quoted.lease, float(delay[1]))
        return
    repeats = r"(\d+) such lines, up to line (\d+), Apr 12 ([\d:]+)(?:; line (\d+) reports (\S+)s)?"
    count, last, clock, longest, wait = re.fullmatch(repeats, calculation).groups()
    similar = like(quoted, lines[lines.index(quoted) : int(last)])
    assert (len(similar), similar[-1].clock) == (int(count), clock)
    if wait:
        assert max(line.wait for line in similar) == lines[int(longest) - 1].wait == float(wait)


def check(report, lines):
    pod = quoted = None
    leases = {line.lease for line in lines}
    allowed = set()
    for sentence in filter(None, map(str.strip, report.splitlines())):
        if found := re.fullmatch(r"(?:(pod-.): )?((?:The program|No line) .*)", sentence):
            pod = found[1] or next(line.pod for line in lines if line.template in OF_THE_ELECTOR)
            allowed = {"", max(leases)}
            check_summary(found[2], pod, lines)
        elif found := re.fullmatch(r"Lines about (\S+):|Other lines (?:about an election|nearby):", sentence):
            allowed = {found[1] or ""}
        elif found := re.fullmatch(r"line (\d+), Apr 12 (\S+) +(.*)", sentence):
            quoted = lines[int(found[1]) - 1]
            assert (quoted.pod, quoted.clock, quoted.message) == (pod, found[2], found[3])
            assert quoted.lease in allowed
        elif sentence.startswith("("):
            check_calculation(sentence[1:-1], quoted, lines)
        elif sentence.startswith("In general, "):
            assert not re.search("pod-|shop/", sentence)
            assert all(report.count(words) > 1 for words in re.findall(r'"(.*?)"', sentence))
        else:
            assert ABOUT_THE_INPUT.fullmatch(sentence)


@pytest.mark.parametrize("seeds", [range(25), pytest.param(range(25, 500), marks=pytest.mark.nightly)])
def test_a_report_on_an_excerpt_says_only_what_its_lines_say(seeds, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.layout.text.MAX_WIDTH", 1000)  # so that no sentence is wrapped
    monkeypatch.setattr("raft_lab.tools.lease.report._overlaps", lambda *_: {})  # these searches are slow
    for seed in seeds:
        lines = excerpt_of(random.Random(seed))
        text = "\n".join(line.written(as_json=seed % 2) for line in lines)
        check(str(lease_report(text)), lines)
