internal import KubeObject
internal import KubeSchema
internal import Strategies

/// What every cluster has after its start, in the order in which it is to be written: what is there already
/// stays as it is. Roles and their bindings are with KubeAccess, and what changes while replicas come and go
/// with `KubernetesEndpoints` and `IdentityLease`.
enum SystemObjects {
  struct Options: Sendable {
    /// --service-cluster-ip-range: one, or one of each family; the first is the primary one.
    var serviceRanges: [String]
    /// Where replicas listen.
    var securePort: Int
  }

  /// The registry keeps no status of a new object: that of the ServiceCIDR is to be written by its
  /// subresource.
  static func all(
    _ options: Options, now: Timestamp
  ) -> [(resource: GroupVersionResource, object: JSONValue)] {
    var all: [(resource: GroupVersionResource, object: JSONValue)] = []
    func add(_ group: String, _ resource: String, _ objects: [JSONValue]) {
      all += objects.map { (GroupVersionResource(group: group, version: "v1", resource: resource), $0) }
    }
    add("", "namespaces", ["kube-system", "kube-public", "kube-node-lease", "default"].map(namespace))
    add("scheduling.k8s.io", "priorityclasses", priorityClasses)
    add("flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations", SystemFlowControl.levels)
    add("flowcontrol.apiserver.k8s.io", "flowschemas", SystemFlowControl.schemas)
    add("networking.k8s.io", "servicecidrs", [serviceRange(options, now)])
    add("", "services", service(options).map { [$0] } ?? [])
    return all
  }

  private static func namespace(_ name: String) -> JSONValue {
    ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]]
  }

  private static var priorityClasses: [JSONValue] {
    [
      (
        "system-node-critical", 2_000_001_000,
        "Used for system critical pods that must not be moved from their current node."
      ),
      (
        "system-cluster-critical", 2_000_000_000,
        "Used for system critical pods that must run in the cluster, but can be moved to another node if "
          + "necessary."
      ),
    ].map { name, value, description in
      [
        "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": ["name": .string(name)],
        "value": .number(JSONNumber(value)), "description": .string(description),
      ]
    }
  }

  private static func serviceRange(_ options: Options, _ now: Timestamp) -> JSONValue {
    [
      "apiVersion": "networking.k8s.io/v1", "kind": "ServiceCIDR", "metadata": ["name": "kubernetes"],
      "spec": ["cidrs": .array(options.serviceRanges.map { .string($0) })],
      "status": [
        "conditions": [
          [
            "type": "Ready", "status": "True", "lastTransitionTime": .string(now.text), "reason": "",
            "message": "Kubernetes default Service CIDR is ready",
          ]
        ]
      ],
    ]
  }

  /// The first address of the range is the API server's; nil where the range is none, which options are
  /// checked for.
  private static func service(_ options: Options) -> JSONValue? {
    guard let range = options.serviceRanges.first.flatMap({ CIDR($0) }) else { return nil }
    var bytes = range.network.bytes
    guard let last = bytes.indices.last, bytes[last] < 255 else { return nil }
    bytes[last] += 1
    guard let address = IPAddress(bytes: bytes) else { return nil }
    return [
      "apiVersion": "v1", "kind": "Service",
      "metadata": [
        "name": "kubernetes", "namespace": "default",
        "labels": ["component": "apiserver", "provider": "kubernetes"],
      ],
      "spec": [
        "type": "ClusterIP", "sessionAffinity": "None", "clusterIP": .string(address.text),
        "clusterIPs": [.string(address.text)], "ipFamilyPolicy": "SingleStack",
        "ipFamilies": [address.isIPv6 ? "IPv6" : "IPv4"],
        "ports": [
          [
            "name": "https", "protocol": "TCP", "port": 443,
            "targetPort": .number(JSONNumber(options.securePort)),
          ]
        ],
      ],
    ]
  }
}
