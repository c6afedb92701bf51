"""Check each statement of a printed report against the whole recording.

A sentence in an unknown form counts as false. If you add one to the report, add its form and its check to `_FORMS`.
Like `excerpting.py`, this imports nothing from raft_lab.
"""

import re
from collections.abc import Callable, Iterator

from replay.excerpting import Excerpt, Line

_TIME = r"(?:[A-Z][a-z]{2} \d\d )?\d\d:\d\d:\d\d(?: UTC)?"
_PLACE = re.compile(rf"(?<!\.log from )(?:(?P<file>[\w-]+\.log), )?line (?P<number>\d+)(?:, (?P<time>{_TIME}))?")
_PAIR = re.compile(r"((?:[\w-]+\.log, )?)lines (\d+) (?:and|to) (\d+)")
_QUOTATION = re.compile(
    rf"(?P<mark>[! ]) (?P<place>line \d+(?:, {_TIME})?)  +(?P<words>.*?)"
    r"(?: \((?P<repeats>(?:at a level such as fatal or panic|\d+ such ).*)\))?"
)
_NAME = r"(?:(?:the server|a server|\S+) in +)?[^\s,;]+(?: \(old id\)| from line \d+| \S+ +\|)?"
_PLACEHOLDERS = {
    "<place>": rf"(?:[\w-]+\.log, )?line \d+(?:, {_TIME})?",
    "<time>": _TIME,
    "<names>": rf"(?:{_NAME}(?:, | and ))*{_NAME}",
    "<name>": _NAME,
}

_WITH_LOST_DATA = "wiped|old-copy"
_REPAIRS = {  # words of advice, and the scenarios that need it
    "remove the member|new directory": _WITH_LOST_DATA,
    "free some space": "disk-full",
    r"etcdctl (compact|defrag|alarm disarm)|snapshot restore|peers\.json|force-new-cluster": "none",
}


def false_statements(report: str, excerpt: Excerpt) -> list[str]:
    """Return the paragraphs of a report that are false or in an unknown form, each with the reason."""
    checker = _Checker(excerpt)
    paragraphs = list(_paragraphs(report))
    found = []
    for paragraph, following in zip(paragraphs, [*paragraphs[1:], ""], strict=True):
        try:
            if quotation := _QUOTATION.fullmatch(paragraph):
                checker.quotation(**quotation.groupdict())
            elif _QUOTATION.fullmatch(following):
                checker.begin_section(paragraph)
            else:
                checker.prose(paragraph)
        except AssertionError as error:
            found.append(f"{error}: {paragraph}")
    return found


def _paragraphs(report: str) -> Iterator[str]:
    for paragraph in re.split(rf"\n+(?=\S|  line \d+(?:, {_TIME})?  )", report):
        yield re.sub(r"\n +", " ", paragraph)


class _Checker:
    """Checks the paragraphs of one report in order. Each check raises an `AssertionError` with the reason."""

    def __init__(self, excerpt: Excerpt) -> None:
        self.heading = ""
        self._excerpt = excerpt
        self._whole = excerpt.whole
        self._quoted: list[str] = []
        self._has_mark = False
        self._cited: list[Line] = []  # by the current sentence

    def _lines_cited(self, text: str, file: str = "") -> list[Line]:
        lines = []
        for place in _PLACE.finditer(_PAIR.sub(r"\1line \2 and \1line \3", text)):
            log = self._file(place["file"] or file)
            assert 0 < int(place["number"]) <= len(log), "no such line"
            lines.append(log[int(place["number"]) - 1])
            _check_time(place["time"], lines[-1])
        return lines

    def _file(self, text: str) -> list[Line]:
        files = self._excerpt.files
        named = [lines for name, lines in files.items() if name in text or len(files) == 1]
        assert len(named) == 1, "unclear file"
        return named[0]

    def _check_writer(self, name: str, lines: list[Line]) -> None:
        if name in self._excerpt.files:  # this claims no writer
            assert set(lines) <= set(self._excerpt.files[name]), "wrong file"
            return
        writers = {line.member for line in lines}
        assert len(writers | self._whole.members_in(name)) == 1, f"wrong writer ({name})"

    # --- Quotations and notes ---

    def begin_section(self, heading: str) -> None:
        self.heading, _, some_writers = heading.partition(" (has lines of ")
        assert self._whole.members_in(some_writers) <= {line.member for line in self._excerpt.lines}, "wrong writer"
        if len(self._excerpt.files) > 1 or heading.startswith("Label "):  # in our recordings, these have one writer
            self.heading = heading

    def quotation(self, mark: str, place: str, words: str, repeats: str | None) -> None:
        self._quoted.append(words)
        self._has_mark |= mark == "!"
        [line] = self._lines_cited(place, self.heading)
        self._check_writer(self.heading, [line])
        assert _is_quotation_of(line, words), "not the words of that line"
        if repeats and repeats.startswith("at a level such as fatal or panic"):
            assert re.search(r"(?i:fatal|panic|crit)| C \| ", line.text), "wrong level"
            repeats = repeats.partition("; ")[2]
        if repeats:
            self._check_repeats(line, repeats)

    def _check_repeats(self, shown: Line, repeats: str) -> None:
        match = _pattern(
            r"(\d+) such lines(?:, variously with ([^;]+))?"
            r"(?:; the (?:first|last)(?: in the file)? is <place>(?:, with term \d+)?)+"
            r"(?:; <place> reports (\S+))?"
        ).fullmatch(repeats)
        assert match, "unknown form"
        count, peers, longest = match.groups()
        log, cited = self._file(self.heading), self._lines_cited(repeats, self.heading)
        indexes = [log.index(line) for line in (shown, *cited)]
        writers = self._whole.members_in(self.heading) or self._whole.members
        between = log[min(indexes) : max(indexes) + 1]
        alike = [line for line in between if line.member in writers and _gist(line) == _gist(shown)]
        assert set(cited) <= set(alike), "another message, error or writer"
        assert int(count) <= len(alike), "too many lines"
        for peer in re.split(", and with |, | and |…", peers or ""):
            assert peer == "others" or any(peer in line.words for line in alike), "wrong peer"
        for number, term in re.findall(r"line (\d+)[^;]*, with term (\d+)", repeats):
            assert re.search(rf"term\W+{term}\b", log[int(number) - 1].words), "wrong term"
        assert not longest or longest in cited[-1].words, "wrong duration"

    def note(self, phrase: str, text: str) -> None:
        assert any(phrase in words for words in self._quoted), "explains no quotation"
        assert not self._whole.members_in(text), "names a member"
        for advice, scenarios in _REPAIRS.items():
            assert not re.search(advice, text) or re.search(scenarios, self._whole.scenario), "needless repair"

    # --- Calculations ---

    def prose(self, paragraph: str) -> None:
        while paragraph:
            matches = ((_pattern(form).match(paragraph), check) for form, check in _FORMS.items())
            match, check = next((found for found in matches if found[0]), (None, None))
            assert match, f"unknown form ({paragraph[:60]})"
            self._cited = self._lines_cited(match[0])
            if check:
                check(self, *match.groups())
            paragraph = paragraph[match.end() :].lstrip(".;: ")

    def leader(self, term: str | None, name: str) -> None:
        leaders = {leader for number, leader in self._whole.reigns if term in (str(number), None)}
        named = self._whole.members_in(name) or {self._cited[0].member}
        assert named <= leaders, "did not lead"
        is_vague = re.match("a server in |the server in ", name)
        assert is_vague or self._whole.members_in(name) or name in self._cited[0].words, "unknown member"
        for line in self._cited:
            assert named <= {line.member} | self._whole.members_in(line.words), "the line is about another member"

    def wait(self, name: str, time: str, about: str, seconds: str) -> None:
        lost, found = self._cited
        self._check_writer(name, self._cited)
        _check_time(time, lost)
        assert re.search("lost leader|heartbeat timeout|entering follower", lost.message), "no loss"
        assert re.search(r"(elected|became|changed|entering) leader|leader(-address)?=\d|added peer", found.words)
        assert lost.time
        assert found.time
        error_s = abs((found.time - lost.time).total_seconds() - float(seconds))
        assert error_s <= (0.5 if about else 0.051), "wrong duration"

    def attempts(self, name: str, first_time: str | None, last_time: str | None) -> None:
        first, last = self._cited
        self._check_writer(name, self._cited)
        _check_time(first_time, first)
        _check_time(last_time or first_time, last)
        for line in self._cited:
            assert re.search("candidate|requestVote|starting election", line.message), "no attempt"

    def rise(self, name: str, low: str, high: str) -> None:
        self._check_writer(name, self._cited)
        assert [line.term for line in self._cited] == [int(low), int(high)], "wrong term"

    # --- The account and the verdict ---

    def same_member(self, member: str, name: str) -> None:
        assert self._whole.members_in(member) == self._whole.members_in(name) != set(), "another member"

    def last_line(self, name: str) -> None:
        own = [line for line in self._excerpt.lines if line.member in self._whole.members_in(name)]
        assert self._cited == own[-1:], "not its last line"

    def extent(self, count: str | None) -> None:
        assert int(count or 1) == sum(map(bool, self._excerpt.files.values())), "wrong number of files"

    def lost_data(self) -> None:
        assert re.search(_WITH_LOST_DATA, self._whole.scenario), "no member lost its data"

    def blank_start(self) -> None:
        assert re.search(r"term: 0,|servers=\[\]", self._cited[0].words), "the server has a state"

    def term_went_back(self, name: str, high: str, low: str) -> None:
        self.lost_data()
        terms = [line.term for line in self._whole.lines if {line.member} == self._whole.members_in(name)]
        assert int(high) in terms, "wrong term"
        assert int(low) in terms[terms.index(int(high)) :], "wrong term"

    def two_leaders(self, names: str, term: str) -> None:
        reigns = {(int(term), member) for member in self._whole.members_in(names)}
        assert len(reigns & self._whole.reigns) == 2, "did not lead"

    def votes(self, term: str, voter: str, *candidates: str) -> None:
        self.lost_data()
        for line, candidate in zip(self._cited, candidates, strict=True):
            assert self._whole.members_in(f"{voter} {candidate}") <= self._whole.members_in(line.words), "wrong vote"
            assert re.search(rf"term:? {term}\b", line.message), "wrong term"

    def missing_logs(self, named: str | None) -> None:
        [line] = self._cited
        assert self._whole.members_in(named or "") <= self._whole.members_in(line.words), "not named in that line"

    def trouble(self) -> None:
        assert self._has_mark, "no line is marked"

    def all_clear(self) -> None:
        lines = self._excerpt.lines
        named = self._whole.members_in(" ".join(line.words for line in lines))
        removals = (line.words for line in lines if "removed member" in line.message)
        removed = self._whole.members_in(" ".join(removals))
        assert named - removed <= {line.member for line in lines}, "a named member has no log"
        assert not any(re.search("panic: |tocommit|no space left", line.text) for line in lines), "a member crashed"


_FORMS: dict[str, Callable[..., None] | None] = {
    r"(?:Term (\d+)|Unknown term): (<name>) led(?: at some point)? "
    r"\(<place>(?:; also named in <place>)?\)": _Checker.leader,
    r"(<name>) logged at (<time>) that it had lost its leader, "
    r"and (about )?([\d.]+) s later that it had one \(.*?\)": _Checker.wait,
    r"(\S+\.log) shows the loss of a leader at (<time>), "
    r"and (about )?([\d.]+) s later a leader \(.*?\)": _Checker.wait,
    r"(<name>) (?:logged|shows) attempts to get elected"
    r"(?: (?:from|at) (<time>))?(?: to (<time>))? \(.*?\)": _Checker.attempts,
    r"The term in the lines of (<name>) rose from (\d+) to (\d+) \(.*?\)": _Checker.rise,
    r"([\da-f.:]{10,}) is (<name>)\.": _Checker.same_member,
    r"The last line that was attributed to (<name>) is <place>": _Checker.last_line,
    r'In general: "(.*?)" (.*)': _Checker.note,
    r"✓ No rule of Raft was broken\. These logs are enough to check 3 rules": _Checker.all_clear,
    r"✓ No trouble was found in these logs": _Checker.all_clear,
    r"✗ Terms Only Grow is broken: (<name>) went back from term (\d+) to term (\d+)\. \(.*?\)": _Checker.term_went_back,
    r"✗ Election Safety is broken: (<names>) both became leader of term (\d+)\. \(.*?\)": _Checker.two_leaders,
    r'This is not an all-clear: the lines marked "!" can mean trouble': _Checker.trouble,
    r"✗ One Vote is broken: In term (\d+), (<name>) voted for (<name>) and then for (<name>) \(.*?\)": _Checker.votes,
    r"\? Are these logs from one cluster, which was not restored in between\? If so, Election Safety is broken: "
    r"they name both (<names>) as the leader of term (\d+)\. \(.*?\)": _Checker.two_leaders,
    r"[✗?] Another run in these logs (?:breaks|may break) a rule of Raft: from <place> to <place>": _Checker.lost_data,
    r"This report is about (?:\S+\.log|(\d) files)": _Checker.extent,
    r"Servers seem to begin again without their earlier state \(<place>\)": _Checker.lost_data,
    r"A start without saved state follows the lines of a running server \(<place>\)": _Checker.blank_start,
    r"These logs seem to contain another run, from <place> to <place>": _Checker.lost_data,
    r"No log was recognized(?: in this run)? for (?:\d+ members|<names>) "
    r"\((?:(<name>) is )?named in <place>\)": _Checker.missing_logs,
}
_ABOUT_THE_INPUT = (  # More lines cannot make these false. Only their citations are checked.
    r"Some lines (?:that can mean trouble )?are not quoted(?: \(see --coverage\))?",
    r"Problems after this one: \d+\. run\.violations lists them all",
    r"This is not an all-clear",
    r"Too little was recognized, so no rule of Raft was checked",
    r"No election of a leader was recognized",
    r"No leader was recognized for a member after its start \(<place>\)",
    r"No leader was recognized for a member soon after its candidacy \(<place>\)",
    r"No shutdown was recognized before \d+ restarts \(the first is <place>\)",
    r"Not used: \S+ No Raft server was recognized in it",
    r"No role of <names> was recognized",
    r"No list of members was recognized, so logs may be missing",
    r"The writers of these lines were not recognized, so logs may be missing",
    r"One line implies more members than have recognized logs \(<place>\)",
    r"No line of <name> about Raft was recognized after <place>, long before a line about the leader of term \d+",
    r"No Raft server's role or term was recognized in [\w., -]+; see \S+",
    r"No broken rule of Raft was found(?: in this run)? \(3 rules checked\)",
    r", but these logs show other problems",
    r"Not read: \S+ it is empty",
    r"Logs of other servers may show one",
    r"\d+ (?:errors?|warnings?)(?: and \d+ warnings?)? (?:is|are) unexplained",
    r"No line of (?:\S+|\d files) could be used",
)
_FORMS |= dict.fromkeys(_ABOUT_THE_INPUT)


def _pattern(form: str) -> re.Pattern[str]:
    for placeholder, pattern in _PLACEHOLDERS.items():
        form = form.replace(placeholder, pattern)
    return re.compile(form, re.IGNORECASE)


def _check_time(printed: str | None, line: Line) -> None:
    if printed:
        assert line.time, "the line has no time"
        assert f"{line.time:%b %d %H:%M:%S}".endswith(printed.removesuffix(" UTC")), "wrong time"


def _is_quotation_of(line: Line, words: str) -> bool:
    """Return whether these are the line's words, with every cut marked. Fields of JSON may be left out or moved."""
    pieces = re.split("…|MASKED", words)
    if not line.fields:
        return re.search(".*".join(re.escape(_plain(piece)) for piece in pieces) + "$", _plain(line.text)) is not None
    field = "|".join(map(re.escape, line.fields))
    pieces = [part for piece in pieces for part in re.split(rf" (?=(?:{field})=)", piece)]
    return all(_plain(piece) in _plain(line.words) for piece in pieces)


def _plain(text: str) -> str:
    return " ".join(text.replace('"', "").split())


def _gist(line: Line) -> list[str]:
    """Return the words of a line's message and of its error, except those that have a digit."""
    text = f"{line.message} {line.fields.get('error', '')}"
    text = re.sub(r'(?<!error)="[^"]*"', "=", text)
    return re.findall("[A-Za-z]+", re.sub(r"[\w./:-]*\d[\w./:-]*", "", text))
