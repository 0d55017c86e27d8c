"""A Deployment of the demo image with a Service, on real nodes."""

import contextlib
import dataclasses
import http.client
import threading
import time
from collections.abc import Iterator, Sequence
from typing import Any

from real_nodes import DEMO, RealCluster, is_ready, wait_for

MANIFEST = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: REPLICAS
  selector: {matchLabels: {app: web}}
  strategy: {rollingUpdate: {maxUnavailable: 0}}
  template:
    metadata: {labels: {app: web}}
    spec:
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        nodeTaintsPolicy: Honor
        labelSelector: {matchLabels: {app: web}}
        matchLabelKeys: [pod-template-hash]
      containers:
      - name: web
        image: IMAGE
        imagePullPolicy: IfNotPresent
        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1, timeoutSeconds: 5}
        lifecycle: {preStop: {sleep: {seconds: 2}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: LoadBalancer
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
"""


@dataclasses.dataclass
class Request:
    url: str
    start: float
    # The name of the pod that responded, or else the error.
    pod: str | None = None
    error: str | None = None


class WebService:
    """One pod on each node, all ready and in the Service."""

    def __init__(self, cluster: RealCluster) -> None:
        self.cluster = cluster
        cluster.apply(MANIFEST.replace("REPLICAS", str(cluster.count)).replace("IMAGE", DEMO))
        wait_for(lambda: len(self.ready_pods()) == cluster.count, timeout=90)
        balancer = wait_for(lambda: cluster.get("services/web")["status"]["loadBalancer"].get("ingress"))
        spec = cluster.get("services/web")["spec"]
        self.cluster_ip = f"http://{spec['clusterIP']}"
        self.load_balancer = f"http://{balancer[0]['ip']}"
        self.node_ports = [
            f"http://{cluster.address(node)}:{spec['ports'][0]['nodePort']}" for node in cluster.nodes
        ]
        self.urls = [self.cluster_ip, self.load_balancer, *self.node_ports]

    def ready_pods(self) -> dict[str, Any]:
        pods = self.cluster.get("pods?labelSelector=app%3Dweb")["items"]
        return {
            pod["metadata"]["name"]: pod
            for pod in pods
            if is_ready(pod) and "deletionTimestamp" not in pod["metadata"]
        }

    def pod_on(self, node: str) -> str:
        return next(name for name, pod in self.ready_pods().items() if pod["spec"]["nodeName"] == node)

    def wait_served_by_all(self, url: str, node: str | None = None) -> None:
        """Until each ready pod has responded to a request from the host or that node."""
        pods, seen = set(self.ready_pods()), set()

        def have_responded() -> bool:
            seen.add(self.cluster.fetch(url, node))
            assert seen >= pods, f"{url} from {node or 'the host'}: only {seen} of {pods}"
            return True

        wait_for(have_responded, timeout=30, interval=0.01)

    @contextlib.contextmanager
    def load(self, urls: Sequence[str], timeout: float = 5) -> Iterator[list[Request]]:
        """Requests from the host, to each URL one after the other."""
        requests: list[Request] = []
        done = threading.Event()

        def send(url: str) -> None:
            while not done.wait(0.03):
                request = Request(url, time.monotonic())
                try:
                    request.pod = self.cluster.fetch(url, timeout=timeout)
                except (AssertionError, OSError, http.client.HTTPException) as error:
                    request.error = repr(error)
                requests.append(request)

        threads = [threading.Thread(target=send, args=[url]) for url in urls]
        for thread in threads:
            thread.start()
        try:
            yield requests
        finally:
            done.set()
            for thread in threads:
                thread.join()
