/// The gates that an operator can turn off. A pod that needs such a feature then waits, as on a runtime without it.
package enum FeatureGate: String, Sendable {
  case imageVolume = "ImageVolume"
  case userNamespaces = "UserNamespacesSupport"
}
