"""`tern certs`, judged by the openssl command."""

import subprocess

import pytest

from cluster import Cluster

pytestmark = pytest.mark.tern


@pytest.fixture
def cluster():
    """Two members that have their certificates and are not started."""
    cluster = Cluster(size=2, tls=True)
    yield cluster
    cluster.close()


def contents(cluster):
    return {
        str(p.relative_to(cluster.certs)): p.read_bytes() for p in cluster.certs.rglob("*") if p.is_file()
    }


def changes(cluster, *arguments):
    """Runs the command, and returns the files that it added, changed or removed."""
    before = contents(cluster)
    cluster.make_certs(*arguments)
    after = contents(cluster)
    return {name for name in before | after if before.get(name) != after.get(name)}


def verifies(cluster, name, *options, ca="ca.crt"):
    command = ["openssl", "verify", "-x509_strict", "-CAfile", ca, *options, name]
    return subprocess.run(command, cwd=cluster.certs, capture_output=True).returncode == 0


def refusal(cluster, *arguments):
    before = contents(cluster)
    done = subprocess.run(
        [cluster.binary, "certs", *arguments], cwd=cluster.directory, capture_output=True, text=True
    )
    assert done.returncode != 0 and contents(cluster) == before
    return done.stderr


LEAVES = {"a.crt", "a-peer.crt", "b.crt", "b-peer.crt", "client.crt"}
RENEWED = LEAVES | {"superseded.pem"}


def test_each_certificate_is_good_for_its_use_only_and_keys_are_private(cluster):
    uses = {
        name: [verifies(cluster, name, "-purpose", purpose) for purpose in ("sslserver", "sslclient")]
        for name in ("a.crt", "a-peer.crt", "client.crt")
    }

    assert uses == {"a.crt": [True, False], "a-peer.crt": [True, True], "client.crt": [False, True]}
    assert verifies(cluster, "b.crt", "-verify_ip", "127.0.0.1", "-crl_check", "-CRLfile", "ca.crl")
    assert {p.stat().st_mode & 0o777 for p in cluster.certs.glob("*.key")} == {0o600}


def test_each_action_changes_only_its_files(cluster):
    assert changes(cluster, "create", "--user", "alice") == {"users/alice.crt", "users/alice.key"}
    assert changes(cluster, "revoke", "certs/users/alice.crt") == {"ca.crl"}
    assert changes(cluster, "renew") == RENEWED
    assert changes(cluster, "rotate", "trust") == {"ca.crt", "ca-next.key"}


def test_a_list_creates_nothing(cluster):
    (cluster.certs / "a.crt").unlink()

    listed = {entry["file"] for entry in cluster.make_certs("list")["certificates"]}

    assert listed == LEAVES - {"a.crt"} | {"ca.crt"} and "a.crt" not in contents(cluster)


def test_a_mistaken_action_changes_nothing(cluster):
    assert "certs create" in refusal(cluster, "renew", "--directory", "elsewhere")
    assert not (cluster.directory / "elsewhere").exists()
    assert "'list'" in refusal(cluster, "lsit")
    assert "changes nothing" in refusal(cluster, "list", "--user", "alice")
    assert "takes no argument" in refusal(cluster, "renew", "certs/a.crt")
    assert "needs the file" in refusal(cluster, "revoke")
    assert "trust, issue, finish" in refusal(cluster, "rotate")


def test_another_run_adds_only_what_is_missing(cluster):
    assert changes(cluster) == set()

    with open(cluster.directory / "cluster.conf", "a") as file:
        file.write('[[members]]\nname = "c"\nclient = "c.example:2379"\npeer = "c.example:2380"\n')
        file.write('metrics = "c.example:2381"\n')

    assert changes(cluster, "--user", "alice") == {
        "c.crt",
        "c.key",
        "c-peer.crt",
        "c-peer.key",
        "users/alice.crt",
        "users/alice.key",
    }
    assert verifies(cluster, "c.crt", "-verify_hostname", "c.example")


def test_a_renewal_keeps_the_keys_and_the_added_names(cluster):
    assert changes(cluster, "--san", "store.example", "--san", "2001:db8::1") == RENEWED - {"client.crt"}
    assert changes(cluster, "--renew") == RENEWED
    assert verifies(cluster, "a.crt", "-verify_hostname", "store.example", "-verify_ip", "2001:db8::1")


def test_a_revoked_certificate_of_a_member_gets_a_new_key_and_that_of_a_user_stays_revoked(cluster):
    cluster.make_certs("--user", "alice")

    changed = changes(cluster, "--revoke", "certs/a-peer.crt", "--revoke", "certs/users/alice.crt")

    assert changed == {"ca.crl", "a-peer.crt", "a-peer.key"}
    assert changes(cluster, "--renew") == RENEWED
    assert not verifies(cluster, "users/alice.crt", "-crl_check", "-CRLfile", "ca.crl")
    assert verifies(cluster, "a-peer.crt", "-crl_check", "-CRLfile", "ca.crl")


def test_revoking_an_earlier_certificate_replaces_the_key_that_is_still_in_use(cluster):
    (cluster.directory / "first.crt").write_bytes(contents(cluster)["a.crt"])
    cluster.make_certs("--renew")
    (cluster.directory / "second.crt").write_bytes(contents(cluster)["a.crt"])

    assert changes(cluster, "--revoke", "first.crt") == {"ca.crl", "a.crt", "a.key"}
    assert not verifies(cluster, "../second.crt", "-crl_check", "-CRLfile", "ca.crl")


def test_a_lost_revocation_list_is_replaced_only_on_request(cluster):
    cluster.make_certs("--user", "alice")
    cluster.make_certs("--revoke", "certs/users/alice.crt")
    assert changes(cluster, "--new-crl") == set()

    (cluster.certs / "ca.crl").unlink()

    for arguments in [(), ("--renew",), ("--revoke", "certs/a.crt"), ("--rotate-ca", "trust")]:
        assert "undo every revocation" in refusal(cluster, *arguments)
    assert changes(cluster, "--new-crl") == {"ca.crl"}


def test_the_ca_is_rotated_in_order(cluster):
    (cluster.directory / "old.crt").write_bytes(contents(cluster)["ca.crt"])
    assert "certs rotate trust" in refusal(cluster, "--rotate-ca", "issue")

    assert changes(cluster, "--rotate-ca", "trust") == {"ca.crt", "ca-next.key"}
    assert "still in use" in refusal(cluster, "--rotate-ca", "finish")
    assert changes(cluster, "--rotate-ca", "issue") == RENEWED | {
        "ca.key",
        "ca-next.key",
        "ca-previous.key",
        "ca.crl",
    }
    assert changes(cluster, "--rotate-ca", "finish") == {"ca.crt", "ca-previous.key"}

    assert contents(cluster)["ca.crt"].count(b"BEGIN") == 1
    assert verifies(cluster, "a.crt") and not verifies(cluster, "a.crt", ca="../old.crt")


def test_mistakes_are_refused_and_nothing_is_written(cluster):
    assert "cannot be a file name" in refusal(cluster, "--user", "../a")
    assert "without a port" in refusal(cluster, "--san", "a.example:2379")
    assert "certs rotate" in refusal(cluster, "--revoke", "certs/ca.crt")
    (cluster.certs / "ca.key").unlink()
    assert changes(cluster) == set()
    assert "without" in refusal(cluster, "--renew")
    (cluster.certs / "ca.crt").unlink()
    assert "Restore the CA" in refusal(cluster)
