package import Catalog
package import KubeObject
package import KubeSchema

/// Where the parameters of policies come from.
package protocol ParameterSource: Sendable {
  /// Returns the stored resource of a kind. The result changes as CRDs come and go.
  func resource(of kind: GroupVersionKind) -> ServedResource?
  /// Returns the object with the scope's name, or, without a name, those that the selector matches. They are in the
  /// scope's version.
  func parameters(_ scope: ObjectScope, _ selector: LabelSelector) async throws(APIStatus) -> [JSONValue]
}

/// The `paramRef` of a binding.
struct ParameterReference: Sendable {
  struct Failure: Error {
    let message: String
  }

  let name: String
  let namespace: String
  private let selector: LabelSelector
  private let deniesIfMissing: Bool

  init(_ json: JSONValue) {
    name = json.string(at: "name")
    namespace = json.string(at: "namespace")
    selector = (try? LabelSelector(json.optionalValue(at: "selector"))) ?? .nothing
    deniesIfMissing = json.string(at: "parameterNotFoundAction") == "Deny"
  }

  /// Returns the objects that the policy is evaluated with, once for each.
  func resolve(
    _ served: ServedResource, requestNamespace: String, from source: any ParameterSource
  ) async throws(Failure) -> [JSONValue] {
    var scope = ObjectScope(served, name: name)
    if served.isNamespaced {
      scope.namespace = namespace.isEmpty ? requestNamespace : namespace
      guard !scope.namespace.isEmpty else {
        throw Failure(
          message: "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources")
      }
    } else if !namespace.isEmpty {
      throw Failure(message: "paramRef.namespace must not be provided for a cluster-scoped `paramKind`")
    }
    let found: [JSONValue]
    do { found = try await source.parameters(scope, selector) } catch {
      throw Failure(message: error.message)
    }
    guard !found.isEmpty || !deniesIfMissing else {
      throw Failure(message: "no params found for policy binding with `Deny` parameterNotFoundAction")
    }
    return found
  }
}
