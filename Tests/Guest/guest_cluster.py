"""Installs Tern in a guest, and follows its pods. Each has a label `app` and serves its name on port 8080."""

from guest_clocks import PATIENCE
from polling import eventually

CREDENTIALS = "/var/lib/tern/kubernetes/"
SYSTEMD_DRIVER = """
cat >>/etc/containerd/config.toml <<END
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
  options = { SystemdCgroup = true }
END
systemctl restart containerd
"""


def fetch_kubeconfig(guest):
    """It names its certificates by their paths in the guest."""
    for name in ("ca.crt", "admin.crt", "admin.key"):
        (guest.directory / name).write_text(guest.run(f"cat {CREDENTIALS}{name}"))
    (guest.directory / "kubeconfig").write_text(guest.run("cat .kube/config").replace(CREDENTIALS, ""))


def install(guest, deb):
    guest.upload(deb, "/root/tern.deb")
    guest.run("dpkg -i tern.deb")


def init(guest, deb, flags=""):
    install(guest, deb)
    guest.run(f"tern init {flags}")
    fetch_kubeconfig(guest)


def join(guest, deb, cluster):
    """Makes the guest a node of a cluster in namespaces."""
    install(guest, deb)
    guest.run(cluster.join_command().removeprefix("sudo "))


def create(guest, manifest):
    guest.kubectl("create", "--validate=false", "-f", "-", manifest=manifest)


def wait_for(condition, what, interval=2, patience=PATIENCE):
    return eventually(condition, patience, what, interval=interval, ignoring=(AssertionError,))


def pods(guest, app):
    return guest.get(f"/api/v1/namespaces/default/pods?labelSelector=app%3D{app}")["items"]


def container(pod):
    return pod["status"].get("containerStatuses", [{}])[0]


def ready_pod(guest, app, replacing=None):
    def find():
        ready = (pod for pod in pods(guest, app) if container(pod).get("ready"))
        return next((p for p in ready if not replacing or instance(p) != instance(replacing)), None)

    pod = wait_for(find, f"a pod of {app} is ready")
    fetch = f"busybox wget -qO- http://{pod['status']['podIP']}:8080"
    wait_for(lambda: guest.run(fetch).strip() == pod["metadata"]["name"], "it serves")
    return pod


def instance(pod):
    return container(pod)["containerID"]
