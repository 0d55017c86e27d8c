"""Encryption at rest, with a real kube-apiserver on the same keys of the same store."""

import hashlib
import re
import signal
import subprocess
import threading
import uuid

import pytest

from cluster import Cluster
from encryption_config import MARK, configure, provider
from kms_plugin import Plugin, field
from kube import Kube
from polling import eventually
from upstream import Client, binary, real_apiserver

pytestmark = pytest.mark.tern

CORE = "/api/v1/namespaces/default"
LOST = "k8s:enc:secretbox:v1:lost:value"
IDENTITY = {"identity": {}}


def etcdctl(kube, *arguments):
    command = ["etcdctl", f"--endpoints={kube.masters.endpoints}", *arguments]
    return subprocess.run(command, capture_output=True, check=True).stdout


def stored(kube, key):
    return etcdctl(kube, "get", "--print-value-only", f"/registry/{key}")


@pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver in KUBERNETES_BIN or PATH")
def test_each_server_reads_what_the_other_encrypted(tmp_path):
    ciphers = {"secrets": "aescbc", "configmaps": "aesgcm", "serviceaccounts": "secretbox"}
    rules = {resource: [provider(cipher, "old")] for resource, cipher in ciphers.items()}
    configure(tmp_path / "keys", {**rules, "*.*": [provider("aesgcm", "new")]})
    flag = f"--encryption-provider-config={tmp_path}/keys"

    with (
        Kube(options=["--no-controllers", flag]) as kube,
        real_apiserver(kube, "/registry", flags=[flag]) as real,
    ):
        kube.wait_ready(real)
        clients = {"tern": Client(kube.replicas[0]), "real": Client(real)}
        for name, client in clients.items():
            for resource in ciphers:
                client.create(f"{CORE}/{resource}", name, {"mark": MARK})
            client.create(f"{CORE}/services", name, spec={"type": "NodePort", "ports": [{"port": 80}]})

        for name, reader in zip(clients, reversed(clients.values()), strict=True):
            for resource, cipher in ciphers.items():
                value = stored(kube, f"{resource}/default/{name}")
                assert value.startswith(f"k8s:enc:{cipher}:v1:old:".encode())
                assert MARK.encode() not in value
                assert len(reader.read(f"{CORE}/{resource}?labelSelector=mark={MARK}")["items"]) == 2
            address = reader.read(f"{CORE}/services/{name}")["spec"]["clusterIP"]
            assert stored(kube, f"ipaddresses/{address}").startswith(b"k8s:enc:aesgcm:v1:new:")


def test_keys_are_rotated_without_a_restart_and_a_missing_key_hides_nothing(tmp_path):
    file = tmp_path / "keys"
    configure(file, {"secrets": [IDENTITY]})
    flags = [f"--encryption-provider-config={file}", "--encryption-provider-config-automatic-reload"]
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers", *flags]) as kube:
        api, server = Client(kube.replicas[0]), kube.replicas[0]
        secret = f"{CORE}/secrets/a"
        api.create(f"{CORE}/secrets", "a", stringData={"mark": MARK})

        def rewritten(prefix):
            api.done("PUT", secret, api.read(secret))
            return stored(kube, "secrets/default/a").startswith(prefix)

        # An update that changes nothing moves the value to the first key, and only once.
        configure(file, {"secrets": [provider("secretbox", "old"), IDENTITY]})
        eventually(lambda: rewritten(b"k8s:enc:secretbox:v1:old:"))
        configure(file, {"secrets": [provider("secretbox", "new", "old")]})
        eventually(lambda: rewritten(b"k8s:enc:secretbox:v1:new:"))
        before = api.read(secret)
        assert api.done("PUT", secret, before) == before

        in_use = hashlib.sha256(file.read_bytes()).hexdigest()
        file.write_text("resources: [")
        eventually(lambda: "so the previous one stays in use" in server.log_tail())
        assert api.read(secret) == before

        # Each server's metrics tell which file it uses, and how its reloads went.
        metrics = api.read("/metrics", accept="text/plain").decode()
        series = r'apiserver_encryption_config_controller_(\w+){apiserver_id_hash="sha256:\w+",(.*)}'
        assert set(re.findall(series, metrics)) == {
            ("last_config_info", f'hash="sha256:{in_use}"'),
            ("automatic_reloads_total", 'status="success"'),
            ("automatic_reloads_total", 'status="failure"'),
            ("automatic_reload_last_timestamp_seconds", 'status="success"'),
            ("automatic_reload_last_timestamp_seconds", 'status="failure"'),
        }

        # An object under a lost key ends watches, and nothing outdated is served until it is deleted.
        revision = api.read(f"{CORE}/secrets")["metadata"]["resourceVersion"]
        watch = f"{CORE}/secrets?watch=1&resourceVersion={revision}"
        watcher = Client(server).connection
        watcher.request("GET", watch)
        events = watcher.getresponse()
        etcdctl(kube, "put", "/registry/secrets/default/lost", LOST)
        assert b"secretbox key 'lost'" in events.read()
        assert "secretbox key 'lost'" in api.read(watch)["message"]
        assert api.read(f"{CORE}/secrets?resourceVersion=0")["code"] == 500
        before = api.done("PATCH", secret, {"metadata": {"labels": {"a": "b"}}})
        assert api.read(f"{secret}?resourceVersion=0") == before
        eventually(lambda: "the watch cache of /registry/secrets/ can't follow" in server.log_tail())
        api.done("DELETE", f"{CORE}/secrets/lost?ignoreStoreReadErrorWithClusterBreakingPotential=true")
        api.create(f"{CORE}/secrets", "b")
        eventually(lambda: len(api.read(f"{CORE}/secrets?resourceVersion=0")["items"]) == 2)
        api.done("DELETE", f"{CORE}/secrets/b")

        # A server is not ready while its roles are out of date.
        assert api.send("GET", "/readyz")["code"] == 200
        etcdctl(kube, "put", "/registry/clusterroles/lost", LOST)
        eventually(lambda: api.send("GET", "/readyz")["code"] == 500)
        assert b"clusterroles/lost" in api.read("/readyz/informer-sync")
        etcdctl(kube, "del", "/registry/clusterroles/lost")
        eventually(lambda: api.send("GET", "/readyz")["code"] == 200)

        # A server that lacks the key fails the list, and recovers when it gets the key.
        server.kill()
        configure(file, {"secrets": [provider("secretbox", "old")]})
        server.start()
        kube.wait_ready(server)
        api = Client(server)
        for path in (secret, f"{CORE}/secrets"):
            failure = api.read(path)
            assert failure["code"] == 500
            assert "encrypted with the secretbox key 'new'" in failure["message"]
        configure(file, {"secrets": [provider("secretbox", "new")]})
        eventually(lambda: api.read(secret) == before)
        assert len(api.read(f"{CORE}/secrets?resourceVersion=0")["items"]) == 1


KMS = b"k8s:enc:kms:v2:vault:"
SECRETS = f"{CORE}/secrets"


@pytest.mark.slow
def test_a_read_waits_for_a_kms_plugin_that_restarts(tmp_path):
    with Plugin(tmp_path, f"@tern-test-{uuid.uuid4()}") as plugin:
        plugin.start()
        configure(tmp_path / "keys", {"secrets": [plugin.provider(timeout="60s")]})
        options = ["--no-controllers", f"--encryption-provider-config={tmp_path}/keys"]
        with Kube(replicas=1, options=options) as kube:
            server = kube.replicas[0]
            created = Client(server).create(SECRETS, "a", stringData={"mark": MARK})
            plugin.kill()
            server.kill()
            server.start()
            eventually(lambda: Client(server).send("GET", "/livez")["code"] == 200, ignoring=(OSError,))
            restart = threading.Timer(1, plugin.start)
            restart.start()

            try:
                assert Client(server).read(f"{SECRETS}/a") == created
            finally:
                restart.join()


@pytest.mark.slow
@pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver in KUBERNETES_BIN or PATH")
def test_each_server_reads_what_the_other_encrypted_through_a_kms_plugin(tmp_path):
    flag = f"--encryption-provider-config={tmp_path}/keys"
    with Plugin(tmp_path, f"@tern-test-{uuid.uuid4()}") as plugin:
        plugin.start()
        configure(tmp_path / "keys", {"secrets": [plugin.provider(timeout="30s")]})
        with (
            Kube(options=["--no-controllers", flag]) as kube,
            real_apiserver(kube, "/registry", flags=[flag]) as real,
        ):
            kube.wait_ready(real)
            clients = {"tern": Client(kube.replicas[0]), "real": Client(real)}
            created = {
                name: api.create(SECRETS, name, stringData={"mark": MARK}) for name, api in clients.items()
            }

            for name, reader in zip(clients, reversed(clients.values()), strict=True):
                value = stored(kube, f"secrets/default/{name}")
                assert value.startswith(KMS)
                assert MARK.encode() not in value
                assert reader.read(f"{SECRETS}/{name}") == created[name]
                # The key ID and the form of a seed, by which both servers judge whether a value is stale.
                assert field(2, b"first") in value
                assert value.endswith(b"\x28\x01\n")

            def series(api):
                lines = api.read("/metrics", accept="text/plain").decode().splitlines()
                found = [
                    line
                    for line in lines
                    if line.startswith("apiserver_envelope_encryption_") and "{" in line
                ]
                return {re.sub(r'apiserver_id_hash="[^"]*"| \S+$|,le="[^"]*"', "", line) for line in found}

            assert series(clients["tern"]) == series(clients["real"])


def test_a_kms_plugin_is_adopted_and_rotated_and_its_outage_loses_nothing(tmp_path):
    file = tmp_path / "keys"
    configure(file, {"secrets": [IDENTITY]})
    flags = [f"--encryption-provider-config={file}", "--encryption-provider-config-automatic-reload"]
    with (
        Cluster(size=1) as masters,
        Plugin(tmp_path, f"{masters.directory}/kms.sock") as plugin,
        Kube(masters=masters, options=["--no-controllers", *flags]) as kube,
    ):
        api, server, secret = Client(kube.replicas[0]), kube.replicas[0], f"{SECRETS}/a"
        api.create(SECRETS, "a", stringData={"mark": MARK})

        def rewritten():
            api.done("PUT", secret, api.read(secret))
            return stored(kube, "secrets/default/a")

        def watch():
            """Only a cache that follows the store accepts a watch."""
            revision = api.read(SECRETS)["metadata"]["resourceVersion"]
            watcher = Client(server).connection
            watcher.request("GET", f"{SECRETS}?watch=1&resourceVersion={revision}")
            response = watcher.getresponse()
            return response if response.status == 200 else None

        # A file that names a plugin takes effect only when that is healthy.
        configure(file, {"secrets": [plugin.provider(timeout="1s"), IDENTITY]})
        eventually(lambda: "takes effect once the provider is healthy" in server.log_tail())
        assert MARK.encode() in rewritten()
        plugin.start()
        eventually(lambda: rewritten().startswith(KMS))
        first, before = stored(kube, "secrets/default/a"), api.read(secret)
        assert MARK.encode() not in first
        assert rewritten() == first

        # A server that starts during an outage names the cause, and does not take the object for corrupt.
        plugin.kill()
        server.kill()
        server.start()
        eventually(
            lambda: b"kms.sock" in Client(server).read("/readyz/kms-providers"), ignoring=(OSError, TypeError)
        )
        api = Client(server)
        eventually(
            lambda: api.send("GET", "/readyz?exclude=kms-providers&exclude=informer-sync")["code"] == 200
        )
        for request in (
            ("GET", secret),
            ("GET", SECRETS),
            ("PUT", secret, before),
            ("POST", SECRETS, {"metadata": {"name": "b"}}),
            ("DELETE", f"{secret}?ignoreStoreReadErrorWithClusterBreakingPotential=true"),
        ):
            failure = api.done(*request, codes=[500])
            assert "the KMS provider 'vault'" in failure["message"]
            assert "kms.sock" in failure["message"]
        assert stored(kube, "secrets/default/a") == first
        assert api.send("GET", "/healthz")["code"] == 500
        assert api.send("GET", "/livez")["code"] == 200
        api.create(f"{CORE}/configmaps", "unaffected")

        # The plugin returns with a new key, and an update that changes nothing moves the object to it.
        plugin.report("second")
        plugin.start()
        kube.wait_ready(server)
        eventually(lambda: api.read(secret) == before)
        assert b"first" in first
        assert b"second" in rewritten()
        events = eventually(watch)

        # While the plugin hangs, known seeds work. A change under another seed only ends watches.
        plugin.process.send_signal(signal.SIGSTOP)
        api.create(SECRETS, "b")
        assert b'"ADDED"' in events.readline()
        unknown = first.removesuffix(b"\n").replace(b"first", b"other")
        command = ["etcdctl", f"--endpoints={masters.endpoints}", "put", "/registry/secrets/default/c"]
        subprocess.run(command, input=unknown, capture_output=True, check=True)
        assert b'"DELETED"' not in events.read()
        assert "DeadlineExceeded" in api.read(f"{SECRETS}/c")["message"]
        assert api.read(f"{SECRETS}/b")["kind"] == "Secret"

        # Only the plugin's answer shows that this value is corrupt, and then it can be removed.
        plugin.process.send_signal(signal.SIGCONT)
        eventually(lambda: "the value is corrupt" in api.read(f"{SECRETS}/c")["message"])
        api.done("DELETE", f"{SECRETS}/c?ignoreStoreReadErrorWithClusterBreakingPotential=true")
        eventually(watch)
        assert len(api.read(f"{SECRETS}?resourceVersion=0")["items"]) == 2
