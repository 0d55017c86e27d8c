/// What `tern bench --sweep --output json` writes. Fields are only ever added.
package struct SweepReport: Codable, Sendable {
  struct Step: Codable, Sendable {
    /// Empty unless two clusters are compared. Then it is `tern`, `etcd`, `?` for a store that does not tell, or
    /// `peer` for the second of two that are the same.
    var cluster: String
    var result: BenchReport
  }

  var schema = 1
  var steps: [Step] = []

  package var hasEmptyStep: Bool { steps.contains { $0.result.operations == 0 } }
}
