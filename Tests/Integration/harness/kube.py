"""Replicas of the API server over a cluster of masters, and a real kubectl to talk to them."""

import contextlib
import copy
import json
import os
import pathlib
import ssl
import subprocess
import sys
import urllib.error
import urllib.request

from barrier import wait_for_api_server
from cluster import ROOT, Cluster, Member, free_ports, tern_binary
from polling import eventually

KUBECTL = os.environ.get("KUBECTL", str(pathlib.Path(sys.executable).parent / "kubectl"))
# Many releases older: it checks manifests itself by OpenAPI v2, and knows no aggregated discovery.
DEBIAN_KUBECTL = ROOT / ".build-tools/usr/bin/kubectl"


def trusting(credentials, *certificate):
    """A TLS context that trusts the authority of that directory; with a certificate and its key, if given."""
    context = ssl.create_default_context(cafile=credentials / "ca.crt")
    if certificate:
        context.load_cert_chain(*certificate)
    return context


def administrator(credentials):
    """A TLS context with the administrator's certificate from that directory."""
    return trusting(credentials, credentials / "admin.crt", credentials / "admin.key")


class Replica(Member):
    """One API server; `Member` gives it start, kill and its log."""

    is_tern = True

    def __init__(self, kube, name, port):
        super().__init__(kube, name, port, 0, 0)
        self.port = port

    @property
    def url(self) -> str:
        return f"https://127.0.0.1:{self.port}"

    def is_ready(self):
        context = administrator(self.cluster.credentials)
        try:
            with urllib.request.urlopen(self.url + "/readyz", timeout=2, context=context) as answer:
                return answer.status == 200
        except (OSError, urllib.error.HTTPError):
            return False

    def barrier(self, may_be_older: bool = False) -> None:
        """kube-apiserver cannot tell how far its caches have come, so it is not waited for."""
        if self.is_tern:
            context = administrator(self.cluster.credentials)
            wait_for_api_server((self.address, self.port), context, lambda: self.is_running, may_be_older)


class Kube:
    """`masters` are a Cluster's, of Tern or of a real etcd, by default a single one; replicas share a directory of
    credentials."""

    def __init__(self, replicas=1, masters=None, options=(), client=KUBECTL):
        self.client = client
        self.editor = "true"
        self.masters = masters or Cluster(size=1)
        self.owns_masters = masters is None
        self.directory = self.masters.directory
        self.credentials = self.directory / "kubernetes"
        self.options = list(options)
        self.replicas = [
            Replica(self, f"apiserver-{i}", port) for i, port in enumerate(free_ports(replicas))]
        self.kubeconfig = self.credentials / "admin.conf"

    def command(self, replica):
        return [
            tern_binary(), "apiserver", "--etcd-servers", self.masters.endpoints,
            "--bind-address", "127.0.0.1", "--secure-port", str(replica.port),
            "--cert-dir", str(self.credentials), *self.options]

    def start(self):
        if self.owns_masters:
            self.masters.start()
        for replica in self.replicas:
            replica.start()
        for replica in self.replicas:
            self.wait_ready(replica)
        # A server is ready before its informers show the roles and the other objects that it has just created.
        for replica in self.replicas:
            replica.barrier(may_be_older=True)
        return self

    def barrier(self) -> None:
        """Waits until every running member and API server shows all writes that have been acknowledged."""
        self.masters.barrier()
        for replica in self.replicas:
            replica.barrier()

    def wait_ready(self, replica, timeout=60):
        def is_ready():
            if not replica.is_running:
                raise AssertionError(f"{replica.name} ended ({replica.process.returncode}):\n{replica.log_tail()}")
            return self.kubeconfig.exists() and replica.is_ready()

        eventually(is_ready, timeout, lambda: f"{replica.name} is ready\n{replica.log_tail()}")

    def close(self):
        for replica in self.replicas:
            if replica.process is not None:
                replica.kill()
        if self.owns_masters:
            self.masters.close(keep="TERN_KEEP" in os.environ)

    def __enter__(self):
        try:
            return self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *_):
        self.close()

    # kubectl

    @property
    def newest(self):
        """The same cluster through the newest kubectl, for commands and options that older ones lack."""
        other = copy.copy(self)
        other.client = KUBECTL
        return other

    def run(self, *arguments, input=None, timeout=60, replica=0):
        """The finished process of `kubectl ARGUMENT...`; its streams are text."""
        environment = {
            **os.environ, "KUBECONFIG": str(self.kubeconfig), "HOME": str(self.directory), "KUBE_EDITOR": self.editor}
        return subprocess.run(
            [self.client, f"--server={self.replicas[replica].url}", *map(str, arguments)], input=input,
            capture_output=True, text=True, timeout=timeout, env=environment)

    def kubectl(self, *arguments, input=None, timeout=60, replica=0):
        """What it printed; it has to succeed."""
        done = self.run(*arguments, input=input, timeout=timeout, replica=replica)
        assert done.returncode == 0, (
            f"kubectl {' '.join(map(str, arguments))}: {done.returncode}\n{done.stdout}{done.stderr}\n"
            f"--- {self.replicas[replica].log_tail()}")
        return done.stdout

    def refused(self, *arguments, input=None, code=1):
        """What it said when it failed, as it should."""
        done = self.run(*arguments, input=input)
        assert done.returncode == code, f"{done.returncode}, not {code}:\n{done.stdout}{done.stderr}"
        return done.stderr

    @contextlib.contextmanager
    def watching(self, resource, name, field, *arguments):
        """Lines of `kubectl get --watch`: an event's type and that field. By a selector, since with a plain name
        kubectl drops what changes between its GET and its watch."""
        with subprocess.Popen(
                [self.client, f"--server={self.replicas[0].url}", f"--kubeconfig={self.kubeconfig}", "get", resource,
                 f"--field-selector=metadata.name={name}", "--watch", "--output-watch-events",
                 "-o", f'jsonpath={{.type}} {{.object.{field}}}{{"\\n"}}', *arguments],
                stdout=subprocess.PIPE, text=True) as watch:
            try:
                yield watch.stdout
            finally:
                watch.kill()

    def get(self, *arguments):
        return json.loads(self.kubectl("get", *arguments, "-o", "json"))

    def wait_until_served(self, crd: str) -> None:
        """kubectl needs the resource in discovery, which has it once the CRD is established."""
        self.kubectl("wait", f"crd/{crd}", "--for=condition=Established", "--timeout=40s")
        self.barrier()
        for replica in range(len(self.replicas)):
            self.kubectl("get", crd, replica=replica)

    def apply(self, manifest, *arguments):
        return self.kubectl("apply", *arguments, "-f", "-", input=manifest)
