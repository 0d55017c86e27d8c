"""The application of node_loss.py, with a pod on each machine, and the paths by which requests reach it."""

import contextlib
import http
import json
import re
import subprocess
import threading
import time
from collections.abc import Iterator
from typing import Any

import executables
import kube
import machine_cluster
import webhook_server
from api_clients import CONFIG_MAPS, FAILURES, Server, call
from machine_clusters import SERVICE_IP

TRAEFIK = executables.ROOT / ".build-tools/traefik/bin/traefik"
INGRESS_PORT, WEBHOOK_PORT = 8000, 9443
# Makes Traefik send requests to the cluster IP, instead of choosing among the endpoints.
NATIVE_LB = "traefik.ingress.kubernetes.io/service.nativelb=true"


class Prober(threading.Thread):
    """Starts a request on a new connection every 50 ms. One that takes over a second has failed."""

    def __init__(self, server: Server, path: str = "/", body: Any = None) -> None:
        super().__init__(daemon=True)
        self.server, self.path, self.body, self.stopping = server, path, body, threading.Event()
        # When each request that has failed began, and why the last one did.
        self.failures: list[float] = []
        self.error = ""

    def run(self) -> None:
        while not self.stopping.wait(0.05):
            threading.Thread(target=self.request, daemon=True).start()

    def request(self) -> None:
        began = time.monotonic()
        with contextlib.closing(self.server.connection()) as connection:
            connection.timeout = 1
            try:
                status, content = call(connection, "POST" if self.body else "GET", self.path, self.body)
                if status < http.HTTPStatus.MULTIPLE_CHOICES and time.monotonic() - began < 1:
                    return
                self.error = f"{status} {content[:300]!r}"
            except FAILURES as error:
                self.error = repr(error)
        self.failures.append(began)


class Application:
    """Traefik and the webhook are processes of this machine, in the networks of the application's pods."""

    def __init__(self, machines: Any) -> None:
        self.machines, self.pods = machines, machines.start_pods()
        hosts = machines.hosts
        self.outside = machines.enter(f"/proc/{hosts.switch.pid}/ns/net")
        self.context = kube.administrator(hosts.directory / "master-1/lib/tern/kubernetes")
        self.kubeconfig = hosts.directory / "in-cluster.conf"
        text = hosts.path("master-1", machine_cluster.ADMIN_KUBECONFIG).read_text()
        self.kubeconfig.write_text(re.sub(r"https://[\d.:]+", f"https://{SERVICE_IP}", text))
        machines.kubectl("create service loadbalancer web --tcp=80:8080")
        machines.kubectl("expose service web --name=native --port=80 --target-port=8080")
        machines.kubectl(f"annotate service native {NATIVE_LB}")
        machines.kubectl("create ingress web --rule='/*=web:80' --rule='localhost/*=native:80'")
        machines.kubectl("wait service/web --for=condition=tern.dev/AddressHeld --timeout=2m")
        self.start_webhook()

    def start_webhook(self) -> None:
        webhook = webhook_server.WebhookServer(
            {"*": webhook_server.allow}, ["hook.default.svc"], host="0.0.0.0"
        )
        webhook.port, self.webhook = WEBHOOK_PORT, webhook
        for pod in self.pods.values():
            with pod.network.entered():
                webhook.start()
            self.machines.stack.callback(webhook.process.kill)
        self.machines.kubectl(f"create service clusterip hook --tcp=443:{WEBHOOK_PORT}")
        self.machines.kubectl("set selector service hook hook=true")
        rule = {
            "apiGroups": [""],
            "apiVersions": ["v1"],
            "operations": ["CREATE"],
            "resources": ["configmaps"],
        }
        hook = {
            "name": "hook.example.com",
            "clientConfig": {
                "service": {"namespace": "default", "name": "hook"},
                "caBundle": webhook.ca_bundle,
            },
            "rules": [rule],
            "failurePolicy": "Fail",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
        }
        configuration = {
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": "ValidatingWebhookConfiguration",
            "metadata": {"name": "hook"},
            "webhooks": [hook],
        }
        self.machines.kubectl("create --validate=false -f -", stdin=json.dumps(configuration))

    def is_whole(self) -> bool:
        """Whether all pods and API servers are ready endpoints."""
        slices = self.machines.get("endpointslices -l 'kubernetes.io/service-name in (web, kubernetes)'")
        ready = [
            each for item in slices["items"] for each in item["endpoints"] if each["conditions"]["ready"]
        ]
        return len(ready) == len(self.pods) + len(self.machines.masters)

    @contextlib.contextmanager
    def traefik(self, network: Any) -> Iterator[None]:
        """A new process, so that any API server may get its watches."""
        flags = f"--entryPoints.web.address=:{INGRESS_PORT} --providers.kubernetesIngress"
        with network.entered():
            process = subprocess.Popen(
                [TRAEFIK, *flags.split(), "--global.checkNewVersion=false"],
                env={"KUBECONFIG": self.kubeconfig},
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )
        try:
            yield
        finally:
            process.kill()
            process.wait()

    @contextlib.contextmanager
    def probed(self, victim: str) -> Iterator[dict[str, Prober]]:
        """The webhook's replicas are on the victim and on a survivor, which also has the clients' pod."""
        machines = self.machines
        survivor = next(name for name in machines.masters if name != victim)
        pod, address = self.pods[survivor], machines.hosts.addresses[survivor]
        machines.kubectl("label pods --all hook-")
        machines.kubectl(f"label pods {pod.name} {self.pods[victim].name} hook=true")
        service = machines.get("service web")
        spec, status = service["spec"], service["status"]
        holder = "the lost node" if status["conditions"][0]["message"].endswith(victim) else "another node"
        write = Prober(
            Server(address, 6443, self.context), CONFIG_MAPS, {"metadata": {"generateName": "probe-"}}
        )
        paths = {
            "From a pod, to the cluster IP": (pod.network, Prober(Server(spec["clusterIP"], 80))),
            "From outside, to a node port": (
                self.outside,
                Prober(Server(address, spec["ports"][0]["nodePort"])),
            ),
            "API writes behind a fail-closed webhook": (self.outside, write),
            f"From outside, to a LoadBalancer address on {holder}": (
                self.outside,
                Prober(Server(status["loadBalancer"]["ingress"][0]["ip"], 80)),
            ),
        }
        with contextlib.ExitStack() as stack:
            if TRAEFIK.exists():
                stack.enter_context(self.traefik(pod.network))
                for row, host in (
                    ("Through Traefik", "127.0.0.1"),
                    ("Through Traefik with nativeLB", "localhost"),
                ):
                    paths[row] = (pod.network, Prober(Server(host, INGRESS_PORT)))
            for network, prober in paths.values():
                with network.entered():
                    prober.start()
                stack.callback(prober.stopping.set)
            yield {row: prober for row, (_, prober) in paths.items()}
