internal import Admission
internal import KubeAccess

/// Which admission plugins run, and how they are configured.
package struct AdmissionOptions: Sendable {}

/// The admission chain of a server.
final class AdmissionComponents: ServerExtension {
  let steps: any AdmissionSteps
  /// The extensions that this one has made, which the server runs too.
  let parts: [any ServerExtension]

  init(_ context: ServerContext, access: AccessComponents) throws {
    var tolerationSeconds = DefaultTolerationSeconds()
    tolerationSeconds.notReady = context.options.notReadyTolerationSeconds
    tolerationSeconds.unreachable = context.options.unreachableTolerationSeconds
    parts = [try PolicyComponents(context, access: access)]
    steps = AdmissionChain(
      reader: context.reader, quotas: StoredQuotas(handlers: context.handlers), authorizer: access.authorizer,
      random: { Int.random(in: 0..<$0) }, tolerationSeconds: tolerationSeconds)
  }
}
