"""A node adapts to the container runtime as the machine has it. Tests/Guest has what needs systemd."""

import pytest

from namespace_hosts import Hosts

pytestmark = [pytest.mark.real_nodes, pytest.mark.single_master]

JOIN = (
    f"tern node --join 10.0.0.1:6443 --token abcdef.0123456789abcdef --ca-hash sha256:{'0' * 64} --join-only"
)


def configure(text):
    return f"cat >/etc/containerd/config.toml <<'END'\n{text}\nEND\nsystemctl restart containerd\n"


@pytest.fixture
def hosts():
    with Hosts({"node-1": "10.0.0.21"}) as hosts:
        hosts.run(["node-1"], "apt install ./tern.deb")
        yield hosts


def test_dockers_containerd_is_refused_with_the_remedy(hosts):
    output = hosts.run(["node-1"], configure('disabled_plugins = ["cri"]') + f"! {JOIN}")

    assert 'remove "cri" from disabled_plugins in /etc/containerd/config.toml' in output


def test_the_runtime_gets_its_sandbox_image_and_the_plugins_where_it_looks(hosts):
    configuration = """version = 2
    [plugins."io.containerd.grpc.v1.cri"]
      sandbox_image = "registry.invalid/pause:7"
      cni = { bin_dir = "/run/plugins", conf_dir = "/run/networks" }"""
    script = """
    mkdir /var/lib/tern-node && echo '{"nodeName": "node-1"}' >/var/lib/tern-node/node.json
    tern node --without proxy,dns --node-network-arg=--no-such-flag 2>&1 || true
    ctr --namespace k8s.io images list --quiet
    test -x /run/plugins/bridge -a -x /run/plugins/portmap
    """

    output = hosts.run(["node-1"], configure(configuration) + script)

    assert "registry.invalid/pause:7" in output.splitlines()
    # The node shows the command line that its network agent has refused.
    assert "--cni-conf-dir=/run/networks" in output
