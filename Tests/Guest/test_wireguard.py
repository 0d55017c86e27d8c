"""The kernel's WireGuard, in a guest without wireguard-go. The steps build on each other.

Only that node is a guest. Its peer is a master in namespaces, whose switch sees all that passes between them.
"""

import http.client
import re
import shutil
from pathlib import Path

from encrypted_traffic import KEY_FILE, MARKER, Capture, key_of
from guest import guest_on
from guest_clocks import Clock
from guest_cluster import container, join, wait_for
from routed_cluster import RoutedCluster, fetch

# It sends the marker to the master's pod from its start, so also right after a boot.
POD = """
apiVersion: v1
kind: Pod
metadata: {name: sender}
spec:
  nodeName: guest
  tolerations: [{operator: Exists}]
  containers:
  - name: main
    image: localhost/tern-demo:latest
    command:
    - sh
    - -c
    - |
      trap exit TERM
      httpd -p 8080 -h /www
      while :; do timeout 10 wget -qO- 'http://%s:8080/?%s'; sleep 1; done
"""
# A program of the machine that sends to the master's pod as soon as the network is up, before Tern starts.
EARLY_SENDER = """
cat >/etc/systemd/system/early-sender.service <<END
[Unit]
Wants=network-online.target
After=network-online.target
Before=tern.service
[Service]
Type=oneshot
StandardOutput=append:/run/early-sender
ExecStart=ip route show default
ExecStart=-bash -c 'echo %s >/dev/udp/%s/9'
[Install]
WantedBy=multi-user.target
END
systemctl enable early-sender
"""


def await_peer(guest, peer):
    # Without a limit, an attempt that begins before the handshake would wait for TCP's long backoff.
    command = f"busybox timeout 10 busybox wget -qO- http://{peer.addresses[0]}:8080"
    wait_for(lambda: guest.run(command).strip() == peer.name, "the guest reaches the master's pod")


def await_traffic(cluster, guest, peer):
    def works():
        pod = cluster.get("pod sender")
        try:
            return (
                container(pod).get("ready") and fetch(peer.network, pod["status"]["podIP"], 8080) == "sender"
            )
        except (OSError, http.client.HTTPException):
            return False

    wait_for(works, "the master's pod reaches that of the guest")
    await_peer(guest, peer)


def turn_on(cluster, guest):
    guest.upload(Path(shutil.which("wg", path=cluster.hosts.environment["PATH"])), "/usr/bin/wg")
    guest.run("chmod +x /usr/bin/wg; ! command -v wireguard-go")

    assert "warning" not in cluster.hosts.run(["master-1"], "tern settings --pod-encryption on")

    assert '"info_kind":"wireguard"' in guest.run("ip -json -details link show tern-wg")


def change_key(cluster, guest):
    old = key_of(cluster, "guest")

    guest.run(f"rm {KEY_FILE}")

    wait_for(lambda: key_of(cluster, "guest") not in (old, None), "the Node has another key")
    assert guest.run("wg show tern-wg public-key").strip() == key_of(cluster, "guest")


def boot_without_api(cluster, guest, peer):
    guest.run(EARLY_SENDER % (MARKER.decode(), peer.addresses[0]))
    cluster.hosts.run(["master-1"], "systemctl stop tern")

    guest.reboot()

    await_peer(guest, peer)
    # It had a default route. The blackhole refuses with the first error, and the table with the second.
    attempt = guest.run("cat /run/early-sender")
    assert "default via" in attempt and re.search("Invalid argument|Operation not permitted", attempt)
    assert '"mtu": 1440' in guest.run("cat /etc/cni/net.d/10-tern.conflist")
    cluster.hosts.run(["master-1"], "systemctl start tern")


def test_pod_traffic_goes_through_the_kernels_wireguard(deb, tmp_path):
    with (
        RoutedCluster({"master-1": "10.0.0.11"}) as cluster,
        guest_on(cluster.hosts, "containerd-1", tmp_path, Clock()) as guest,
    ):
        peer = cluster.start_pods()["master-1"]
        guest.power_on()
        join(guest, deb, cluster)
        cluster.kubectl("create --validate=false -f -", POD % (peer.addresses[0], MARKER.decode()))
        with Capture(cluster) as before:
            await_traffic(cluster, guest, peer)
        assert before.clear

        turn_on(cluster, guest)

        with Capture(cluster) as capture:
            await_traffic(cluster, guest, peer)
            change_key(cluster, guest)
            await_traffic(cluster, guest, peer)
            guest.run("systemctl stop tern")
            await_traffic(cluster, guest, peer)
            boot_without_api(cluster, guest, peer)
            await_traffic(cluster, guest, peer)
        assert capture.clear == [] and capture.encrypted

        guest.run("tern reset --yes")

        remains = guest.run("ip link; ip route; ip rule; nft list tables; systemctl list-units 'tern*'")
        words = "tern-wg", "blackhole", "tern-encryption", "tern-guards"
        assert not [word for word in words if word in remains]
