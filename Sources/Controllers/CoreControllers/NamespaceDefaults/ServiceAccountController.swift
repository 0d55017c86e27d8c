internal import ControllerRuntime
internal import KubeTypes

/// Creates the ServiceAccount `default`, which pods use when they name no other, in every namespace.
struct ServiceAccountController: NamespaceDefaultController {
  typealias Step = Never

  static let objectName = "default"

  let name = "serviceaccount-controller"
  let serviceAccount = "service-account-controller"

  /// The account only has to exist.
  func complete(_ account: inout ServiceAccount) {}
}
