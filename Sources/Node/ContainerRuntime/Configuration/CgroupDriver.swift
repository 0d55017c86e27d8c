internal import KubeHelpers

/// Who manages the cgroups of containers. The kubelet must follow the runtime in that (KEP-4033).
package enum CgroupDriver: String, CaseIterable, Sendable {
  case cgroupfs, systemd

  /// The path of a QoS class's cgroup, or of a pod's, with upstream's names.
  func path(root: String, _ quality: QualityOfService, podUID: String? = nil) -> String {
    var names = root.split(separator: "/").map(String.init)
    if self == .systemd, let slice = names.last, slice.hasSuffix(".slice") {
      names = slice.dropLast(".slice".count).split(separator: "-").map(String.init)
    }
    names.append("kubepods")
    if quality != .guaranteed { names.append(quality.rawValue.lowercased()) }
    if let podUID { names.append("pod" + podUID) }
    guard self == .systemd else { return "/" + names.joined(separator: "/") }
    // A slice's name spells out its ancestors, with dashes between them (systemd.slice(5)).
    let parts = names.map { String($0.map { $0 == "-" ? "_" : $0 }) }
    return parts.indices.map { "/" + parts[...$0].joined(separator: "-") + ".slice" }.joined()
  }
}
