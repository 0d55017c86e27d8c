"""Which Swift test modules may run in parallel.

The others run one test at a time. Beside tests that compute, a test with real timers waits seconds for a
thread; and a program that one test starts inherits the sockets of all others, and keeps open what they have
closed.
"""

# Modules whose tests use no real timers, sockets, child processes or state of the whole process. A module
# that is not listed runs serially, which is always safe.
PURE_MODULES = frozenset(
    {
        "APISimulatorTests",
        "AdmissionExpressionsTests",
        "AdmissionPoliciesTests",
        "StoreAuthorizationTests",
        "BatchControllersTests",
        "BootstrapTokensTests",
        "BytesTests",
        "CELCostTests",
        "CELTests",
        "CheckersTests",
        "CloudControllerTests",
        "ClusterSimulatorTests",
        "StoreConfigurationTests",
        "ConsoleTests",
        "ControllerRuntimeTests",
        "ControllerSetTests",
        "ConversionsTests",
        "CoreControllersTests",
        "CronTests",
        "CustomResourcesTests",
        "DeviceAllocationTests",
        "EncryptionTests",
        "EtcdClientTests",
        "EtcdFlagsTests",
        "ExternalAccessTests",
        "InMemoryClusterTests",
        "KeyspaceTests",
        "KubeAccessTests",
        "KubeCELTests",
        "KubeDiscoveryTests",
        "KubeHelpersTests",
        "KubeObjectTests",
        "KubePatchTests",
        "KubeSchemaTests",
        "KubeTypesTests",
        "KubeletTests",
        "LMDBTests",
        "MemberTableTests",
        "SteppedMemberTests",
        "MetricTypesTests",
        "MemberHealthTests",
        "NetworkControllersTests",
        "NodeControllersTests",
        "PKITests",
        "PodSecurityTests",
        "PolicyControllersTests",
        "PrintersTests",
        "RaftTests",
        "ReconfigurationTests",
        "RegexTests",
        "RegistryTests",
        "RepositoryTests",
        "SchedulerTests",
        "SimulatedNodesTests",
        "StorageControllersTests",
        "StoreSimulatorTests",
        "StrategiesTests",
        "StringFormatsTests",
        "SystemCallTests",
        "TimeZonesTests",
        "TopTests",
        "ValidationCoreTests",
        "ValidationRulesTests",
        "VolumeManagerTests",
        "WorkloadControllersTests",
        "WorkloadStrategiesTests",
        "WriteAheadLogTests",
    }
)

# The serial tests run as two processes, and the second has these folders of Tests. Most other tests with real
# timers wait for both, so both should take equally long. Modules that share a range of ports, or the
# machine's cgroups, must stay in one process.
SECOND_PROCESS = ("Store", "Node", "Machine", "PowerLoss")


def pattern(modules: frozenset[str]) -> str:
    """Matches the tests of these modules, for `swift test --filter` and `--skip`."""
    return rf"^({'|'.join(sorted(modules))})\."
