"""The alerts and the dashboard in monitoring/, and those of etcd, find what they select on a live cluster."""

import json
import re
import subprocess

import pytest

from cluster import ROOT, Cluster
from etcd_rpc import Client
from isolation import own
from polling import eventually

yaml = pytest.importorskip("yaml", reason="needs `pip install -r requirements.txt`")
pytestmark = pytest.mark.tern

ALERTS = ROOT / "monitoring" / "alerts.yaml"
RULES = [rule for group in yaml.safe_load(ALERTS.read_text())["groups"] for rule in group["rules"]]
PANELS = json.loads((ROOT / "monitoring" / "dashboard.json").read_text())["panels"]
TARGETS = [target for panel in PANELS for target in panel["targets"]]
QUOTA = 1 << 30

# What the alerts and the dashboard of etcd 3.7 select.
STOCK_SELECTORS = """
    etcd_server_has_leader etcd_server_leader_changes_seen_total etcd_server_quota_backend_bytes
    etcd_server_proposals_failed_total etcd_server_proposals_pending
    etcd_server_proposals_committed_total etcd_server_proposals_applied_total
    etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes process_resident_memory_bytes
    etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"}
    etcd_disk_backend_commit_duration_seconds_bucket{le="+Inf"}
    etcd_network_client_grpc_received_bytes_total etcd_network_client_grpc_sent_bytes_total
    etcd_network_peer_received_bytes_total{From=~".+"} etcd_network_peer_sent_bytes_total{To=~".+"}
    etcd_network_peer_sent_failures_total{To=~".+"} etcd_network_peer_round_trip_time_seconds_bucket{To=~".+"}
    grpc_server_started_total{grpc_type="unary"}
    grpc_server_handled_total{grpc_type="unary",grpc_method=~".+",grpc_code=~"Unknown|Internal|Unavailable"}
    grpc_server_handling_seconds_bucket{grpc_method!="Defragment",grpc_type="unary"}
    grpc_server_started_total{grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}
    grpc_server_handled_total{grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}
    grpc_server_started_total{grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}
    grpc_server_handled_total{grpc_service="etcdserverpb.Lease",grpc_type="bidi_stream"}
"""
SELECTOR = re.compile(r"\b((?:etcd|tern|grpc_server|process)_\w+)(?:\{([^}]*)\})?")
MATCHER = re.compile(r'(\w+)(=~|!=|=)"([^"]*)"')
# Prometheus adds these labels.
TARGET_LABELS = {"job", "instance"}


def latency(name, labels):
    """All observations take under 10 ms, or all between 10 ms and 1 s."""
    buckets = [("0.01", "0+60x90", "0x90"), ("1", "0+60x90", "0+60x90"), ("+Inf", "0+60x90", "0+60x90")]
    return [(f'{name}_bucket{{{labels}le="{bound}"}}', *values) for bound, *values in buckets]


# For each alert, its series with their values by the minute in a healthy cluster and in a faulty one.
SCENARIOS = {
    "TernMemberDown": [("up{}", "1x90", "0x90")],
    "TernNoLeader": [("etcd_server_has_leader{}", "1x90", "0x90")],
    "TernPeerUnreachable": [("etcd_network_active_peers{}", "1x90", "0x90")],
    "TernFrequentElections": [("etcd_server_leader_changes_seen_total{}", "1x70 4x20", "0+1x90")],
    "TernLearnerNotPromoted": [("etcd_server_is_learner{}", "0x50 1x40", "1x90")],
    "TernRequestsFailing": [
        ('grpc_server_handled_total{grpc_type="unary",grpc_code="OK"}', "0+1000x90", "0+1000x90"),
        ('grpc_server_handled_total{grpc_type="unary",grpc_code="NotFound"}', "0+500x90", "0x90"),
        ('grpc_server_handled_total{grpc_type="unary",grpc_code="Unavailable"}', "0+5x90", "0+50x90"),
    ],
    "TernRequestsSlow": latency("grpc_server_handling_seconds", 'grpc_service="etcdserverpb.KV",'),
    "TernDiskSlow": latency("etcd_disk_wal_fsync_duration_seconds", ""),
    "TernPeerSlow": latency("etcd_network_peer_round_trip_time_seconds", ""),
    "TernApplyLagging": [
        ("tern_raft_commit_index{}", "9+1000x90", "9+1000x90"),
        ("tern_raft_applied_index{}", "0+1000x90", "0+500x90"),
    ],
    "TernCorruptAlarm": [('tern_alarm_active{type="CORRUPT"}', "0x90", "1x90")],
    "TernNoSpaceAlarm": [('tern_alarm_active{type="NOSPACE"}', "0x90", "1x90")],
    "TernQuotaAlmostUsed": [
        ("etcd_mvcc_db_total_size_in_bytes{}", "90x90", "90x90"),
        ("etcd_server_quota_backend_bytes{}", "+Inf " * 90, "100x90"),
    ],
    "TernDiskFull": [("tern_checkpoint_lacks_space{}", "0x90", "1x90")],
    "TernMemberNotReady": [
        ('tern_member_readiness{state="ready"}', "1x90", "0x90"),
        ('tern_member_readiness{state="log-stalled"}', "0x90", "1x90"),
    ],
    "TernBackupsFailing": [("tern_snapshot_failures_total{}", "3x90", "0x40 1x50")],
    "TernArchiveFailing": [("tern_archive_failing{}", "0x90", "1x90")],
    "TernArchiveStale": [("tern_archive_restorable_timestamp_seconds{}", "0+60x90", "60x90")],
    "TernCertificateExpiring": [
        ("tern_tls_certificate_expiry_timestamp_seconds{}", "9000000x90", "90000x90")
    ],
    "TernFileDescriptorsLow": [
        ("process_open_fds{}", "50x90", "900x90"),
        ("process_max_fds{}", "1024x90", "1024x90"),
    ],
}


def promtool(*arguments):
    done = subprocess.run(["promtool", *arguments], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_each_alert_fires_for_its_fault_and_not_otherwise(tmp_path):
    assert set(SCENARIOS) == {rule["alert"] for rule in RULES}
    tests = []
    for alert, series in SCENARIOS.items():
        inputs = [
            {"series": name.replace("{", f'{{job="tern-{state}",instance="a",'), "values": text.strip()}
            for name, *values in series
            for state, text in zip(("healthy", "faulty"), values, strict=True)
        ]
        expected = {
            "expr": 'count by (alertname, job) (ALERTS{alertstate="firing"})',
            "eval_time": "80m",
            "exp_samples": [{"labels": f'{{alertname="{alert}",job="tern-faulty"}}', "value": 1}],
        }
        tests.append(
            {"name": alert, "interval": "1m", "input_series": inputs, "promql_expr_test": [expected]}
        )
    suite = {"rule_files": [str(ALERTS)], "evaluation_interval": "10m", "tests": tests}
    (tmp_path / "test.yaml").write_text(json.dumps(suite))

    promtool("test", "rules", tmp_path / "test.yaml")


def test_the_queries_of_the_dashboard_are_valid(tmp_path):
    rules = [
        {"record": f"query{index}", "expr": target["expr"].replace("$__rate_interval", "1m")}
        for index, target in enumerate(TARGETS)
    ]
    (tmp_path / "rules.yaml").write_text(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))

    promtool("check", "rules", tmp_path / "rules.yaml")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    backups = tmp_path_factory.mktemp("backups")
    config = f'[limits]\nquota-bytes = {QUOTA}\n[snapshots]\ndirectory = "{backups}"\ninterval = "1h"'
    with Cluster(tls=True, config=config) as cluster:
        cluster.etcdctl(cluster.members[0])("put", "key", "value")
        yield cluster


def scrape(member):
    samples = re.findall(r"^(\w+)(?:\{(.*)\})? (\S+)$", member.get("/metrics", timeout=30), re.MULTILINE)
    return [
        (name, {k: v for k, _, v in MATCHER.findall(labels)}, float(value)) for name, labels, value in samples
    ]


def select(samples, selector):
    name, matchers = SELECTOR.match(selector).groups("")

    def matches(labels, label, operator, text):
        if label not in labels:
            return label in TARGET_LABELS
        return (
            re.fullmatch(text, labels[label])
            if operator == "=~"
            else (labels[label] == text) == (operator == "=")
        )

    wanted = MATCHER.findall(matchers)
    return [s for s in samples if s[0] == name and all(matches(s[1], *matcher) for matcher in wanted)]


def total(member, selector):
    return sum(value for _, _, value in select(scrape(member), selector))


def test_every_series_and_label_that_is_selected_exists(cluster):
    samples = scrape(cluster.members[0])
    queries = [(rule["expr"], rule["annotations"]["summary"]) for rule in RULES]
    queries += [(target["expr"], target.get("legendFormat", "")) for target in TARGETS]
    missing = []
    for query, text in [*queries, (STOCK_SELECTORS, "")]:
        grouped = re.findall(r"\w+", " ".join(re.findall(r"by \(([^)]*)\)", query)))
        labels = {*grouped, *re.findall(r"\{\{ ?(?:\$labels\.)?(\w+)", text)} - TARGET_LABELS
        for match in SELECTOR.finditer(query):
            if not any(labels <= set(found) for _, found, _ in select(samples, match[0])):
                missing.append((match[0], labels))

    assert not missing


def test_calls_and_their_bytes_are_counted(cluster):
    member = cluster.members[0]
    least_growth = {
        'grpc_server_started_total{grpc_method="Put"}': 1,
        'grpc_server_handled_total{grpc_method="Put",grpc_code="OK"}': 1,
        'grpc_server_handling_seconds_count{grpc_method="Put"}': 1,
        'grpc_server_handling_seconds_sum{grpc_method="Put"}': 1e-6,
        "etcd_network_client_grpc_received_bytes_total": 100_000,
        "etcd_network_client_grpc_sent_bytes_total": 100_000,
        "etcd_network_peer_sent_bytes_total": 100_000,
    }
    before = {selector: total(member, selector) for selector in least_growth}

    with member.channel() as channel:
        client = Client(channel)
        client.call("Put", {"key": b"large", "value": bytes(100_000)})
        client.call("Range", {"key": b"large"})

    assert not [s for s, least in least_growth.items() if total(member, s) - before[s] < least]
    assert total(member, "etcd_server_quota_backend_bytes") == QUOTA
    eventually(lambda: total(cluster.members[1], "etcd_network_peer_received_bytes_total") > 100_000)
    eventually(lambda: total(member, "etcd_network_peer_round_trip_time_seconds_sum") > 0)


@pytest.mark.parametrize("sent, label", [("3.5", "3.5"), (None, "unknown"), ("3.x", "other"), ('"', "other")])
def test_calls_are_counted_by_the_api_version_of_their_client(cluster, sent, label):
    member = cluster.members[0]
    metadata = [("client-api-version", sent)] if sent else []

    def counted(kind):
        return total(
            member, f'etcd_server_client_requests_total{{client_api_version="{label}",type="{kind}"}}'
        )

    with member.channel() as channel:
        client = Client(channel)
        before = counted("unary"), counted("stream")
        client.calls["Range"](client.methods["Range"][1](key=b"a"), metadata=metadata, timeout=30)
        path, request, _ = client.methods["LeaseKeepAlive"]
        renew = channel.stream_stream(path, request.SerializeToString)
        list(renew(iter([request(ID=1)]), metadata=metadata, timeout=30))

    assert counted("unary") > before[0] and counted("stream") > before[1]


def test_keys_leases_and_compactions_are_counted():
    expected = {
        "mvcc_keys_total": 2,
        "mvcc_total_put_size_in_bytes": 16,
        "mvcc_db_compaction_keys_total": 1,
        "mvcc_db_compaction_total_duration_milliseconds_count": 1,
        "lease_granted_total": 2,
        "lease_ttl_total_sum": 602,
        "lease_renewed_total": 1,
        "lease_revoked_total": 2,
        "server_lease_expired_total": 1,
    }
    with Cluster(1) as cluster:
        member, control = cluster.members[0], cluster.etcdctl()
        _, lease = (control("lease", "grant", ttl)[0].split()[1] for ttl in ("2", "600"))
        control("put", "a", "one")
        assert total(member, "etcd_debugging_mvcc_keys_total") == 1

        for arguments in (["a", "two"], ["b", "one"], ["c", "one", f"--lease={lease}"]):
            control("put", *arguments)
        control("lease", "keep-alive", "--once", lease)
        control("lease", "revoke", lease)
        control("compact", "--physical", "4")

        eventually(lambda: total(member, "etcd_debugging_lease_revoked_total") == 2)
        eventually(lambda: total(member, "etcd_debugging_mvcc_db_compaction_last") > 0)
        assert {name: total(member, f"etcd_debugging_{name}") for name in expected} == expected


@own("cluster")
def test_failures_to_reach_a_dead_peer_are_counted(cluster):
    survivor, _, victim = cluster.members
    dead = select(scrape(victim), "etcd_server_id")[0][1]["server_id"]
    failures = f'etcd_network_peer_sent_failures_total{{To="{dead}"}}'
    before = total(survivor, failures)

    victim.kill()

    eventually(lambda: total(survivor, failures) > before + 2)
