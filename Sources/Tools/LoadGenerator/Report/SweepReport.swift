/// What `tern bench --sweep --output json` writes. Fields are only ever added.
package struct SweepReport: Codable, Sendable {
  struct Step: Codable, Sendable {
    /// `tern` or `etcd` in a comparison, and empty otherwise.
    var cluster: String
    var result: BenchReport
  }

  var schema = 1
  var steps: [Step] = []

  package var hasEmptyStep: Bool { steps.contains { $0.result.operations == 0 } }
}
