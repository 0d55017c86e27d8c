"""Finds the files that differ from a commit, and the tests that concern them."""

import dataclasses
import re
import subprocess
from collections.abc import Iterable, Mapping
from pathlib import Path

STORE = "Store/* Network/HTTP2 Base/*"
COMMANDS = "Commands/* Tools/LocalCluster Tools/ClusterControl Store/MasterProcess Store/Configuration"
RUNTIME = "Kubernetes/ControllerRuntime Kubernetes/ComponentHost Kubernetes/KubeClient"
SERVER = "APIServer/APIServer APIServer/Registry"
POD_NETWORK = (
    "Node/NodeNetwork Node/KubeProxy Node/ClusterDNS Node/NodeSupervisor Kubernetes/HostNetworking "
    "Controllers/CloudController Machine/MachineSetup Machine/MachineService"
)
# The modules, as Group/Module or Group/*, whose changes each file of Tests/Integration should see.
# Importers are not followed here, because everything leads to `tern`. A file that is not listed runs for
# every change in Sources.
SUBJECTS = {
    "test_accepted_differences.py": "",
    "test_addons.py": "APIServer/CustomResources APIServer/ValidationRules Kubernetes/CEL Kubernetes/CELCost",
    "test_admission_policies.py": "APIServer/AdmissionPolicies APIServer/PodSecurity Kubernetes/KubeCEL",
    "test_admission_webhooks.py": "APIServer/AdmissionWebhooks APIServer/WebhookClient APIServer/Registry",
    "test_aggregation.py": "APIServer/Aggregation APIServer/KubeDiscovery",
    "test_api_access.py": "APIServer/ExternalAccess APIServer/KubeAccess",
    "test_as_etcd.py": STORE,
    "test_as_upstream.py": "APIServer/* Kubernetes/* Base/*",
    "test_audit.py": "APIServer/Audit APIServer/APIServer",
    "test_auth.py": f"{STORE} Network/PKI",
    "test_barrier.py": f"{STORE} {SERVER} APIServer/WatchCache APIServer/KubeStorage APIServer/KubeDiscovery",
    "test_benchmark_scripts.py": "",
    "test_cel_upstream.py": "",
    "test_certs.py": "Store/StoreCertificates Network/* Commands/StoreCommands",
    "test_check_history.py": "Simulation/Checkers Commands/StoreCommands",
    "test_command_line.py": f"{COMMANDS} Base/CCrash Base/Host Network/LoadBalancer",
    "test_component_metrics.py": (
        f"{RUNTIME} Kubernetes/ComponentMetrics Base/Metrics APIServer/APIServer Controllers/Scheduler "
        "Controllers/NetworkControllers Node/KubeProxy Node/ClusterDNS Kubernetes/ScrapeTargets Tools/LocalCluster"
    ),
    "test_concurrency.py": STORE,
    "test_control_plane_failover.py": f"{RUNTIME} Controllers/* Node/*",
    "test_controller_manager.py": f"{RUNTIME} Controllers/ControllerSet Commands/KubeCommands",
    "test_conversion_webhooks.py": "APIServer/ConversionWebhooks APIServer/Registry",
    "test_core_controllers.py": f"{RUNTIME} Controllers/CoreControllers Controllers/NetworkControllers",
    "test_cpu_priority.py": "Base/CScheduling Store/EtcdServer APIServer/FlowControl",
    "test_csi.py": "Node/* Controllers/StorageControllers Network/ProtobufRPC",
    "test_custom_resources.py": "APIServer/CustomResources APIServer/Catalog Kubernetes/Regex",
    "test_dashboard_page.py": "",
    "test_definitions.py": "APIServer/APIServer APIServer/CustomResources Controllers/*",
    "test_deploying_docs.py": "",
    "test_devices.py": "Node/* Network/ProtobufRPC",
    "test_divergence.py": STORE,
    "test_encryption.py": "APIServer/Encryption APIServer/CCiphers Network/ProtobufRPC",
    "test_etcd_command.py": f"{COMMANDS} Store/EtcdFlags Store/Member Base/Host",
    "test_etcd_snapshots.py": f"{STORE} Commands/StoreCommands",
    "test_etcdctl.py": STORE,
    "test_draining.py": "Network/* APIServer/APIServer",
    "test_floating_address.py": "APIServer/FloatingAddress Kubernetes/AddressAnnouncement Network/*",
    "test_flow_control.py": "APIServer/FlowControl APIServer/APIServer",
    "test_garbage.py": "Network/HTTP2 Store/EtcdServer Store/Member",
    "test_gateway.py": STORE,
    "test_guarded_writes.py": f"{SERVER} APIServer/Admission APIServer/KubeAccess",
    "test_helm.py": "APIServer/KubeDiscovery Kubernetes/KubePatch",
    "test_failover_machine.py": f"{COMMANDS} {RUNTIME} Tools/MachineFailover Tools/Dashboard Network/*",
    "test_http_face.py": "APIServer/APIServer APIServer/Forwarding Network/*",
    "test_dns.py": "Kubernetes/* Node/ClusterDNS Node/NodeSupervisor",
    "test_joining.py": "APIServer/* Kubernetes/* Node/* Machine/JoinTokens",
    "test_kill.py": "Store/Raft Store/WriteAheadLog Store/Keyspace Store/LMDB Store/Member",
    "test_kubeadm.py": "Store/EtcdFlags Store/MasterProcess Network/TLS",
    "test_kubectl.py": "APIServer/KubeDiscovery APIServer/Printers Controllers/*",
    "test_kubelet_api.py": "Node/* Network/* Kubernetes/RemoteCommand APIServer/Forwarding",
    "test_kubelet_features.py": "Node/*",
    "test_kubelet_metrics.py": "Node/* Kubernetes/ComponentMetrics",
    "test_linearizability.py": "",
    "test_lists_and_watches.py": "APIServer/APIServer APIServer/WatchCache APIServer/KubeStorage",
    "test_lost_data.py": "Store/Member",
    "test_machine_runtime.py": "Node/NodeSupervisor Machine/Images Commands/NodeCommands",
    "test_machine_service.py": "Machine/MachineService Node/NodeSupervisor Base/CLinux",
    "test_machine_certificates.py": "",
    "test_http2_transport.py": "",
    "test_machine_setup.py": "Machine/MachineSetup Machine/MachineService Machine/MachineState Machine/JoinTokens",
    "test_machine_upgrade.py": "",
    "test_maintenance.py": STORE,
    "test_master_tokens.py": "APIServer/MasterJoin APIServer/APIServer APIServer/Audit Machine/JoinTokens",
    "test_membership.py": f"{STORE} Tools/ClusterControl Commands/StoreCommands",
    "test_monitoring.py": STORE,
    "test_network_policies.py": "Node/NetworkPolicies Node/NFTables Node/KubeProxy Network/Netlink",
    "test_node_network.py": "Node/NodeNetwork Node/ClusterDNS Controllers/CloudController Network/Netlink",
    "test_network_modes.py": f"{POD_NETWORK} Tools/LocalNodes Tools/LocalCluster Node/KubeletHost",
    "test_operations.py": "",
    "test_polling.py": "",
    "test_proxy.py": "Node/KubeProxy Node/NFTables Network/Netlink Network/LoadBalancer Base/Programs",
    "test_python_client.py": STORE,
    "test_python_kubernetes.py": "APIServer/KubeDiscovery APIServer/WatchCache",
    "test_quotas.py": "APIServer/Admission Kubernetes/Quotas Controllers/PolicyControllers",
    "test_real_etcd.py": "APIServer/KubeStorage Store/EtcdClient Kubernetes/KubeObject",
    "test_real_nodes.py": f"{COMMANDS} {RUNTIME} Node/* Tools/LocalNodes Machine/Images",
    "test_real_nodes_faults.py": "",
    "test_real_nodes_up.py": "",
    "test_real_pods.py": "Node/*",
    "test_real_volumes.py": "Node/* Controllers/StorageControllers",
    "test_reference_data.py": "",
    "test_replica_options.py": "APIServer/APIServer APIServer/ServiceAllocation Commands/KubeCommands",
    "test_replicas.py": "APIServer/KubeStorage APIServer/WatchCache Store/EtcdClient",
    "test_run_e2e.py": "",
    "test_scenarios.py": "Controllers/* Node/* Kubernetes/* Controllers/ControllerSet",
    "test_scheduler_decisions.py": "Controllers/Scheduler Kubernetes/KubeHelpers",
    "test_simulate.py": "Simulation/StoreSimulator Simulation/SimulationRunner Simulation/Checkers",
    "test_simulate_cluster.py": "Controllers/* Node/* Kubernetes/* Tools/* Commands/SimulateCommands",
    "test_subnets.py": f"{POD_NETWORK} Node/NetworkPolicies Machine/Doctor Machine/MachineReset",
    "test_slow_leases.py": f"{RUNTIME} APIServer/AdmissionWebhooks",
    "test_takeover.py": "Controllers/WorkloadControllers Kubernetes/KubeHelpers Kubernetes/KubeTypes",
    "test_test_scripts.py": "",
    "test_tls.py": f"{STORE} Network/*",
    "test_top.py": f"{STORE} Commands/* Tools/Top Tools/Console Tools/StoreMonitor",
    "test_traefik_docs.py": "Node/NodeNetwork Node/KubeProxy Controllers/CloudController",
    "test_unreadable.py": f"{SERVER} APIServer/KubeStorage",
    "test_up_nodes.py": f"{COMMANDS} Node/*",
    "test_up_tls.py": f"{COMMANDS} Store/EtcdClient Network/TLS APIServer/KubeStorage Store/Backup",
    "test_upgrade.py": "",
    "test_upstream.py": "APIServer/* Kubernetes/KubeObject Kubernetes/KubePatch Kubernetes/KubeSchema",
    "test_watch_ownership.py": "APIServer/WatchCache Kubernetes/ControllerRuntime",
}
# The tests of scripts, with the prefixes of those scripts' paths.
SCRIPT_TESTS = {
    "test_benchmark_scripts": ("Benchmarks/compare/",),
    "test_reference_data": ("scripts/derive-reference-data", "scripts/reference_data/"),
    "test_run_e2e": ("scripts/run-e2e",),
    "test_test_scripts": ("scripts/testing/",),
}
# The same as SUBJECTS for Tests/Compatibility: stored data, the command line, nodes and workloads.
COMPATIBILITY_SUBJECTS = (
    f"{COMMANDS} Store/* Base/Metrics APIServer/APIServer APIServer/KubeStorage Kubernetes/KubeObject "
    "Tools/FailoverTest Tools/LoadGenerator Tools/APILoadGenerator Simulation/SimulationRunner "
    "Node/* Controllers/* Kubernetes/KubeTypes Kubernetes/KubeHelpers "
    "Machine/MachineState Machine/MachineService Machine/MachineCertificates"
)
# The files of Tests/Integration that it uses.
COMPATIBILITY_HARNESS = frozenset(
    {
        "barrier.py",
        "cluster.py",
        "kube.py",
        "polling.py",
        "real_nodes.py",
        "upgrade_workloads.py",
        "upgrade_workloads.yaml",
    }
)

SWIFT_IMPORT = re.compile(r"^\s*(?:@?\w+ )*import (?:[a-z]+ )?(\w+)", re.MULTILINE)
PYTHON_IMPORT = re.compile(r"^(?:from|import) (\w+)", re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Selection:
    swift_modules: frozenset[str]
    integration_files: list[str]
    has_compatibility: bool


def git(root: Path, *arguments: str) -> str | None:
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True)
    return done.stdout.strip() if done.returncode == 0 else None


def default_base(root: Path) -> str:
    return git(root, "merge-base", "HEAD", "@{upstream}") or git(root, "merge-base", "HEAD", "main") or "HEAD"


def changed_files(root: Path, base: str) -> list[str]:
    """Includes files that are deleted, uncommitted or untracked."""
    tracked = git(root, "diff", "--name-only", "--no-renames", "-z", base, "--")
    if tracked is None:
        raise SystemExit(
            f"check: '{base}' is not a commit of a git checkout here. Name one with BASE=commit."
        )
    untracked = git(root, "ls-files", "--others", "--exclude-standard", "-z") or ""
    return sorted({*tracked.split("\0"), *untracked.split("\0")} - {""})


def with_importers(changed: Iterable[str], imports: Mapping[str, set[str]]) -> set[str]:
    affected = set(changed)
    while more := {name for name, imported in imports.items() if imported & affected} - affected:
        affected |= more
    return affected


def swift_folders(root: Path) -> dict[str, Path]:
    """The folder of each module, by its name."""
    patterns = ["Sources/*/*", "Tests/*/*Tests", "Tests/*Tests", "Tests/TestSupport", "Tests/PowerLoss/*"]
    folders = {path.name: path for pattern in patterns for path in root.glob(pattern) if path.is_dir()}
    # Tests/Fuzz/Tests is a part of the module FuzzTests, whose folder is Tests/Fuzz.
    if fuzz := folders.pop("Tests", None):
        folders["FuzzTests"] = fuzz.parent
    return folders


def swift_test_modules(root: Path, changed: list[str]) -> frozenset[str]:
    paths = {root / file for file in changed}
    imports: dict[str, set[str]] = {}
    changed_modules = set()
    for name, folder in swift_folders(root).items():
        files = list(folder.rglob("*.swift"))
        imports[name] = {module for file in files for module in SWIFT_IMPORT.findall(file.read_text())}
        # Test modules share some files through symbolic links.
        if any(folder in path.parents for path in paths) or any(file.resolve() in paths for file in files):
            changed_modules.add(name)
    affected = set(imports) if "Package.swift" in changed else with_importers(changed_modules, imports)
    if changed:
        # These read the repository's files instead of importing them.
        affected |= {"RepositoryTests"} & imports.keys()
    if "cluster.conf.example" in changed:
        affected |= {"ConfigurationTests"} & imports.keys()
    return frozenset(name for name in affected if name.endswith("Tests") and imports[name])


def concerns(subjects: str, changed: list[str]) -> bool:
    folders = tuple(f"Sources/{subject.removesuffix('/*')}/" for subject in subjects.split())
    return any(file.startswith(folders) for file in changed)


def select_tests(root: Path, changed: list[str]) -> Selection:
    folder = root / "Tests/Integration"
    imports = {file.stem: set(PYTHON_IMPORT.findall(file.read_text())) for file in folder.glob("*.py")}
    names = {Path(file).name for file in changed if file.startswith("Tests/Integration/")}
    # Data such as upstream.yaml belongs to the modules that name it or share its name.
    data = [name for name in names if not name.endswith(".py")]
    readers = {file.stem for file in folder.glob("*.py") if any(name in file.read_text() for name in data)}
    affected = with_importers({Path(name).stem for name in names} | readers, imports)
    affected |= {test for test, paths in SCRIPT_TESTS.items() if any(f.startswith(paths) for f in changed)}
    has_sources = any(file.startswith("Sources/") for file in changed)
    files = [
        f"Tests/Integration/{file.name}"
        for file in sorted(folder.glob("test_*.py"))
        if file.stem in affected
        or names & {"conftest.py", "pytest.ini", "requirements.txt"}
        or (concerns(SUBJECTS[file.name], changed) if file.name in SUBJECTS else has_sources)
    ]
    has_compatibility = (
        concerns(COMPATIBILITY_SUBJECTS, changed)
        or bool(names & COMPATIBILITY_HARNESS)
        or "Makefile" in changed
        or any(file.startswith("Tests/Compatibility/") for file in changed)
    )
    return Selection(swift_test_modules(root, changed), files, has_compatibility)
