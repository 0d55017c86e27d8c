/// The place of a group version in discovery. Higher numbers come first.
package struct APIPriority: Sendable, Equatable {
  /// A group has the highest of the numbers of its versions.
  package var group: Int
  package var version: Int

  package init(group: Int, version: Int) {
    self.group = group
    self.version = version
  }

  /// That of custom resources.
  package static let custom = APIPriority(group: 1000, version: 100)

  /// Returns kube-apiserver's numbers for a built-in group, which APIServices of add-ons are written against.
  package static func builtIn(group: String, version: String) -> APIPriority? {
    builtInGroups[group].map { priority in
      let fallback = version.utf8.count == 2 ? 15 : 9
      return APIPriority(group: priority, version: builtInVersions["\(version).\(group)"] ?? fallback)
    }
  }

  package static func isBuiltIn(group: String) -> Bool { builtInGroups[group] != nil }

  /// The priority of a group version whose APIService says nothing else.
  package static func standard(group: String, version: String) -> APIPriority {
    builtIn(group: group, version: version) ?? custom
  }

  private static let builtInGroups: [String: Int] = [
    "": 18000, "apiregistration.k8s.io": 20001, "apps": 17800, "events.k8s.io": 17750,
    "authentication.k8s.io": 17700, "authorization.k8s.io": 17600, "autoscaling": 17500, "batch": 17400,
    "certificates.k8s.io": 17300, "networking.k8s.io": 17200, "policy": 17100,
    "rbac.authorization.k8s.io": 17000, "storage.k8s.io": 16800, "admissionregistration.k8s.io": 16700,
    "apiextensions.k8s.io": 16700, "scheduling.k8s.io": 16600, "coordination.k8s.io": 16500,
    "node.k8s.io": 16300, "discovery.k8s.io": 16200, "resource.k8s.io": 16200,
    "flowcontrol.apiserver.k8s.io": 16100, "internal.apiserver.k8s.io": 16000,
    "storagemigration.k8s.io": 15800,
  ]

  private static let builtInVersions: [String: Int] = [
    "v1.": 1, "v2.autoscaling": 30, "v1.resource.k8s.io": 21, "v1.flowcontrol.apiserver.k8s.io": 21,
    "v1beta2.resource.k8s.io": 15, "v1beta1.coordination.k8s.io": 13,
  ]
}
