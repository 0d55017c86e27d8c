"""Add-ons from a folder, images from a folder, and load balancers on the nodes' own addresses."""

import contextlib
import gzip
import json
import shutil
import socket

import pytest

from coredns_addon import add_coredns, assert_coredns_serves
from machine_cluster import MachineCluster
from namespace_hosts import network_of
from node_images import Image
from polling import eventually
from reference_data.location import reference_folder
from scrape_jobs import SERIES, chart_jobs, scrape

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(900)]

PUBLIC = "10.0.0.111"
FIRST, FOLDER = "master-1", "/etc/tern/addons"
SAMPLES = reference_folder() / "samples/addons"
WEB = """
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec: {containers: [{name: web, image: localhost/tern-demo}]}
"""
CHART = """
apiVersion: v1
kind: PodTemplate
metadata: {name: chart, labels: {app: shop, app: shop}}
template:
  spec: {containers: [{name: a, image: a, env: [{name: A, value: first}, {name: A, value: last}]}]}
---
apiVersion: example.com/v1
kind: Giant
metadata: {name: chart}
field0:
"""
WIDGETS = """
apiVersion: example.com/v1
kind: Widget
metadata: {name: first, namespace: widgets}
---
apiVersion: v1
kind: Namespace
metadata: {name: widgets}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
"""
# The import of large.tar lasts until a test ends it.
SLOW_CTR = """#!/bin/sh
case "$*" in *large.tar) until [ -e /run/imported ]; do sleep 0.5; done; esac
exec {ctr} "$@"
"""
INIT_WITHOUT_KUBECTL = f"""
paths=$(PATH=$PATH:/usr/local/bin which -a kubectl | xargs readlink -f | sort -u)
for path in $paths; do mount --bind /dev/null $path; done
ip address add {PUBLIC}/32 dev lo
sudo tern init --node-external-ip {PUBLIC}
umount $paths
"""


class ClusterWithArchives(MachineCluster):
    def build(self):
        folder = self.hosts.path(FIRST, "/var/lib/tern-images")
        folder.mkdir()
        (folder / "a.tar").write_text("cut off")
        (folder / "large.tar").write_bytes(Image(["sleep", "3600"]).docker_archive("localhost/large:1"))
        (folder / "app.tar").write_bytes(Image().oci_archive("10.0.0.1:5000/app:1"))
        wrapper = self.hosts.path(FIRST, "/run/bin/ctr")
        wrapper.write_text(SLOW_CTR.format(ctr=self.hosts.run([FIRST], "command -v ctr").strip()))
        wrapper.chmod(0o755)
        self.init_output = self.hosts.run([FIRST], INIT_WITHOUT_KUBECTL, timeout=900)


@pytest.fixture(scope="class")
def cluster():
    with ClusterWithArchives(floating=False) as cluster:
        save(cluster, "web.yaml", (WEB + balancer("web", 80)).replace("\n", "\r\n"), encoding="utf-16")
        save(cluster, "large.json", large_crd())
        yield cluster


def large_crd():
    """It exceeds a Secret's 1 MiB, and the 256 KiB of annotations that client-side apply would need."""
    fields = {f"field{number}": {"type": "string", "description": "word " * 1100} for number in range(200)}
    schema = {"openAPIV3Schema": {"type": "object", "properties": fields}}
    spec = {"group": "example.com", "scope": "Cluster", "names": {"kind": "Giant", "plural": "giants"}}
    spec["versions"] = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
    return document(
        "CustomResourceDefinition", "giants.example.com", apiVersion="apiextensions.k8s.io/v1", spec=spec
    ).removeprefix("---")


def until(condition):
    return eventually(condition, 180, interval=0.5, ignoring=(AssertionError, OSError))


def save(cluster, name, text, on=FIRST, encoding="utf-8"):
    path = cluster.hosts.path(on, f"{FOLDER}/{name}")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(text.encode(encoding))
    return path


def document(kind, name, **fields):
    return (
        "---\n" + json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}) + "\n"
    )


def balancer(name, port):
    ports = [{"port": port, "targetPort": 8080}]
    return document(
        "Service", name, spec={"type": "LoadBalancer", "selector": {"app": "web"}, "ports": ports}
    )


def config_map(name, word="saved"):
    return document("ConfigMap", name, data={"word": word})


def field(cluster, name, path="metadata.uid"):
    return cluster.kubectl(f"get {name} --ignore-not-found --output jsonpath={{.{path}}}")


def addons(cluster):
    output = cluster.hosts.run(cluster.masters[:1], "tern addon list --output json 2>list.log")
    return {each["name"]: each for each in json.loads(output)["addons"]}


def connect(cluster, host, port):
    """From outside the machines. `host` is a name or an address."""
    with network_of(cluster.hosts.switch.pid):
        return socket.create_connection((cluster.hosts.addresses.get(host, host), port), timeout=3)


def is_served(cluster, host, port):
    with connect(cluster, host, port) as connection, connection.makefile("rb") as response:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return response.read().split()[-1:] == [b"web"]


@contextlib.contextmanager
def stalled_api_server(cluster):
    server = cluster.hosts.run([FIRST], "cat /run/tern-machine/apiserver.pid").strip()
    cluster.hosts.run([FIRST], f"kill -STOP {server}")
    try:
        yield
    finally:
        cluster.hosts.run([FIRST], f"kill -CONT {server}")


@pytest.mark.single_master
class TestOneMachine:
    def test_a_file_becomes_an_application_on_the_machines_addresses(self, cluster):
        until(lambda: is_served(cluster, FIRST, 80) and is_served(cluster, PUBLIC, 80))

        assert field(cluster, "service/web", "status.loadBalancer.ingress[*].ip") == PUBLIC

    def test_a_pod_finds_an_imported_image_by_its_digest(self, cluster):
        pinned = f"10.0.0.1:5000/app:1@{Image().manifest['digest']}"

        until(lambda: cluster.kubectl(f"run pinned --image-pull-policy=Never --image={pinned}"))

        until(lambda: field(cluster, "pod/pinned", "status.phase") == "Running")

    def test_a_chart_with_repetitions_is_applied_in_its_folders_namespace(self, cluster):
        save(cluster, "namespace=shop/chart.yaml", CHART)

        assert until(lambda: field(cluster, "podtemplate/chart -n shop", "metadata.labels.app")) == "shop"
        assert (
            field(cluster, "podtemplate/chart -n shop", "template.spec.containers[0].env[*].value") == "last"
        )
        until(lambda: field(cluster, "giant/chart"))

    @pytest.mark.slow
    def test_a_renamed_service_gets_the_node_port_once_nothing_else_is_wrong_with_it(self, cluster):
        spec = {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30007}]}
        save(cluster, "port.yaml", document("Service", "before", spec=spec))
        until(lambda: field(cluster, "service/before"))

        save(cluster, "port.yaml", document("Service", "not_valid", spec=spec))
        until(lambda: addons(cluster)["port.yaml"]["state"] == "failing")
        assert field(cluster, "service/before")
        save(cluster, "port.yaml", document("Service", "after", spec=spec))

        assert until(lambda: field(cluster, "service/after", "spec.ports[0].nodePort")) == "30007"

    @pytest.mark.slow
    def test_the_stock_ingress_replaces_nothing_of_the_owners(self, cluster):
        cluster.kubectl("create clusterrole traefik --verb=get --resource=pods")
        script = f"ln -s /bin/false /run/bin/curl; tern addon ingress; rm /run/bin/curl; ls {FOLDER}"

        output = cluster.hosts.run([FIRST], script)

        assert "Traefik is there already" in output and "traefik.yaml" not in output

    @pytest.mark.slow
    def test_a_value_that_the_api_repeats_stays_out_of_the_bundle(self, cluster):
        path = save(cluster, "pin.yaml", config_map("pin", 555123987))
        until(lambda: "555123987" in str(addons(cluster)))

        bundle = cluster.hosts.run([FIRST], "tern doctor --bundle; cat tern-bundle.txt")

        assert "Correct the file on master-1" in bundle and "555123987" not in bundle
        path.unlink()
        until(lambda: "pin.yaml" not in addons(cluster))

    def test_neither_a_long_import_nor_a_broken_archive_holds_up_the_node(self, cluster):
        until(lambda: cluster.ready_nodes() == [FIRST])
        assert "localhost/large:1" not in cluster.hosts.run([FIRST], "tern image list")
        until(lambda: is_served(cluster, FIRST, 80))
        cluster.kubectl("run large --image localhost/large:1")
        until(lambda: cluster.hosts.run([FIRST], "grep 'the import of localhost/large:1' /var/log/tern.log"))

        cluster.hosts.path(FIRST, "/run/imported").touch()

        until(lambda: "localhost/large:1" in cluster.hosts.run([FIRST], "tern image list"))
        assert "a.tar is not a tar archive" in cluster.hosts.run([FIRST], "cat /var/log/tern.log")
        until(lambda: "Started" in cluster.kubectl("events --for pod/large"))
        assert "Pulling" not in cluster.kubectl("events --for pod/large")

    def test_a_pod_on_the_machines_network_reserves_no_port(self, cluster):
        if "cgroup2" not in cluster.hosts.run([FIRST], "cat /proc/mounts"):
            pytest.skip("needs cgroup v2")
        spec = {"hostNetwork": True, "containers": [{"name": "web", "image": "localhost/tern-demo"}]}
        until(lambda: cluster.kubectl("create -f -", document("Pod", "host", spec=spec)))
        until(lambda: connect(cluster, FIRST, 8080)).close()
        file = cluster.hosts.path(FIRST, "/var/lib/tern-node/program-ports")
        with network_of(cluster.hosts.processes[FIRST]):
            program = socket.create_server(("", 2222))

        with program:
            # A proxy that starts reserves the ports in use at once.
            cluster.hosts.run([FIRST], "kill $(cat /run/tern/proxy.pid)")
            until(lambda: "2222" in file.read_text().split())

        assert "8080" not in file.read_text().split()

    def test_init_says_how_to_get_a_missing_kubectl(self, cluster):
        assert "kubectl is not on root's PATH" in cluster.init_output
        assert "install-kubectl-linux" in cluster.init_output

    def test_ps_finds_the_components_by_upstreams_names(self, cluster):
        for name in ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"]:
            line = until(lambda name=name: cluster.hosts.run([FIRST], f"ps -C {name} -o cmd --no-headers"))

            assert line.split()[0] == name

    def test_the_scrape_jobs_ports_serve_their_series(self, cluster):
        cluster.kubectl("create serviceaccount scraper")
        binding = "--clusterrole=system:monitoring --serviceaccount=default:scraper"
        cluster.kubectl(f"create clusterrolebinding scraper {binding}")
        token = cluster.kubectl("create token scraper").strip()
        # Opening the proxy's port takes a restart, which is left to test_machine_tools.py.
        jobs = [job for job in chart_jobs() if job["job_name"] != "kube-proxy"]

        for job in jobs:
            until(lambda job=job: SERIES[job["job_name"]] in scrape(cluster, FIRST, job, token))

    def test_a_large_crd_is_applied(self, cluster):
        until(lambda: addons(cluster).get("large.json", {}).get("state") == "applied")

        path = "spec.versions[0].schema.openAPIV3Schema.properties.field199.type"
        assert field(cluster, "crd/giants.example.com", path) == "string"

    # The certificate has the first name already, so no reload is awaited.
    @pytest.mark.parametrize(
        "name", ["kubernetes.default", pytest.param("api.example.com", marks=pytest.mark.slow)]
    )
    def test_settings_wait_for_a_stalled_api_server(self, cluster, name):
        with stalled_api_server(cluster):
            change = cluster.hosts.start(FIRST, f"tern settings --api-names {name}")
            assert any("is slow" in line for line in change.stdout)

        with change:
            output = change.stdout.read()

        assert change.returncode == 0 and "does not respond" not in output, output
        until(cluster.ready_nodes)

    @pytest.mark.slow
    def test_a_cut_file_and_a_lost_mount_prune_only_when_confirmed(self, cluster):
        cluster.hosts.run([FIRST], f"mkdir {FOLDER}/disk; mount -t tmpfs -o mode=755 tmpfs {FOLDER}/disk")
        save(cluster, "disk/a.yaml", config_map("mounted"))
        save(cluster, "cut.yaml", config_map("head") + config_map("tail"))
        until(lambda: field(cluster, "configmap/mounted") and field(cluster, "configmap/tail"))

        save(cluster, "cut.yaml", config_map("head"))
        cluster.hosts.run([FIRST], f"umount -l {FOLDER}/disk")

        for text in ("cut.yaml:2: the file may be cut off", "disk/: is no longer mounted"):
            until(lambda text=text: text in cluster.hosts.run([FIRST], "tern addon list"))
        assert field(cluster, "configmap/mounted") and field(cluster, "configmap/tail")

        cluster.hosts.run([FIRST], f"tern addon remove disk/a.yaml; echo '# end' >>{FOLDER}/cut.yaml")

        until(lambda: not field(cluster, "configmap/mounted") and not field(cluster, "configmap/tail"))
        assert field(cluster, "configmap/head")

    @pytest.mark.slow
    def test_the_doctor_names_a_stalled_api_server(self, cluster):
        with stalled_api_server(cluster):
            report = json.loads(cluster.hosts.run([FIRST], "tern doctor --output json 2>log || true"))

        assert "could not be checked" in str([one for one in report["findings"] if one["check"] == "addons"])
        until(cluster.ready_nodes)

    @pytest.mark.slow
    def test_a_service_gets_no_port_that_is_taken(self, cluster):
        until(lambda: is_served(cluster, FIRST, 80))

        cluster.kubectl("create -f -", balancer("second", 80) + balancer("api", 6443))

        until(lambda: "belongs to the Service default/web" in cluster.kubectl("events --for service/second"))
        until(lambda: "is reserved" in cluster.kubectl("events --for service/api"))
        for name in ("second", "api"):
            assert field(cluster, f"service/{name}", "status.loadBalancer.ingress") == ""

    @pytest.mark.slow
    def test_crds_come_first_and_go_last_and_data_stays(self, cluster):
        path = save(cluster, "widgets.yml", WIDGETS)
        until(lambda: field(cluster, "widget/first -n widgets"))
        cluster.kubectl("create -f -", document("Widget", "mine", apiVersion="example.com/v1"))

        path.unlink()

        until(lambda: "its objects would go with it" in str(addons(cluster)))
        assert not field(cluster, "widget/first -n widgets")
        cluster.kubectl("delete widget mine")
        until(lambda: "widgets.yml" not in addons(cluster) and not field(cluster, "crd/widgets.example.com"))
        assert field(cluster, "namespace/widgets", "status.phase") == "Active"

    @pytest.mark.slow
    def test_a_broken_file_prunes_nothing_and_an_object_moves_unharmed(self, cluster):
        old = save(cluster, "old.yaml", config_map("moves") + config_map("goes"))
        uid = until(lambda: field(cluster, "configmap/goes") and field(cluster, "configmap/moves"))
        for name in (".new.yaml.swp", "new.yaml~"):
            save(cluster, name, "[")

        save(cluster, "new.source", config_map("moves") + "--- {kind: ]\n")
        cluster.hosts.run([FIRST], f"ln -s new.source {FOLDER}/new.yaml")
        old.unlink()

        until(lambda: f"{FOLDER}/new.yaml:3: " in str(cluster.errors(FIRST)))
        assert f"{FOLDER}/new.yaml:3: " in cluster.hosts.run([FIRST], "cat /var/log/tern.log")
        # Two repairs take longer than pruning would.
        for _ in range(2):
            cluster.kubectl("""patch configmap goes --patch '{"data": {"word": "drifted"}}'""")
            until(lambda: field(cluster, "configmap/goes", "data.word") == "saved")

        save(cluster, "new.source", config_map("moves") + "# end\n")

        until(lambda: "old.yaml" not in addons(cluster))
        assert (field(cluster, "configmap/moves"), field(cluster, "configmap/goes")) == (uid, "")
        assert [each for each in cluster.errors(FIRST) if each["check"] == "addons"] == []

    @pytest.mark.slow
    def test_archives_are_imported_at_the_start_despite_a_broken_one(self, cluster):
        folder = cluster.hosts.path(FIRST, "/var/lib/tern-images")
        (folder / "b.tar").write_bytes(Image().docker_archive("localhost/offline:1"))

        cluster.hosts.run([FIRST], "systemctl restart tern")

        until(lambda: "localhost/offline:1" in cluster.hosts.run([FIRST], "tern image list"))
        assert "a.tar is not a tar archive" in cluster.hosts.run([FIRST], "cat /var/log/tern.log")

    @pytest.mark.slow
    @pytest.mark.skipif(not SAMPLES.exists(), reason=f"needs {SAMPLES}")
    def test_the_large_crds_of_real_add_ons_are_applied(self, cluster):
        names = ["cert-manager.json", "cloudnative-pg.json", "istio.json"]
        for name in names:
            items = json.loads(gzip.decompress((SAMPLES / f"{name}.gz").read_bytes()))["items"]
            crds = [item for item in items if item["kind"] == "CustomResourceDefinition"]
            save(cluster, name, json.dumps({"kind": "List", "items": crds}, indent="\t"))

        until(lambda: all(addons(cluster).get(name, {}).get("state") == "applied" for name in names))

        assert field(cluster, "crd/certificates.cert-manager.io")

    # It comes last, because the stand-in for CoreDNS resolves no names.
    def test_coredns_takes_over_the_dns_address(self, cluster):
        until(lambda: is_served(cluster, FIRST, 80))

        add_coredns(cluster)

        assert_coredns_serves(cluster, "web")


@pytest.mark.slow
def test_a_later_program_gets_its_port_on_its_own_node():
    with MachineCluster(nodes=1) as cluster:
        save(cluster, "web.yaml", WEB + balancer("web", 80))
        until(lambda: is_served(cluster, FIRST, 80) and is_served(cluster, "node-1", 80))

        with network_of(cluster.hosts.processes["node-1"]):
            program = socket.create_server(("", 80))
        program.settimeout(10)

        with program, connect(cluster, "node-1", 80) as client, program.accept()[0] as accepted:
            assert accepted.getpeername() == client.getsockname()
            until(lambda: "Node node-1 does not serve" in cluster.kubectl("events --for service/web"))
            assert is_served(cluster, FIRST, 80)
        until(lambda: is_served(cluster, "node-1", 80))


@pytest.mark.slow
def test_an_add_on_outlives_its_master_until_it_is_removed():
    with MachineCluster(masters=3) as cluster:
        save(cluster, "key.yaml", document("Secret", "key", stringData={"word": "swordfish"}))
        save(cluster, "other.yaml", config_map("other"), on="master-2")
        until(lambda: field(cluster, "secret/key") and field(cluster, "configmap/other"))

        cluster.destroy(FIRST)
        shutil.rmtree(cluster.hosts.path("master-2", FOLDER))

        until(lambda: cluster.kubectl("delete secret key --request-timeout=5s --wait=false"))
        until(lambda: field(cluster, "secret/key"))
        shown = json.loads(cluster.hosts.run(["master-2"], "tern addon show key.yaml"))
        assert shown["items"][0]["data"] == {"word": "c3dvcmRmaXNo"}
        assert "--force" in cluster.refusal("master-2", "tern addon remove key.yaml")

        cluster.hosts.run(["master-2"], "tern addon remove key.yaml --force")

        until(lambda: list(addons(cluster)) == ["other.yaml"])
        assert not field(cluster, "secret/key")
        assert field(cluster, "configmap/other")
