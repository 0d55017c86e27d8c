package import Admission
package import KubeObject

/// The registry's inputs besides the store: the clock, randomness and admission.
package struct RegistryEnvironment: Sendable {
  package var now: @Sendable () -> Timestamp
  /// RFC 4122, version 4.
  package var makeUID: @Sendable () -> String
  /// Returns a random number below its argument.
  package var random: @Sendable (Int) -> Int
  package var admission: any AdmissionSteps
  /// Whether writes other than server-side apply record their managed fields. Simulations save that time.
  package var tracksManagedFields = true

  package init(
    now: @escaping @Sendable () -> Timestamp, makeUID: @escaping @Sendable () -> String,
    random: @escaping @Sendable (Int) -> Int, admission: any AdmissionSteps
  ) {
    self.now = now
    self.makeUID = makeUID
    self.random = random
    self.admission = admission
  }
}
