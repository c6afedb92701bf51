"""No report on a log shows a password or a token. All secrets here are made up."""

import json
import random
import re
import string

import pytest

from raft_lab import replay
from raft_lab.kube import lease_report
from raft_lab.kube.records import BadRecord
from raft_lab.tools.lease.quoting import message_of
from raft_lab.tools.replay.masking import masked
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
    "password=Zq7;b={}",
    "password=Zq7&{}",
    "password=Zq7,{}",
    "password\t{}",
    "password:\t{}",
    "url=https%3A%2F%2Fops%3A{}%40db",
    "redirect=%2Fa%3Fpassword%3D{}",
    "<password>{}</password>",
    "<kennwort>open {}</kennwort>",
    "mysql -p{}",
    "redis-cli -a {}",
    "encrypt = {}AAAAAAAAAAAAAAAA==",
    "password => {}",
    "password is {}",
    "the password for the user ops was: {}",
    "password: correct horse {}",
    "token: {} was rejected",
    "shop/password: {}",
    "token_file={}",
    "kennwort={}",
    "kennwort = 'open {}'",
    'settings["kennwort"] = "{}"',
    "CREATE USER ops IDENTIFIED BY '{}'",
    "https://ops:2024/{}@db",
    'https://ops:a"{}@db',
    "sqlplus ops/{}@db",
    "the api key is {}",
    "Cookie: session={}",
    "session_id={}",
    'invalid value "{}" for flag -password',
    "{} is not a valid token",
    "password: /{}",
    "CONFIG SET requirepass {}",
    "masterauth {}",
    "rootpw {}",
    "client-key-data: {}",
    "https://shop.example.com/back?a=1&code={}",
]


@pytest.mark.parametrize("secret", ["Kx81vv", "hunter2", "swordfish", "48151623"])
def test_a_secret_is_masked_however_often_its_line_is_wrapped(secret):
    for place in PLACES:
        line = place.format(secret)
        for _ in range(3):
            assert secret not in masked(line)
            line = json.dumps({"log": f"{line}\n"})


@pytest.mark.parametrize("alphabet", [string.ascii_letters + string.digits, "0123456789abcdef", string.ascii_letters])
def test_a_random_secret_is_masked_in_any_sentence(alphabet):
    chance = random.Random(1)
    for _ in range(200):
        secret = "".join(chance.choices(alphabet, k=chance.randint(24, 44)))
        assert masked(f"cannot use {secret}") == "cannot use MASKED"


@pytest.mark.parametrize(
    ("place", "secret"),
    [
        ("https://ops:{}@host/a@b", "p@ss:w0rd"),
        ("https://ops:{}@host", "pa/ss?"),
        ("Cookie: {} sent", "theme=dark; session=hunter2pw"),
        ("Authorization: {} sent", "OAuth hunter2pw"),
        ("Authorization: {} rejected", "hunter2pw"),
        ("map[Authorization:[{}] Accept:[*/*]]", "Splunk opensesame"),
        ('Authorization: Digest username="ops", response="{}" sent', "hunter2pw"),
        ("Authorization: AWS4-HMAC-SHA256 Credential=AKIA/2027, SignedHeaders=host, Signature={}", "hunter2pw"),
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
        ("revoked {}", "b52bc310-16b1-1c52-22db-5ff2eb87d0a7"),
        ("posted to https://chat.example.com/hooks/{}", "Kx81vv/abcde"),
        ("joined with {}", "K10" + "ab" * 32 + "::server:secret"),
    ],
)
def test_secrets_of_other_forms(place, secret):
    shown = masked(place.format(secret))
    assert "MASKED" in shown
    assert [piece for piece in re.findall(r"[a-z\d]{4,}", secret) if piece in shown] == []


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
        "etcd --initial-cluster-token etcd-cluster-1",
        'Get "https://vault-token:8200/v1?timeout=5s": EOF',
        "authorization: denied by policy",
        "remote_user=system:admin go.etcd.io/etcd@v3.5.0/server.go:12",
        'secret "db-token": not found',
        "auth: simple token is not cryptographically signed",
        '{"initial-cluster-token":"etcd-cluster-1"}',
        '{"msg":"enter your password:","level":"info"}',
        "transport: authentication handshake failed: x509: certificate signed by unknown authority",
        "x509: certificate is valid for etcd-0.example.com, 10.0.0.1, not zookeeper1:2380",
        'request "key:\\"/registry/pods/shop/billing-7d9f8b6c5-x2k4p\\" " took too long (1.2s) to execute',
        'User "system:serviceaccount:shop:billing" cannot get resource "leases" in API group "coordination.k8s.io"',
        "lock is held by billing-7d9f8b6c5-x2k4p_b52bc310-16b1-1c52-22db-5ff2eb87d0a7 and has not yet expired",
        "open /var/lib/etcd/member/wal/0000000000000001-00000000000186a1.wal: input/output error",
        "tocommit(123456) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?",
        "{Suffrage:Voter ID:b52bc310-16b1-1c52-22db-5ff2eb87d0a7 Address:192.0.2.2:4647}",
        "--- FAIL: TestBasicAgree2B (1.2s)",
        "https://[::1]:2379/a",
        "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380",
        'key:"/registry/secrets/shop/tls"',
    ],
)
def test_facts_stay(fact):
    assert masked(fact) == fact


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("secretName=tls token_ttl=30s", "secretName=MASKED token_ttl=MASKED"),
        ("password= user=ops", "password= MASKED"),
        ("ssh://git@host:22/a by ops@example.com", "ssh://MASKED@host:22/a by MASKED@example.com"),
        ("/get?key=seat14", "/get?key=MASKED"),
    ],
)
def test_a_fact_that_may_be_a_secret_is_masked(line, shown):
    assert masked(line) == shown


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
    assert "hunter2pw" not in message_of(line).quote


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
        assert "https://MASKED@10.0.0.1:6443" in str(report)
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
    assert "MASKED" in str(run)
    assert not has_secrets(f"{run} {run._repr_html_()} {run.coverage} {(tmp_path / 'run.html').read_text('utf-8')}")


def test_a_refusal_quotes_no_secrets(tmp_path):
    (tmp_path / "app.log").write_text(f"ERROR cannot reach {URL}\n")
    with pytest.raises(ReplayError, match="//MASKED@") as refusal:
        replay(tmp_path / "app.log")
    assert not has_secrets(str(refusal.value))


@pytest.mark.parametrize(("other", "is_broken"), [("hunter2pw", False), ("hunter3pw", True)])
def test_commands_that_differ_only_in_a_secret_still_differ(tmp_path, other, is_broken):
    (tmp_path / "s1.log").write_text("token=abcd1234secret\n" + state("S1", "set password=hunter2pw"))
    (tmp_path / "s2.log").write_text(state("S2", f"set password={other}"))
    assert bool(replay(tmp_path).violations) is is_broken


def everything_about(lines, folder):
    """Return all that both tools show of some lines."""
    log = folder / "e.log"
    first = "raft2024/01/01 10:00:00 INFO: 1111111111111111 became leader at term 2"
    log.write_text("\n".join([first, *lines, "10:00:02 failed to renew lease shop/billing: timed out\n"]))
    run, report = replay(log), lease_report(log)
    return f"{run} {run._repr_html_()} {run.coverage} {run._quotations} {report} {report.stories}"


@pytest.mark.parametrize(
    "line_with",
    [
        lambda words: f"2024-01-01 10:00:01.000000 W | etcdserver: request failed: {words} gave an error",
        lambda words: json.dumps({"level": "warn", "msg": "request failed", "error": words}),
    ],
    ids=["text", "JSON"],
)
def test_no_form_of_a_secret_reaches_a_report(line_with, tmp_path):
    shown = everything_about([line_with(place.format("Kx81vv")) for place in PLACES], tmp_path)
    assert "request failed" in shown
    assert "Kx81vv" not in shown


def test_a_cut_cannot_separate_a_secret_from_its_name(tmp_path):
    lines = [f"10:00:01 ERROR {'so ' * 200} password is {'a ' * count} swordfish" for count in range(55, 110, 9)]
    lines.append(json.dumps({"level": "error", "msg": "failed", "detail": f"{'so ' * 40} pin {'a ' * 40} swordfish"}))
    assert "swordfish" not in everything_about(lines, tmp_path)


def test_a_field_is_shown_only_if_it_is_known(tmp_path):
    line = json.dumps({"level": "warn", "msg": "failed", "kennwort": "open swordfish", "peer": "zookeeper1"})
    assert 'kennwort="open MASKED" peer=zookeeper1' in everything_about([line], tmp_path)


def test_a_crash_and_a_command_with_fields_show_no_secrets(tmp_path):
    command = {"op": "put", "password": "swordfish"}
    (tmp_path / "s1.log").write_text(state("S1", command) + "panic: cannot run mysql -pswordfish\n")
    run = replay(tmp_path)
    assert "cannot run mysql MASKED" in str(run)
    assert "swordfish" not in f"{run} {run.coverage} {run.cluster.world}"


@pytest.mark.parametrize("damaged", [" password: swordfish", "password: [swordfish", "password: *swordfish"])
def test_damaged_yaml_is_quoted_without_its_secrets(damaged):
    with pytest.raises(BadRecord) as refusal:
        lease_report(f"kind: Lease\nspec:\n  holderIdentity: a\n{damaged}")
    assert "swordfish" not in str(refusal.value)


def test_a_stray_item_beside_a_lease_is_not_quoted():
    with pytest.raises(BadRecord, match="not a Kubernetes object") as refusal:
        lease_report('[{"kind": "Lease", "spec": {"holderIdentity": "a"}}, "password=swordfish"]')
    assert "swordfish" not in str(refusal.value)
