"""Write the lists of rules, invariants and scenarios."""

import inspect
from collections import defaultdict
from collections.abc import Callable, Iterable
from itertools import starmap

from manual.reference import markdown as md, other_checks
from manual.reference.links import links_on
from manual.reference.signatures import literal
from manual.reference.sources import parse
from raft_lab import RULES, Cluster, Paxos, Server
from raft_lab.raft.rules import Rule
from raft_lab.sim import scenarios
from raft_lab.sim.invariants import Invariant
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.invariants.of_own_programs import PROGRAM_INVARIANTS, RERUN_THE_PROGRAM
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS
from raft_lab.sim.switches.names import Switch, switches
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.scenarios.catalog import scenarios_of

SOURCES = """\
Sections and figures are those of the Raft paper: Ongaro and Ousterhout, *In Search of an Understandable Consensus
Algorithm (Extended Version)*. "Dissertation" is Ongaro's *Consensus: Bridging Theory and Practice*."""

RULES_OPENING = """\
# Rules

You can turn off each rule that Raft needs, to see what it is for. You can also turn on optional rules. Pass one of the
names below, in any letter case. Where the course has another name, both work, and saved runs contain the second. The
guide to [handlers](../handlers.md) shows how to find a run in which a rule matters.

Each clause of Raft's rules has a switch, and a rule's name alone stands for its first clause. A clause of an
optional rule turns that rule on. [All rules of the course](../course-rules.md) says who is harmed without each clause.

```python
from raft_lab import Cluster, Server, with_rules, without

cluster = Cluster(3, without=["durable vote"], rules=["pre-vote"])
Forgetful = without(Server, "durable vote")  # for explore, fuzz and the scenarios
Polite = with_rules(Server, "pre-vote", "leader stickiness", "check-quorum")
```

`raft-lab fuzz` takes the same names after `--without` and `--rules`. A switch replaces the method of `Server` that the
table names. If two switches replace the same method, the stronger one wins, in whichever order you turn them. It comes
first in `RULES`. A clause that is not in `RULES` refuses such a combination instead. The exception is `crashed`:
a server can forget its term, its vote and its log together."""

INVARIANTS_OPENING = """\
# Invariants

An invariant is a statement that must be true after every step. Every cluster checks its invariants, and so do
[explore](python-checking.md#function-explore) and [fuzz](python-checking.md#function-fuzz). If a report names one,
look it up here. To add your own, use [invariant](python-checking.md#function-invariant).

```python
from raft_lab import Server, without
from raft_lab.sim import scenarios

cluster = scenarios.vote_crash_vote(without(Server, "durable vote"))
for step, violation in cluster.violations:
    print(violation)
```

```text
Election Safety is broken: S1 and S3 both became leader of term 1.
```

Not all of them are checked for all servers:

- A [program](../write-your-own-raft.md) and a [replayed log](../logs.md) show only a part of a server's state. They get
  only the invariants that this part can decide.
- If a class has the attribute `promises`, only Raft's invariants that it lists there are checked.
- If a class overrides the property `configuration`, "Configuration in Use" does not notice that. The other invariants
  then also accept majorities of an earlier configuration, as etcd uses them."""

OF_CONSENSUS = """\
These compare commands instead of whole entries, because Paxos gives an old command a new term. They are checked if a
class lists them in its attribute `promises`, as [Paxos](python-variants.md#class-paxos) does, or if a search asks for
them by name. Raft keeps all of them except "One Candidate per Term"."""

SCENARIOS_OPENING = """\
# Scenarios

A scenario is a function that returns a cluster in a well-known state. Use one to begin a lecture, an experiment or
a puzzle. Its argument `server` is the class of the servers, so you can try the same run without a [rule](rules.md).

```python
from raft_lab import Server, without
from raft_lab.sim import scenarios

cluster = scenarios.figure_8()  # cluster.lab() shows it
print(len(cluster.violations))
careless = scenarios.figure_8(without(Server, "current-term commit"))
step, violation = careless.violations[0]
print(violation.invariant)
```

```text
0
Commit Rule
```

Most scenarios open after some recorded steps, through which you can go back. The column "Steps" counts these. A
scenario with 0 steps is a starting point: the next move is yours. If your class makes a recorded step impossible, that
step is skipped.

"The talk" is a talk on Raft and Kubernetes, whose demos are at github.com/mboye/raft-talk. Scenarios with pods are in
the [reference for Kubernetes](python-kube.md#function-three_pods)."""

TOPICS = {
    "elections": "Elections",
    "replication": "Log replication",
    "logs": "Logs",
    "commits": "Committed entries",
    "crashes": "Crashes",
    "snapshots": "Snapshots",
    "membership": "Membership changes",
    "clients": "Clients and state machines",
    "shop": "The ticket shop",
    "copies": "Copies without Raft",
}
"""The headings for the modules that define invariants and scenarios, in their order on a page."""


def rules_page() -> list[str]:
    needed = [(*_rule(one), _link_to_invariant(one.rule.protects)) for one in switches() if not one.rule.optional]
    optional = [_rule(one) for one in switches() if one.rule.optional]
    not_in_paxos = [_why_not_in_paxos(rule) for rule in RULES if not rule.applies_to(Paxos)]
    return [
        RULES_OPENING,
        SOURCES,
        "## Rules that Raft needs",
        "These are on by default. The last column names an invariant that can break without the rule.",
        md.table(["Name", "Statement", "Source", "Method", "Protects"], needed),
        "## Optional rules",
        "These are off by default. Raft is safe with and without them.",
        md.table(["Name", "Statement", "Source", "Method"], optional),
        "## Rules that Paxos does not have",
        md.bullets(not_in_paxos),
    ]


def _rule(switch: Switch) -> tuple[str, ...]:
    rule = switch.rule
    link = links_on("rules.md")
    methods = ", ".join(md.code(method, link(f"Server.{method}")) for method in rule.methods)
    spellings = [rule.name] if switch.title.lower() == rule.name.lower() else [switch.title, rule.name]
    name = md.anchor(md.slug("rule", rule.name)) + ", or ".join(map(md.code, spellings))
    return name, md.inline(f"{rule.statement} {rule.caveat}".strip()), md.inline(rule.section), methods


def _why_not_in_paxos(rule: Rule) -> str:
    return f"{md.code(rule.name)}: {md.inline(rule.why_not_for(Paxos))}."


def _link_to_invariant(name: str) -> str:
    return f"[{name}](invariants.md#{md.slug('invariant', name)})" if name else "only progress"


def invariants_page() -> list[str]:
    blocks = [INVARIANTS_OPENING, "## Raft's invariants", f"`INVARIANTS` lists these {len(RAFT_INVARIANTS)}. {SOURCES}"]
    for topic, invariants in _by_topic(RAFT_INVARIANTS, lambda invariant: invariant.reasons).items():
        rows = [(*_invariant(one), md.inline(one.section), _in_paxos(one)) for one in invariants]
        blocks += [f"### {topic}", md.table(["Name", "Statement", "Source", "Checked in Paxos"], rows)]
    return [
        *blocks,
        "## Invariants for Paxos and other quorums",
        OF_CONSENSUS,
        md.table(["Name", "Statement"], map(_invariant, CONSENSUS_INVARIANTS)),
        "## The shop's promises to its customers",
        "These are checked in the [ticket shop](python-variants.md#class-shop), whichever algorithm runs it.",
        md.table(["Name", "Statement"], map(_invariant, SHOP_INVARIANTS)),
        "## The invariant of your own program",
        "If a class overrides only `apply`, this takes the place of the invariants that run the program once more: "
        f"{', '.join(sorted(RERUN_THE_PROGRAM))}.",
        md.table(["Name", "Statement"], map(_invariant, PROGRAM_INVARIANTS)),
        "## What random runs also check",
        "`fuzz` and the exercises' random runs report these like invariants.",
        md.table(["Name", "Statement"], starmap(_check, other_checks.OF_RANDOM_RUNS.items())),
        "## What the levels also check in a program",
        "These apply to [a Raft that you write in any language](../write-your-own-raft.md).",
        md.table(["Name", "Statement"], starmap(_check, other_checks.OF_PROGRAMS.items())),
    ]


def _invariant(invariant: Invariant) -> tuple[str, str]:
    return _check(invariant.name, invariant.statement)


def _check(name: str, statement: str) -> tuple[str, str]:
    return f"{md.anchor(md.slug('invariant', name))}**{name}**", md.inline(statement)


def _in_paxos(invariant: Invariant) -> str:
    return "yes" if invariant.name in Paxos.promises else "no"


def scenarios_page() -> list[str]:
    exported = [getattr(scenarios, name) for name in scenarios.__all__]
    blocks = [SCENARIOS_OPENING]
    for topic, functions in _by_topic(filter(inspect.isfunction, exported), lambda function: function).items():
        blocks += [f"## {topic}", md.table(["Scenario", "What happens", "Servers", "Steps"], map(_scenario, functions))]
    of_levels = [(str(level), " · ".join(one.name for one in scenarios_of(level))) for level in LEVELS]
    return [
        *blocks,
        "## Scenarios for programs",
        "Each level of [your own Raft](../write-your-own-raft.md#the-levels) plays these before its random runs.",
        md.table(["Level", "Scenarios"], of_levels),
    ]


def _scenario(scenario: Callable[..., Cluster]) -> tuple[str, str, str, str]:
    docstring, cluster = parse(inspect.getdoc(scenario)), scenario()
    sentences = [docstring.text]
    for name, parameter in inspect.signature(scenario).parameters.items():
        if name != "server":
            sentences.append(f"`{name}={literal(parameter.default)}`: {docstring.arguments[name]}")
        elif parameter.default is not Server:
            sentences.append(f"The default class is `{literal(parameter.default)}`.")
    name = md.anchor(md.slug("scenario", scenario.__name__)) + md.code(scenario.__name__)
    description = md.inline(" ".join(sentences), links_on("scenarios.md"))
    return name, description, str(len(cluster.servers)), str(len(cluster.history) - 1)


def _by_topic(things: Iterable, function_of: Callable) -> dict[str, list]:
    """Group things by the modules of their functions."""
    groups = defaultdict(list)
    for thing in things:
        groups[TOPICS[function_of(thing).__module__.rpartition(".")[2]]].append(thing)
    return {topic: groups[topic] for topic in TOPICS.values() if topic in groups}
