import uuid

import pytest

from cluster import FAILED, SYSTEM, Cluster
from real_nodes import RealCluster, obstacle, wait_for


def pytest_report_header(config):
    return f"system under test: {SYSTEM}"


def pytest_configure(config):
    config.addinivalue_line("markers", "slow: takes a minute or more; left out with -m 'not slow'")
    config.addinivalue_line("markers", "failover: has the 100 ms election timeout, so no other test runs beside it")
    config.addinivalue_line("markers", "tern: says what Tern does where etcd does otherwise")
    config.addinivalue_line("markers", "real_nodes: runs containers, which needs root")
    config.addinivalue_line("markers", "single_master: loses no machine, so a busy host only slows it")


# Before -m looks at the markers.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    for item in items:
        if "real_cluster" in item.fixturenames:
            item.add_marker(pytest.mark.real_nodes)
        if item.get_closest_marker("real_nodes"):
            item.add_marker(pytest.mark.tern)
            if reason := obstacle():
                item.add_marker(pytest.mark.skip(reason=reason))
        if item.get_closest_marker("tern") and SYSTEM != "tern":
            item.add_marker(pytest.mark.skip(reason="about Tern alone"))


def pytest_runtest_logreport(report):
    if report.failed:
        FAILED.append(report.nodeid)


@pytest.fixture(scope="module")
def cluster():
    with Cluster() as cluster:
        yield cluster
        crashed = [m.name for m in cluster.members if not m.is_running]
        assert not crashed, f"ended by themselves: {crashed}\n{cluster.members[0].log_tail()}"


@pytest.fixture(scope="session")
def real_cluster():
    """Two real nodes for all test files. A test leaves every server running."""
    with RealCluster() as cluster:
        yield cluster


@pytest.fixture
def real_namespace(real_cluster, request):
    """`real_cluster` with a new namespace as its default."""
    cluster = real_cluster.in_namespace(f"test-{uuid.uuid4().hex[:8]}")
    cluster.api("POST", "/api/v1/namespaces", {"metadata": {"name": cluster.namespace}})
    wait_for(lambda: cluster.get("serviceaccounts/default") and cluster.get("configmaps/kube-root-ca.crt"))
    cluster.barrier()
    yield cluster
    if request.node.nodeid in FAILED:
        print(cluster.run(*cluster.kubectl_line("get", "pods,events", "-o", "wide")).stdout, cluster.logs())
    cluster.api("DELETE", f"/api/v1/namespaces/{cluster.namespace}")
