internal import Admission
internal import KubeObject

/// The admission policies and Pod Security.
final class PolicyComponents: ServerExtension {
  init(_ context: ServerContext, access: AccessComponents, podSecurity: JSONValue?) throws {}

  func install(into extensions: inout AdmissionChain.Extensions) {}
}
