r"""Replace passwords and tokens before any reader sees a line, so that no report, page or error can show them.

Each secret gets a number, as in `password=MASKED_1`, and equal secrets get the same one. So two commands that differ
only in a token still differ, and the rules of Raft are checked as before. JSON stays valid, even inside other JSON,
where its quotes are written as \".

Lines can have megabytes, so no pattern may read the same text again and again. Each one consumes what it has read, or
stops before the next place where it could begin.
"""

import json
import re
from collections.abc import Callable, Iterator

from raft_lab.tools.replay.files.logs import RawLine

_CHOSEN_BY_PEOPLE = r"passw(?:or)?d|passphrase|pwd|(?<!by)pass(?==|\\*[\"']:)"  # `go test` writes "PASS: TestName"
_DESCRIPTION = (
    r"name|file|path|dir|ur[il]|endpoint|ref|type|kind|mode|source|provider|status|err|expir|ttl|time|count|len|version"
)
"""With one of these words, a name only describes a secret, as secretName and --token-file do."""
_SUFFIX = (
    rf"(?P<suffix>s?(?:(?:[-_]|(?-i:(?=[A-Z][a-z])))(?!{_DESCRIPTION})(?-i:[A-Z]{{0,20}}+[a-z\d]{{0,20}}+)){{0,3}}?)"
)
_NAME = (
    rf"(?P<name>(?P<password>{_CHOSEN_BY_PEOPLE})|(?<!initial.cluster.)token|secret(?:[-_]?id)?|credentials?"
    r"|authorization|cookie|(?:auth|encrypt)(?==|\\*\":)"
    r"|(?:api|access|account|certificate|secret|private|client|encryption|unseal)[-_ ]?key(?:-data| \d)?)"
    rf"{_SUFFIX}"
)
"""The name of a secret, from its telling word on. etcd's initial-cluster-token is no secret, and explains errors."""
_IN_NAMES = (
    "pass", "pwd", "token", "secret", "credential", "auth", "cookie", "encrypt", "unseal",
    "_key", "-key", "apikey", "api key", "accesskey", "access key", "privatekey", "private key",
    "accountkey", "certificatekey", "clientkey",
)  # fmt: skip

_COLOUR = r"(?:(?:\x1b|\\{1,4}u001b)\[[\d;]{0,12}m){0,3}"
_QUOTE = r"(?:\\{0,7}\"|')"
_SEPARATOR = r"(?P<separator> {1,40}:?=>? {1,40}|=(?!=)>?|\\u003d|%3D| ?:[ \t]{0,40}+)"
_THEN_VALUE = rf"(?:{_QUOTE}?,?[ _]?{_QUOTE}?(?:variable-)?value)?"  # as in {"name": "DB_PASSWORD", "value": "…"}
_USUAL_SCHEME = r"(?:bearer|basic|token|negotiate|apikey) "
_SCHEME = rf"(?:{_USUAL_SCHEME}(?=\S))?+"
_VALUE = (
    # A text may also end with "password:". Then the quote after it closes that text. CSV doubles its quotes.
    rf"\[?+(?:(?P<escapes>\\{{0,7}})\"(?:\"(?=\w))?+(?(quoted_name)|(?![,}}\]\s]|$)){_SCHEME}"
    # In JSON within JSON, each backslash and each quote has as many more backslashes as the opening quote.
    r"(?P<quoted>(?:[^\"\\]++|(?P=escapes)\\(?P=escapes)[\\\"]|\\++(?!\"))*+)"
    r"|'(?P<single>(?:[^'\"]|\"(?![,:}\]]))*+)'"
    rf"|(?:\{{(?=[^\s\"\\{{}}:]++\}}))?+(?!\{{|\$[{{(]){_SCHEME}"
    r"(?P<bare>(?(quoted_name)[^\s\"\\,}\[\]]++"  # a number in JSON
    r"|(?:[^\s\"\\&,;]++|[&,;](?![\w.-]{1,40}[=:]|[\s\"\\]|$)|\\(?![\\\"nrt]|u0026))++)))"
)
_NO_NAME = rf"(?!{_QUOTE}?-|{_QUOTE}[^\"\\]{{0,99}}{_QUOTE} ?:)"  # neither the next flag, nor the next field of JSON
_WORD = r"[\w+/=.~-]"
_TYPED = r"[\w+/=.~!@#$%^*-]"
_SLASHES = r":\\?/\\?/"
_HOST_AND_PORT = rf"(?:(?<=http)|(?<=https)|(?={_SLASHES}[\w-]++\.)){_SLASHES}[\w.-]++:\d++[/?,]"
_START = r"(?:(?<![\w.-])|(?<=\\[nt])|(?<=%20))"

_SIGNS_AND_PATTERNS = {
    # https://user:SECRET@host
    ("@",): (
        rf"(?=:)(?!{_HOST_AND_PORT}){_SLASHES}[^\s\"/:\[]*+:"
        rf"(?P<bare>(?:(?!{_SLASHES})[^\s\"@])++(?:@[^\s\"@/]++(?=@))*+)@",
        rf"{_SLASHES}(?P<bare>[\w.~%-]{{20,}}+)(?::\w*+)?@",  # a token in place of the user's name
        r":(?!\\*/)(?P<bare>[^\s\"@:]++)@(?:tcp\(|unix\(|[\w.-]++:\d{2,5}\b)",  # an address without a scheme
    ),
    # In a query, even a number is a secret.
    ("?",): (r"(?:[?&]|\\u0026)(?:[\w-]{0,30}(?:sig|signature|token)|auth|key(?==[\w-]{16}))=(?P<bare>[\w%+/=.~-]++)",),
    ("-u", "_user"): (
        rf"(?:(?<![\w-])(?:-u|--user)[ =]|_user{_THEN_VALUE}{_QUOTE}?[=:] ?)"
        rf"{_QUOTE}?(?!system:)[\w.@-]++:(?P<bare>[^\s\"'\\]++)",
    ),
    # An unusual scheme may be the secret itself, so it is masked along with its parameters. Two plain words are prose.
    ("authorization",): (
        rf"(?P<name>(?P<password>authorization)){_QUOTE}?{_SEPARATOR}\[?{_QUOTE}?"
        rf"(?!{_USUAL_SCHEME}(?!\w++={_QUOTE}\w)|(?-i:[a-z]++ [a-z]++)(?!{_WORD}))(?P<bare>[\w-]++ "
        r"(?:[^\s\"\\\]]|(?<==)(?P<quote>\\{0,7}\")[\w/][^\"\\]*+(?P=quote)|(?<=,) (?=[\w-]++=))++)",
    ),
    ("cookie",): (
        rf"cookie{_QUOTE}?[:=] ?\[?{_QUOTE}?"
        r"(?P<bare>[\w-]{1,99}=(?:(?!cookie)[^\s\"\\;])*+(?:; [\w-]++=[^\s\"\\;]*+)++)",
    ),
    # name=SECRET and its relatives; --name SECRET; what follows "password" or "token"; the rest of a list
    _IN_NAMES: (
        rf"{_NAME}(?(password)|(?!:\d{{2,5}}/))"  # not a host with a port
        rf"{_THEN_VALUE}(?P<quoted_name>\"\"|{_QUOTE})?{_COLOUR}{_SEPARATOR}{_COLOUR}{_VALUE}",
        rf"(?<![\w.-])--?(?:[\w.-]{{0,40}}[-_.])?{_NAME}(?: +|(?P<quoted_name>{_QUOTE}), ?){_NO_NAME}{_VALUE}",
        rf"password (?:is )?(?P<quote>{_QUOTE})(?![\s,:}}\]])(?P<single>[^\"'\\]++)(?P=quote)",
        rf"(?:password|(?<!initial.cluster.)token) (?:is )?{_QUOTE}?"
        rf"(?={_TYPED}*\d)(?={_TYPED}*[a-z])(?P<bare>{_TYPED}{{7,}}+)",
        rf"\[{_QUOTE}?MASKED_\d++(?P<items>(?:(?!\" ?:)[^\[\]{{}}])++)(?=\])",
    ),
    ("bearer", "basic"): (
        rf"bearer(?: +|%20)(?!token|auth)(?P<bare>{_WORD}{{4,}}+)",
        r"\bbasic +(?-i:(?=[a-z\d+/]*[A-Z])(?![A-Z][a-z]+\b))(?P<bare>[a-z\d+/]{8,}+={0,2})",
    ),
    ("eyj",): (rf"{_START}(?P<bare>(?-i:eyJ)[\w-]{{8,}}+(?:\.[\w-]++){{1,4}})",),  # a JSON Web Token
    ("hvs.", "hvb.", "hvr.", "b.aaaa"): (rf"{_START}(?P<bare>(?:hv[sbr]\.|b\.AAAA)[\w-]{{20,}}+)",),  # Vault's tokens
    ("s.",): (r"(?P<bare>(?-i:s)\.(?<![\w.-]s\.)[a-z\d]{24})(?![\w(])",),  # and their older form
    ("::server:", "::node:"): (r"(?P<bare>K10[\da-f]{64}::[\w:.]++)",),  # the tokens of k3s
    ("ghp_", "ghs_", "github_pat_", "glpat-"): (r"(?P<bare>(?:gh[ps]_|github_pat_|glpat-)[\w-]{16,}+)",),
    ("private key-----",): (r"BEGIN [A-Z ]{0,20}PRIVATE KEY-----(?P<bare>(?:[\w+/= ]|\\++n)++)",),
}
"""A pattern is tried only if a line has one of its signs, in small letters. That is much faster than the pattern."""
_PATTERNS = {
    signs: [re.compile(pattern, re.IGNORECASE) for pattern in patterns]
    for signs, patterns in _SIGNS_AND_PATTERNS.items()
}

_NO_SECRET = re.compile(
    r"|true|false|null|none|<?nil>?|simple|[|>][-+]?|\W*+(?:redacted|masked_\d+)?\W*+", re.IGNORECASE
)
_FACT = re.compile(r"(?i:token) -?\d{1,12}|(?i:secret) [a-z\d-]+/[a-z\d.-]+")  # for fencing; an object of Kubernetes
_BEGINS_AN_ERROR = re.compile(
    r"(?:authentication|cannot|connection|context|dial|empty|EOF|error|etcdserver|expired|failed|forbidden|get|invalid"
    r"|missing|no|not|open|permission|post|put|read|rpc|the|timed|timeout|unable|unauthorized|unexpected|user|x509"
    r"|notfound|i/o|input/output|net/http|http2|oauth2|[a-z.]+\.k8s\.io|(?-i:/[a-z]+/[\w./-]+))",
    re.IGNORECASE,
)
_BEGINS_A_SENTENCE = re.compile(r"[A-Za-z][a-z]{0,14}(?:: | (?![\w-]+[=:]))|\d{3} [A-Z]|(?:[A-Z][a-z]{1,15}){2,6}: ")
_AMOUNT = re.compile(r"[\d.]{1,5}[a-z]{0,2}")
_END_OF_A_PATH = re.compile(r"/[\w.-]*+\Z")
_LOOKS_SECRET = re.compile(r"(?=.*\d)[\w+/-]{8,}|\S*=.*")
_ITEM = re.compile(r"\\++(?:u\w{4}|.)|(?P<bare>(?![\d.-]++(?:[\s,]|$))[^\s\"',\\]++)|[\d.-]++")  # no escape or number
_JOURNAL_BYTES = re.compile(r'("MESSAGE" ?: ?)(\[ ?\d{1,3}(?: ?, ?\d{1,3})*+ ?\])')


class Masks:
    """The masks for the secrets in some logs that are read together."""

    def __init__(self) -> None:
        self._numbers: dict[str, int] = {}

    def in_lines(self, lines: Callable[[], Iterator[RawLine]]) -> Iterator[RawLine]:
        """Yield the lines without their secrets."""
        for number, text in lines():
            yield RawLine(number, self.in_text(text))

    def in_text(self, text: str) -> str:
        """Return a text without its secrets."""
        if '"MESSAGE"' in text:
            text = _JOURNAL_BYTES.sub(self._in_bytes, text)
        lowered = text.lower()
        for signs, patterns in _PATTERNS.items():
            if any(map(lowered.__contains__, signs)):
                for pattern in patterns:
                    text = pattern.sub(self._masked, text)
        return text

    def _in_bytes(self, found: re.Match[str]) -> str:
        """Mask a message that journald has written as numbers, because it has control characters such as colours."""
        message = "".join(chr(int(number)) for number in re.findall(r"\d+", found[2]))
        return found[1] + json.dumps(list(map(ord, self.in_text(message))))

    def _masked(self, found: re.Match[str]) -> str:
        groups = found.groupdict()
        if items := groups.get("items"):
            return found[0].removesuffix(items) + _ITEM.sub(self._masked, items)
        group = next((name for name in ("bare", "quoted", "single") if groups.get(name) is not None), None)
        if group is None:
            return found[0]
        secret = found[group].rstrip(")]}>':.,") if group == "bare" else found[group]
        if _is_harmless(secret, found):
            return found[0]
        mask = f"MASKED_{self._numbers.setdefault(secret, len(self._numbers) + 1)}"
        if group == "bare" and groups.get("quoted_name") and ":" in (groups.get("separator") or ""):
            mask = groups["quoted_name"] + mask + groups["quoted_name"]  # it replaces a number in JSON
        start = found.start(group) - found.start()
        return found[0][:start] + mask + found[0][start + len(secret) :]


def _is_harmless(value: str, found: re.Match[str]) -> bool:
    """Return whether a value is a fact that a report needs, as in "cannot read token: connection refused"."""
    if _NO_SECRET.fullmatch(value):
        return True
    groups = found.groupdict()
    if not groups.get("separator"):
        return False
    if _FACT.fullmatch(f"{groups['name']} {value}") or (groups.get("suffix") and _AMOUNT.fullmatch(value)):
        return True
    may_be_prose = groups["separator"] == ": " and groups["bare"]
    if not may_be_prose:
        return False
    if _BEGINS_AN_ERROR.fullmatch(value.partition(" ")[0].removesuffix(":")):
        return True
    if _END_OF_A_PATH.search(found.string, max(0, found.start() - 254), found.start()):  # a file, or a lock's name
        return not _LOOKS_SECRET.fullmatch(value)
    follows_the_colon = found.start("bare") == found.end("separator")  # and not a scheme such as "Bearer"
    is_sentence = _BEGINS_A_SENTENCE.match(found.string, found.start("bare")) is not None
    return follows_the_colon and is_sentence and not groups["password"]
