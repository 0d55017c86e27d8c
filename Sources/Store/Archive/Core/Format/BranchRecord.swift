/// Says that `earlier` had reached `revision` when `timeline` began, which orders the two without a clock. It is an
/// object of which only the name counts: `TIMELINE-EARLIER-REVISION.branch`.
struct BranchRecord: Equatable, Sendable {
  var timeline: Int64
  var earlier: Int64
  var revision: Int64

  var name: String { "\(timeline)-\(earlier)-\(revision).branch" }
}

extension BranchRecord {
  /// Returns nil for any other object.
  init?(name: String) {
    guard name.hasSuffix(".branch") else { return nil }
    let numbers = name.split { $0 == "-" || $0 == "." }.compactMap { Int64($0) }
    guard numbers.count == 3 else { return nil }
    self.init(timeline: numbers[0], earlier: numbers[1], revision: numbers[2])
    guard self.name == name else { return nil }
  }
}
