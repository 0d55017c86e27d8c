/// The labels that a kubelet may set on its own Node (KEP-279).
package enum KubeletLabels {
  private static let known: Set<String> = [
    "kubernetes.io/hostname", "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
    "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region",
    "beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type", "kubernetes.io/os",
    "kubernetes.io/arch", "beta.kubernetes.io/os", "beta.kubernetes.io/arch",
  ]

  package static func allows(_ key: String) -> Bool {
    let parts = key.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let domain = parts.count == 2 ? String(parts[0]) : ""
    func isIn(_ other: String) -> Bool { domain == other || domain.hasSuffix("." + other) }
    guard isIn("kubernetes.io") || isIn("k8s.io") else { return true }
    return known.contains(key) || isIn("kubelet.kubernetes.io") || isIn("node.kubernetes.io")
  }
}
