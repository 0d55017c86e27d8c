package import KubeSchema

/// The resources that configure admission policies. No policy applies to them, so a bad one can be removed.
package enum PolicyResource: String, CaseIterable, Sendable {
  case validatingPolicies = "validatingadmissionpolicies"
  case validatingBindings = "validatingadmissionpolicybindings"
  case mutatingPolicies = "mutatingadmissionpolicies"
  case mutatingBindings = "mutatingadmissionpolicybindings"

  static let group = "admissionregistration.k8s.io"

  package var name: GroupResource { GroupResource(group: Self.group, resource: rawValue) }

  /// The policies that a resource of bindings refers to.
  var boundPolicies: PolicyResource? {
    self == .validatingBindings ? .validatingPolicies : self == .mutatingBindings ? .mutatingPolicies : nil
  }
}
