/// How many requests are served at once.
package struct FlowControlOptions: Sendable {
  package var maxReadOnlyInFlight = 3000
  package var maxMutatingInFlight = 3000
}

/// API Priority and Fairness (KEP-1040).
final class FlowControlComponents: ServerExtension {
  init(_ context: ServerContext) throws {}
}
