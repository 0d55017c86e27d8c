"""`tern shutdown` and `tern reboot` under real systemd, on a cluster of one machine."""

from guest import new_guest
from guest_cluster import create, init, ready_pod, wait_for
from test_machine import DEPLOYMENT


def test_a_machine_switches_itself_off_and_reboots_itself(deb, tmp_path):
    with new_guest("containerd-1", tmp_path) as guest:
        guest.power_on()
        init(guest, deb)
        create(guest, DEPLOYMENT.replace("APP", "web"))
        pod = ready_pod(guest, "web")

        guest.run("tern shutdown --yes")
        assert guest.process.wait(timeout=guest.clock.patience) == 0
        guest.disconnect()
        guest.power_on()

        assert guest.run(f"cat /srv/{pod['metadata']['name']}").split() == ["hook", "stopped"]
        assert ready_pod(guest, "web", replacing=pod)["metadata"]["uid"] == pod["metadata"]["uid"]

        boot = guest.await_boot()
        assert "guest reboots now" in guest.run("tern reboot --all --force")
        guest.disconnect()
        guest.await_boot(after=boot)

        wait_for(lambda: not guest.get("/api/v1/nodes/guest")["spec"].get("unschedulable"), "it is in use")
        assert ready_pod(guest, "web")["metadata"]["uid"] != pod["metadata"]["uid"]
