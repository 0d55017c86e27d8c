internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Creates the ServiceAccount `default`, which pods use when they name no other, in every namespace.
struct LegacyServiceAccountController: LegacyNamespaceDefaultController {
  let resource = GroupVersionResource.serviceAccounts
  let name = "default"

  func desired(_ existing: JSONValue?) -> JSONValue? {
    guard existing == nil else { return nil }
    return ["apiVersion": "v1", "kind": "ServiceAccount", "metadata": ["name": .string(name)]]
  }
}
