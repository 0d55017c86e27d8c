internal import Admission
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

extension Webhook {
  /// A mutating and a validating webhook together still let a standby take a Lease of 2 s within 3 s.
  private static let heartbeatTimeout = Duration.milliseconds(400)

  /// Unlike upstream, a heartbeat waits only briefly for a webhook that fails open. Otherwise the loss of that
  /// webhook's node would make all kubelets look dead, and hold up the controllers that replace its pod.
  func timeout(for request: AdmissionRequest) -> Duration {
    failsOpen && request.isHeartbeat ? Self.heartbeatTimeout : timeout
  }
}

extension AdmissionRequest {
  private static let leases = GroupResource(group: "coordination.k8s.io", resource: "leases")
  private static let electedUsers: Set = [
    "system:kube-scheduler", "system:kube-controller-manager", "system:cloud-controller-manager",
  ]

  /// Whether a kubelet updates its Lease, or an elected component one in kube-system.
  fileprivate var isHeartbeat: Bool {
    guard operation == .update, scope.served.name.groupResource == Self.leases else { return false }
    if scope.namespace == "kube-node-lease" { return user.name == "system:node:\(scope.name)" }
    return scope.namespace == "kube-system" && Self.electedUsers.contains(user.name)
  }
}
