internal import HostNetworking
package import KubeTypes

/// Keeps a kubelet from starting pods that the fencing of its former boot may move elsewhere.
///
/// The new boot ID and the taint are conditional writes of one Node. If the boot ID comes first, no taint follows. If the
/// taint does, it stays until the boot ID comes, which is withheld until this kubelet has seen the pods go.
package struct BootGate: Equatable, Sendable {
  private let bootID: String
  private var awaitsBootID: Bool
  private var taint: Taint?

  /// A simulated node has an empty boot ID.
  package init(bootID: String) {
    self.bootID = bootID
    awaitsBootID = !bootID.isEmpty
  }

  package mutating func observe(_ node: Node) {
    guard !bootID.isEmpty else { return }
    taint = node.fencingTaint
    let takesPart = taint != nil || node.annotations[FencingKey.promise] != nil
    awaitsBootID = takesPart && node.status.nodeInfo.bootID != bootID
  }

  /// Whether the pod may get its volumes and a sandbox.
  package func mayStart(_ pod: Pod) -> Bool {
    guard let taint else { return !awaitsBootID }
    return !pod.mustLeave(under: taint)
  }

  /// `pods` returns the pods of the API as the kubelet knows them, or nil before it has listed them.
  package func withholdsStatus(pods: () -> [Pod]?) -> Bool {
    guard awaitsBootID, let taint else { return false }
    guard let known = pods() else { return true }
    return known.contains { !$0.isDeleting && $0.mustLeave(under: taint) }
  }
}
