package import KubeObject
package import KubeTypes

/// Checks a manifest as the API server would. Throws if it cannot be decoded as a pod.
package typealias ManifestReader = @Sendable (JSONValue) throws -> CheckedManifest

/// The pod of a manifest, and what the API server would say about it.
package struct CheckedManifest: Sendable {
  /// With the API's defaults.
  var pod: Pod
  /// What was dropped, such as `unknown field "spec.foo"`.
  var ignored: [String]
  /// Why the pod is invalid.
  var errors: [String]

  package init(_ pod: Pod, ignored: [String] = [], errors: [String] = []) {
    self.pod = pod
    self.ignored = ignored
    self.errors = errors
  }
}
