"""The packages run outside the checkout, without a Swift toolchain. None is installed on this machine."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from cluster import ROOT, tern_binary
from etcdctl import Etcdctl
from kube import KUBECTL
from local_cluster import RELEASES, LocalCluster
from polling import eventually
from real_nodes import RealCluster, obstacle
from upstream import binary

pytestmark = pytest.mark.package


def output(*command, **options):
    return subprocess.check_output(command, text=True, **options)


@pytest.fixture(scope="module")
def dist(tmp_path_factory):
    """TERN_DIST names packages that are built already."""
    dist = tmp_path_factory.mktemp("dist")
    if "TERN_DIST" in os.environ:
        return shutil.copytree(os.environ["TERN_DIST"], dist, dirs_exist_ok=True)
    settings = {"TERN": tern_binary(), "DIST": str(dist), "COMPRESSION": "1"}
    output(ROOT / "scripts/release/package", env=os.environ | settings)
    return dist


@pytest.fixture(scope="module")
def deb(dist):
    (package,) = dist.glob("*.deb")
    return package


@pytest.fixture(scope="module")
def deb_prefix(deb):
    output("dpkg-deb", "-x", deb, deb.parent / "root")
    return deb.parent / "root/usr"


@pytest.fixture(scope="module")
def tarball_prefix(dist):
    (tarball,) = dist.glob("*.tar.gz")
    prefix = dist / "moved here"
    prefix.mkdir()
    output("tar", "-C", prefix, "--strip-components=1", "-xf", tarball)
    return prefix


@pytest.fixture(scope="module")
def rpm(dist):
    (package,) = dist.glob("*.rpm")
    return package


@pytest.fixture(scope="module")
def rpm_prefix(rpm):
    root = rpm.parent / "rpm"
    root.mkdir()
    output("sh", "-c", 'rpm2archive -n - <"$0" | tar -x', rpm, cwd=root)
    return root / "usr"


@pytest.fixture(params=["deb_prefix", "rpm_prefix", "tarball_prefix"])
def prefix(request):
    return request.getfixturevalue(request.param)


def mapped_files(pid):
    return set(map(Path, re.findall(r" (/.*)$", Path(f"/proc/{pid}/maps").read_text(), re.MULTILINE)))


def test_cluster_runs_through_a_symlink_on_the_path(prefix, tmp_path):
    (tmp_path / "tern").symlink_to(prefix / "bin/tern")
    cluster = LocalCluster("tern", tmp_path, {"PATH": str(tmp_path)})

    with cluster.running((RELEASES[0] / "cluster.conf").read_text()):
        etcdctl = Etcdctl(cluster.endpoints)
        etcdctl("put", "greeting", "hello", "--command-timeout=15s")
        assert etcdctl("get", "greeting", "--command-timeout=15s") == ["greeting", "hello"]
        kubectl = [KUBECTL, f"--kubeconfig={cluster.credentials}/admin.conf", f"--cache-dir={tmp_path}/cache"]
        assert output(*kubectl, "create", "namespace", "shop", "--output=name") == "namespace/shop\n"
        load = [f"--endpoints={cluster.endpoints}", "--total=20", "--warmup=0", "--output=json"]
        assert json.loads(cluster.tern("bench", "put", *load))["operations"] == 20
        mapped = mapped_files(int((tmp_path / "data/b/tern.pid").read_text()))

    # Only a debug build has the Swift runtime as a library.
    own = [*prefix.glob("lib/tern/libswiftCore.so"), *prefix.glob("lib/tern/libre2.so*")]
    assert own and {prefix / "bin/tern", *own} <= mapped
    for library in mapped:
        if ".so" in library.suffixes and library.parent != prefix / "lib/tern":
            assert re.match(r"(/usr)?/lib(64)?(/[^/]+-linux-gnu)?$", str(library.parent)), library


def test_programs_are_stripped_and_search_only_their_own_tree(prefix):
    for file in [prefix / "bin/tern", *(prefix / "lib/tern").iterdir()]:
        headers = output("readelf", "--wide", "--dynamic", "--sections", file)
        assert ".symtab" not in headers, file
        for path in re.findall(r"\((?:RPATH|RUNPATH)\).*\[(.*)\]", headers):
            assert path in ("$ORIGIN", "$ORIGIN/../lib/tern"), file


def test_icu_is_neither_linked_nor_loaded_by_a_release_build(deb_prefix):
    libraries = output("ldd", deb_prefix / "bin/tern")
    if "libjemalloc" not in libraries:
        pytest.skip("a debug build, which has the system's allocator, loads all of Foundation")
    # The name of ICU's data.
    assert b"icudt" not in (deb_prefix / "bin/tern").read_bytes()
    assert "Foundation" not in libraries and "libswiftCore" not in libraries


def test_an_installation_keeps_the_runtime_of_an_earlier_one(tmp_path):
    libraries = tmp_path / "lib/tern"
    libraries.mkdir(parents=True)
    runtime = {"libswiftCore.so", "libFoundation.so", "lib_FoundationICU.so", "libdispatch.so"}
    for name in [*runtime, "liblmdb.so.0"]:
        (libraries / name).touch()

    output(
        ROOT / "scripts/release/install", env={**os.environ, "TERN": tern_binary(), "PREFIX": str(tmp_path)}
    )

    left = set(os.listdir(libraries))
    assert runtime <= left and "liblmdb.so.0" not in left


def test_an_upgrade_of_the_deb_keeps_the_earlier_libraries_until_its_removal(deb, tmp_path):
    libraries, stubs = tmp_path / "usr/lib/tern", tmp_path / "stubs"
    libraries.mkdir(parents=True)
    stubs.mkdir()
    # With these, the scripts change nothing outside DPKG_ROOT.
    for program in ("getent", "adduser", "install", "systemctl", "nft"):
        (stubs / program).symlink_to("/bin/true")
    environment = {"DPKG_ROOT": str(tmp_path), "PATH": f"{stubs}:/usr/bin:/bin"}

    def run(script, action):
        output("sh", "-c", output("dpkg-deb", "--info", deb, script), script, action, env=environment)

    for name in ("libswiftCore.so", "libre2.so.9"):
        (libraries / name).write_text("earlier")

    run("preinst", "upgrade")
    for name in ("libswiftCore.so", "libre2.so.9"):
        (libraries / name).unlink()
    (libraries / "libre2.so.9").write_text("new")
    run("postinst", "configure")

    contents = {file.name: file.read_text() for file in libraries.iterdir()}
    assert contents == {"libswiftCore.so": "earlier", "libre2.so.9": "new"}
    run("postrm", "remove")
    assert not libraries.exists()


def test_completions_units_example_and_licenses_are_included(prefix):
    for pattern in ("bash-completion/completions/tern", "zsh/*/_tern", "fish/*/tern.fish"):
        (completion,) = (prefix / "share").glob(pattern)
        assert "apiserver" in completion.read_text()
    for unit in ("tern-master@", "tern-apiserver", "tern-balancer"):
        text = (prefix / f"lib/systemd/system/{unit}.service").read_text()
        assert re.search(r"^ExecStart=(/usr/bin/)?tern (master|apiserver|balance) ", text, re.MULTILINE)
    for name in ("LICENSE", "README.md", "cluster.conf.example", "licenses/swift-runtime.txt"):
        assert (prefix / "share/doc/tern" / name).stat().st_size > 0
    assert (prefix / "share/doc/tern/licenses/swift-nio/NOTICE.txt").exists()
    assert (prefix / "share/doc/tern/monitoring/alerts.yaml").exists()


def test_re2_is_bundled_with_its_license_and_finds_what_it_loads_beside_itself(prefix):
    (library,) = (prefix / "lib/tern").glob("libre2.so*")
    assert f"=> {prefix}/bin/../lib/tern/{library.name}" in output("ldd", prefix / "bin/tern")
    assert output("patchelf", "--print-rpath", library) == "$ORIGIN\n"
    assert list((prefix / "share/doc/tern/licenses").glob("libre2*.txt"))


def test_tarball_bundles_lmdb(tarball_prefix):
    assert f"=> {tarball_prefix}/bin/../lib/tern/liblmdb.so" in output("ldd", tarball_prefix / "bin/tern")


def test_deb_declares_its_version_dependencies_and_configuration_files(deb, deb_prefix):
    version = output(tern_binary(), "--version").split()[0]
    assert output("dpkg-deb", "--field", deb, "Version").strip() == version.replace("-", "~")
    depends = output("dpkg-deb", "--field", deb, "Depends")
    for package in ("libc6", "libisal", "liblmdb0", "libsodium", "libssl", "libyaml", "zlib1g"):
        assert package in depends
    assert "libre2" not in depends and "libabsl" not in depends
    # Debug builds use the system's allocator.
    assert ("libjemalloc2" in depends) == ("libjemalloc" in output("ldd", tern_binary()))
    conffiles = output("dpkg-deb", "--info", deb, "conffiles").split()
    services = "apiserver balancer cloud-controller-manager controller-manager master node scheduler".split()
    assert sorted(conffiles) == sorted(
        [
            "/etc/needrestart/conf.d/tern.conf",
            "/etc/tern/cluster.conf",
            *(f"/etc/tern/{name}.env" for name in services),
        ]
    )
    assert '\ndata-dir = "/var/lib/tern"\n' in (deb_prefix.parent / "etc/tern/cluster.conf").read_text()


def test_needrestart_leaves_every_unit_alone(deb_prefix):
    units = [path.name.replace("@", "@m1") for path in (ROOT / "packaging/systemd").glob("*.service")]
    # needrestart evaluates the file as Perl, and matches these keys against each unit's name.
    script = "do shift; while (($key, $restarts) = each %{$nrconf{override_rc}}) "
    script += '{ print "$_\\n" for grep { /$key/ && !$restarts } @ARGV }'
    file = deb_prefix.parent / "etc/needrestart/conf.d/tern.conf"

    assert output("perl", "-e", script, file, *units, "lantern.service", "terns.service").split() == units


def test_the_deb_recommends_what_a_node_needs(deb):
    recommends = output("dpkg-deb", "--field", deb, "Recommends").strip().split(", ")
    assert {"containerd | containerd.io | cri-o", "containernetworking-plugins", "nftables"} <= set(
        recommends
    )
    # A machine that runs only the store or the API server can do without.
    assert "containerd" not in output("dpkg-deb", "--field", deb, "Depends")


def test_the_deb_touches_only_its_own_units(deb, deb_prefix):
    for script in ("prerm", "postrm"):
        text = output("dpkg-deb", "--info", deb, script)
        assert "tern-*" not in text
        for unit in (deb_prefix / "lib/systemd/system").glob("*.service"):
            # postrm removes the links of the units that can be enabled.
            if script == "prerm" or "[Install]" in unit.read_text():
                assert unit.stem.removeprefix("tern-") in text, (script, unit)


def test_the_checksums_cover_every_package(dist):
    checked = re.findall(r"(\w+): OK", output("sha256sum", "--check", "SHA256SUMS", cwd=dist))
    assert sorted(checked) == ["deb", "gz", "rpm", "tar"]


def test_no_package_is_built_that_needs_too_new_a_glibc(tmp_path):
    settings = {"TERN": tern_binary(), "DIST": str(tmp_path), "GLIBC": "2.33"}

    done = subprocess.run(
        [ROOT / "scripts/release/package"], env=os.environ | settings, capture_output=True, text=True
    )

    assert done.returncode == 1 and "2.34 __libc_start_main" in done.stderr
    assert not os.listdir(tmp_path)


def test_the_rpm_neither_requires_nor_provides_what_it_bundles(rpm, rpm_prefix, tmp_path):
    listed = output("rpm", f"--dbpath={tmp_path}", "--query", "--requires", "--provides", "--package", rpm)
    assert "libssl.so.3" in listed and "libc.so.6(GLIBC_2.34)" in listed
    assert [name for name in os.listdir(rpm_prefix / "lib/tern") if name in listed] == []


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_the_rpm_is_installed_replaced_and_removed_and_keeps_data_and_settings(rpm, tmp_path):
    # Debian's rpm knows of no installed library, hence --nodeps.
    script = r"""
        mount -t tmpfs tmpfs /run
        mount -t tmpfs tmpfs /var
        mkdir -p /run/systemd/system /var/lib /var/tmp
        for top in usr etc; do
          mkdir /run/$top /run/$top.work
          mount -t overlay -o lowerdir=/$top,upperdir=/run/$top,workdir=/run/$top.work overlay /$top
        done
        printf '#!/bin/sh\necho "$*" >>/run/calls; [ $1 != list-units ] || echo tern.service' \
          >/usr/bin/systemctl
        chmod +x /usr/bin/systemctl
        rpm="rpm --dbpath=/var/lib/rpm --nodeps"
        $rpm --install "$0"
        $rpm --verify tern
        /usr/bin/tern --version
        test "$(stat -c '%U %a' /var/lib/tern)" = 'tern 700'
        echo mine | tee /var/lib/tern/data >/etc/tern/master.env
        $rpm --reinstall "$0"
        grep mine /etc/tern/master.env
        test "$(sort -u /run/calls)" = daemon-reload
        $rpm --erase tern
        grep 'stop tern.service' /run/calls
        test ! -e /usr/bin/tern -a ! -e /usr/lib/tern -a -s /var/lib/tern/data
    """
    assert "  - /var/lib/tern\n" in output(
        "unshare", "--mount", "--net", "sh", "-exc", script, rpm, cwd=tmp_path
    )


def test_the_image_runs_the_pod_that_kubeadm_writes_for_etcd(dist):
    if reason := obstacle() or (not binary("kubeadm") and "needs kubeadm"):
        pytest.skip(reason)
    (image,) = dist.glob("*.oci.tar")
    local = {"imageRepository": "localhost/tern", "imageTag": output(tern_binary(), "--version").split()[0]}
    local["extraEnvs"] = [{"name": "ETCD_MAX_REQUEST_BYTES", "value": "10000"}]
    with RealCluster(nodes=1) as cluster:
        root, address = cluster.directory / "kubeadm", cluster.address("node-1")
        root.mkdir()
        documents = [
            {"kind": "ClusterConfiguration", "kubernetesVersion": "v1.34.3", "etcd": {"local": local}},
            {
                "kind": "InitConfiguration",
                "localAPIEndpoint": {"advertiseAddress": address},
                "nodeRegistration": {"name": "node-1", "criSocket": "unix:///none"},
            },
        ]
        api = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
        (root / "kubeadm.yaml").write_text(yaml.safe_dump_all(api | each for each in documents))
        for phase in ("certs etcd-ca", "certs etcd-server", "certs etcd-peer", "etcd local"):
            flags = [f"--rootfs={root}", "--config=/kubeadm.yaml"]
            cluster.output(binary("kubeadm"), "init", "phase", *phase.split(), *flags)
        pod = yaml.safe_load((root / "etc/kubernetes/manifests/etcd.yaml").read_text())
        for volume in pod["spec"]["volumes"]:
            volume["hostPath"]["path"] = f"{root}{volume['hostPath']['path']}"
        system, pki = cluster.in_namespace("kube-system"), root / "etc/kubernetes/pki/etcd"
        etcdctl = ["etcdctl", f"--endpoints=https://{address}:2379", f"--cacert={pki}/ca.crt"]
        etcdctl += [f"--cert={pki}/peer.crt", f"--key={pki}/peer.key"]

        cluster.tern("image", "import", image)
        system.apply(json.dumps(pod))

        system.wait_ready("etcd")
        cluster.output(*etcdctl, "put", "greeting", "hello")
        assert "too large" in cluster.run(*etcdctl, "put", "large", "x" * 20000).stderr
        assert "Tern" in system.kubectl("exec", "etcd", "--", "/usr/local/bin/etcd", "--version")
        system.kubectl("delete", "pod", "etcd")
        system.apply(json.dumps(pod))
        eventually(lambda: cluster.run(*etcdctl, "get", "greeting").stdout == "greeting\nhello\n", 60)
