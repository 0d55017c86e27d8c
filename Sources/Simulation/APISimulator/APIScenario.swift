package import Checkers

/// What one simulation of API servers does.
package struct APIScenario: Sendable {
  package enum Fault: String, CaseIterable, Sendable {
    /// Messages between a server and the store take up to 400 ms.
    case delay
    /// Writes fail, and reach the store seconds later or never.
    case lostRequest = "lost-request"
    case lostResponse = "lost-response"
    /// A server's watch of the store stalls for seconds.
    case staleWatch = "stale-watch"
    case brokenWatch = "broken-watch"
    /// A server is replaced by one with an empty cache.
    case crash
  }

  package var seed: UInt64
  package var seconds: Int
  package var faults: Set<Fault>
  package var maxFaults: Int

  package init(seed: UInt64, seconds: Int, faults: Set<Fault>, maxFaults: Int = .max) {
    self.seed = seed
    self.seconds = seconds
    self.faults = faults
    self.maxFaults = maxFaults
  }
}

package struct APIOutcome: Sendable {
  package var history: APIHistory
  package var violations: [Violation]
}
