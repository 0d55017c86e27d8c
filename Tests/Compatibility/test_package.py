"""The .deb and the tarball run outside the checkout, without a Swift toolchain. Neither is installed."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from cluster import ROOT, tern_binary
from etcdctl import Etcdctl
from kube import KUBECTL
from local_cluster import RELEASES, LocalCluster

pytestmark = pytest.mark.package


def output(*command, **options):
    return subprocess.check_output(command, text=True, **options)


@pytest.fixture(scope="module")
def dist(tmp_path_factory):
    dist = tmp_path_factory.mktemp("dist")
    output(ROOT / "scripts/package", env={**os.environ, "TERN": tern_binary(), "DIST": str(dist)})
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


@pytest.fixture(params=["deb_prefix", "tarball_prefix"])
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

    output(ROOT / "scripts/install", env={**os.environ, "TERN": tern_binary(), "PREFIX": str(tmp_path)})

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
