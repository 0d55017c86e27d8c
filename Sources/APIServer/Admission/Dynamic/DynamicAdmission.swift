package import KubeObject

/// Admission that is configured by API objects: policies or webhooks. Unlike an `AdmissionPlugin`, it sees
/// every resource and operation, but not the server's own writes.
package protocol DynamicAdmission: Sendable {
  /// False once the configuration is synced, while it is empty. Every write reads this, so it must be cheap.
  var isActive: Bool { get }
  /// The object of a deletion is null, and must stay so.
  func mutate(
    _ object: inout JSONValue, _ request: AdmissionRequest, _ reinvocation: inout Reinvocation
  ) async throws(APIStatus)
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus)
}

extension DynamicAdmission {
  package func mutate(
    _ object: inout JSONValue, _ request: AdmissionRequest, _ reinvocation: inout Reinvocation
  ) async throws(APIStatus) {}
  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {}
}

/// Decides which mutating webhooks, or which mutating policies, run in the second round. The whole chain runs a
/// second time if one of them changed the object, and never a third time.
package struct Reinvocation: Sendable {
  /// 0 or 1.
  package private(set) var round = 0
  /// Whether a mutator has changed the object.
  private(set) var hasChanged = false
  /// The mutators that want to see later changes, and have not missed one yet.
  private var current: Set<String> = []
  private var outdated: Set<String> = []

  package init() {}

  /// Whether the mutator with this unique ID runs in this round, provided that it matches.
  package func allows(_ id: String) -> Bool { round == 0 || outdated.contains(id) }

  /// Records that a mutator has run, also if it failed and that was ignored.
  /// - ifNeeded: its `reinvocationPolicy` is `IfNeeded`.
  package mutating func record(_ id: String, ifNeeded: Bool, changed: Bool) {
    if changed {
      hasChanged = true
      outdated.formUnion(current)
    }
    if ifNeeded { current.insert(id) }
  }

  /// - isChanged: other plugins have changed the object since these mutators ran.
  mutating func beginSecondRound(isChanged: Bool) {
    round = 1
    if isChanged { outdated.formUnion(current) }
  }
}
