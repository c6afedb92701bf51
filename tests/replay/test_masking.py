"""No report on a log shows a password or a token. All secrets here are made up."""

import json
import random

import pytest

from raft_lab import replay
from raft_lab.kube import lease_report
from raft_lab.tools.replay.files.masking import Masks
from raft_lab.tools.replay.observation import ReplayError

pytestmark = pytest.mark.slow

PLACES = [
    'Get "https://ops:{}@10.0.0.1:6443/apis?timeout=5s": EOF',
    "redis://:{}@cache:6379",
    "postgres://ops@example.com:{}@db/shop",
    "ops:{}@tcp(db:3306)/shop",
    "/v1/kv?token={}&timeout=5s",
    "/v1/kv?a=1&access_token={}: EOF",
    "/blob?sv=1&sig={}",
    "/o?X-Amz-Signature={}&a=1",
    "Authorization: Bearer {}",
    "authorization=Basic {} next",
    "map[Authorization:[Bearer {}] Accept:[*/*]]",
    '{{"Authorization": ["Token {}"]}}',
    "sent bearer {} again",
    "X-Vault-Token: {}",
    "X-Consul-Token:{}",
    "password={} user=ops",
    "DB_PASSWORD={}",
    "Server=db;Pwd={};Port=1",
    "password = '{}'",
    'client_secret="{}" a="b"',
    "login with password: {} for ops",
    "Config{{User:ops Password:{}}}",
    '{{"apiKey":"{}","a":1}}',
    '{{"SecretID": "{}"}}',
    "{{'db_pass': '{}'}}",
    '{{"name":"DB_PASSWORD","value":"{}"}}',
    "AWS_SECRET_ACCESS_KEY={}",
    "Unseal Key 1: {}",
    "k3s server --token {} --debug",
    "consul -token={}",
    '["--db-password","{}","--debug"]',
    "etcdctl --user=root:{} get a",
    "curl -u ops:{} host",
    'the token "{}" is invalid',
    "ETCDCTL_USER=root:{} rejected",
    '{{"variable-name":"ETCDCTL_USER","variable-value":"root:{}"}}',
    "DB_PASSWORD_PROD={} is wrong",
    "SECRET_KEY_BASE={}",
    "tokenString={}",
    "AccountName=shop;AccountKey={};a=1",
    "kubeadm join --certificate-key {}",
    '{{"passwords":["{}"]}}',
    '{{"token":["{0}","{0}"],"a":["b"]}}',
    "tokens=[{0} {0}] sent",
    "ops:{}@10.0.0.1:2379 unreachable",
    "password={{{}}}",
    "example.com/token: {}",
    "-----BEGIN EC PRIVATE KEY-----{}-----END EC PRIVATE KEY-----",
]


def masked(text):
    return Masks().in_text(text)


@pytest.mark.parametrize("place", PLACES)
def test_only_the_secret_is_replaced_however_often_the_line_is_wrapped(place):
    line, expected = place.format("hunter2pw"), place.format("MASKED_1")
    for _ in range(3):
        assert masked(line) == expected
        line, expected = json.dumps({"log": f"{line}\n"}), json.dumps({"log": f"{expected}\n"})


@pytest.mark.parametrize(
    ("place", "secret"),
    [
        ("https://ops:{}@host/a@b", "p@ss:w0rd"),
        ("https://ops:{}@host", "pa/ss?"),
        ("Cookie: {} sent", "theme=dark; session=hunter2pw"),
        ("Authorization: {} sent", "OAuth hunter2pw"),
        ("Authorization: {}", "hunter2pw rejected"),
        ("map[Authorization:[{}] Accept:[*/*]]", "Splunk opensesame"),
        ("Authorization: {} sent", 'Digest username="ops", response="hunter2pw"'),
        ("Authorization: {}", "AWS4-HMAC-SHA256 Credential=AKIA/2027, SignedHeaders=host, Signature=hunter2pw"),
        ("bad password '{}'", "abc1234!pw"),
        ('login with password "{}" failed', "open sesame"),
        ("postgres://ops:{}@db", "2024/pw"),
        ("api_key={}", "12345678"),
        ("https://{}@git.example.com", "a1" * 12),
        ("password={} a=1", "a,b;c&d!"),
        ("password: {}", "swordfish"),
        ("password={}", "123456"),
        ("/login?token={}", "123456"),
        ("X-Vault-Token: {}", "root"),
        ("Authorization: Bearer {} sent", "opensesame"),
        ("sent Basic {}", "dXNlcjpwYXNz"),
        ('password="{}" a="b"', r"two \"words\" \\"),
        ('"password=""{}"" a=1"', "hunter2pw"),
        (r"/kv?a=1\u0026token={}\u0026b=2", "hunter2pw"),
        (r"\u001b[36mpassword\u001b[0m={}", "hunter2pw"),
        ("got {}.", "eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln"),
        ("revoked {}", "hvs." + "A1b" * 9),
        ("revoked {}", "s." + "A1b" * 8),
        ("joined with {}", "K10" + "ab" * 32 + "::server:secret"),
    ],
)
def test_secrets_of_other_forms(place, secret):
    assert masked(place.format(secret)) == place.format("MASKED_1")


@pytest.mark.parametrize(
    "fact",
    [
        "cannot read token: connection refused",
        "failed to get token: Unauthorized",
        "invalid bearer token: signature is invalid",
        "failed to renew lease shop/db-password: context deadline exceeded",
        "failed to get token: i/o timeout",
        "failed to get token: NotFound",
        "open /run/secrets/serviceaccount/token: input/output error",
        "getting credentials: ExpiredToken: The security token is expired",
        "failed to read token: /var/run/shop/token: no such file",
        "etcd --initial-cluster-token etcd-cluster-1 --authorization-mode=Node",
        'Get "https://vault-token:8200/v1?timeout=5s": EOF',
        "authorization: denied by policy",
        "password_attempts=3 tokens=[1 2] remote_user=system:admin image=etcd:v3@sha256:1234567890",
        'secret "db-token": not found',
        "auth: simple token is not cryptographically signed",
        '{"initial-cluster-token":"etcd-cluster-1","auth-token":"simple"}',
        '{"log":[{"Command":{"token":7}},{"Command":{"secret":null}}]}',
        '{"msg":"enter your password:","level":"info"}',
        '{"msg":"unknown flag --token","level":"info"}',
        'secret="shop/tls" secretName=tls token_ttl=30s --token-file=/run/token',
        "password= user=ops",
        "password=*** token=[REDACTED] token=${TOKEN}",
        "fencing token=42",
        "--- PASS: TestBasicAgree2B (1.2s)",
        "Test (2B): basic agreement ...",
        "https://10.0.0.1:6443/users/ops@example.com https://[::1]:2379/a@b ssh://git@host:22/a",
        "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380 by ops@example.com",
        'key:"/registry/secrets/shop/tls" /get?key=seat14',
    ],
)
def test_facts_stay(fact):
    assert masked(fact) == fact


def test_json_keeps_its_fields_whatever_its_texts_contain():
    words = ["token", "password", "--token", "cookie", "Bearer ", "://a:", "-u a:", "?sig=", "hunter2pw", "value"]
    words += ["Authorization: A b", "token=[a", "_user=a:", "@a:22", "password "]
    pieces = [*words, *"=:=: \"'\\,;&@[]{}\n"]
    chance = random.Random(1)

    def text():
        return "".join(chance.choices(pieces, k=chance.randint(0, 6)))

    for _ in range(2000):
        line = json.dumps({"msg": text(), "term": 3, "token": text(), "log": [text(), text()], "role": "leader"})
        for result in (masked(line), json.loads(masked(json.dumps(line)))):
            fields = json.loads(result)
            assert (fields["term"], len(fields["log"]), fields["role"]) == (3, 2, "leader"), line


def test_a_number_in_json_becomes_a_text():
    assert masked('[{"password":1234},{"a":1}]') == '[{"password":"MASKED_1"},{"a":1}]'


def test_a_message_that_journald_has_written_as_bytes_is_masked():
    line = masked(json.dumps({"MESSAGE": list(b"\x1b[31mpassword\x1b[0m=hunter2pw")}))
    assert bytes(json.loads(line)["MESSAGE"]) == b"\x1b[31mpassword\x1b[0m=MASKED_1"


@pytest.mark.parametrize(
    "piece",
    [
        *("://a:", "://a:b@c", "token", "token ", "token=", 'token="', "token='", "--token ", "cookie=a=", "eyJ"),
        *("token_", "token=[a ", "token={", "password '", "/token: a ", "authorization: A b=", ":a@"),
        *"@-!\\ ",
    ],
)
@pytest.mark.parametrize("opening", ["", '\\"'])
def test_a_long_line_is_read_only_once(piece, opening):
    """A pattern that began again at each piece would make this test hang."""
    line = f"? -u bearer s. @ password=hunter2pw token={opening}{piece * (100_000 // len(piece))}a"
    assert masked(line).startswith("? -u bearer s. @ password=MASKED_")


# In reports

URL = "https://ops:hunter2pw@10.0.0.1:6443/apis/leases?token=abcd1234secret"


def has_secrets(text):
    return "hunter2pw" in text or "abcd1234secret" in text


def state(server, command, **more):
    log = [{"term": 1, "command": command}]
    return json.dumps({"server": server, "term": 1, "role": "follower", "log": log, "commit": 1, **more}) + "\n"


def test_a_report_on_a_lease_keeps_the_address(tmp_path):
    text = f'09:30:07 error retrieving resource lock shop/billing: Get "{URL}": context deadline exceeded\n'
    (tmp_path / "controller.log").write_text(text)
    for report in map(lease_report, (text, tmp_path / "controller.log")):
        assert "https://ops:MASKED_1@10.0.0.1:6443" in str(report)
        assert not has_secrets(f"{report} {report._repr_html_()} {report.stories}")


@pytest.mark.parametrize("name", ["onepassword", "cloud-credential", "token-refresher", "authorization", "secret"])
@pytest.mark.parametrize(
    "error",
    [
        "client rate limiter Wait returned an error",
        'leases.coordination.k8s.io "{0}" is forbidden',
        'Get "https://10.0.0.1/apis/namespaces/op/leases/{0}": http2: client connection lost',
        'Operation cannot be fulfilled on leases.coordination.k8s.io "{0}": the object has been modified',
    ],
)
def test_the_name_of_a_lock_hides_nothing(name, error):
    line = f"error retrieving resource lock op/{name}: {error.format(name)}"
    assert masked(line) == line


def test_a_replay_has_no_secrets_in_its_report_its_steps_or_its_page(tmp_path):
    error = json.dumps({"level": "error", "msg": f"cannot reach {URL}"})
    (tmp_path / "s1.log").write_text(state("S1", "set password=hunter2pw") + error)
    run = replay(tmp_path / "s1.log")
    run.lab().save_html(tmp_path / "run.html")
    assert "MASKED_1" in str(run)
    assert not has_secrets(f"{run} {run._repr_html_()} {run.coverage} {(tmp_path / 'run.html').read_text('utf-8')}")


def test_a_refusal_quotes_no_secrets(tmp_path):
    (tmp_path / "app.log").write_text(f"ERROR cannot reach {URL}\n")
    with pytest.raises(ReplayError, match="ops:MASKED_1@") as refusal:
        replay(tmp_path / "app.log")
    assert not has_secrets(str(refusal.value))


@pytest.mark.parametrize(("other", "is_broken"), [("hunter2pw", False), ("hunter3pw", True)])
def test_commands_that_differ_only_in_a_secret_still_differ(tmp_path, other, is_broken):
    (tmp_path / "s1.log").write_text("token=abcd1234secret\n" + state("S1", "set password=hunter2pw"))
    (tmp_path / "s2.log").write_text(state("S2", f"set password={other}"))
    assert bool(replay(tmp_path).violations) is is_broken
