/// A component of which one instance is active at a time. The raw value is the name of its subcommand.
package enum ComponentRole: String, CaseIterable, Sendable {
  case scheduler
  case controllerManager = "controller-manager"
  case cloudControllerManager = "cloud-controller-manager"

  /// The name of its election's Lease in kube-system.
  package var lease: String { (self == .cloudControllerManager ? "tern-" : "kube-") + rawValue }

  /// Up to 0.4.0, the cloud controller manager used the Lease that the clouds' own managers use.
  package static let formerCloudLease = "cloud-controller-manager"
}
