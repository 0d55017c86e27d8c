/// A component of which one instance is active at a time. The raw value is the name of its subcommand.
package enum ComponentRole: String, CaseIterable, Sendable {
  case scheduler
  case controllerManager = "controller-manager"
  case cloudControllerManager = "cloud-controller-manager"

  /// The name of its election's Lease in kube-system.
  package var lease: String { self == .cloudControllerManager ? rawValue : "kube-" + rawValue }
}
