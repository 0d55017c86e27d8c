import MemberHealth

/// The elections that members have reported. It keeps them when those members restart and forget.
struct ElectionLog: Sendable {
  static let capacity = 16

  /// By the new term, and then by the member that reported it.
  private var reports: [UInt64: [UInt64: LeaderChange]] = [:]

  mutating func record(_ changes: [LeaderChange], from member: UInt64) {
    for change in changes.suffix(Self.capacity + 1) {
      guard let new = change.new, change.elected != nil,
        reports[new.term, default: [:]].count < StoreModel.maxMembers
      else { continue }
      reports[new.term, default: [:]][member] = change
    }
    for change in elections.dropLast(Self.capacity) {
      if let term = change.new?.term { reports[term] = nil }
    }
  }

  /// One for each term, oldest first.
  var elections: [LeaderChange] {
    reports.values.compactMap(Self.merged).sorted {
      ($0.elected ?? 0, $0.new?.term ?? 0) < ($1.elected ?? 0, $1.new?.term ?? 0)
    }
  }

  /// Prefers the winner's report: it has seen every step, on one clock. Others may have been paused or cut off.
  private static func merged(_ reports: [UInt64: LeaderChange]) -> LeaderChange? {
    let witnesses = reports.values.sorted { $0.elected ?? 0 < $1.elected ?? 0 }
    guard var change = reports.first(where: { $0.key == $0.value.new?.id })?.value ?? witnesses.first else {
      return nil
    }
    // A winner that has just started does not know whom it replaces.
    if change.old == nil, let witness = witnesses.first(where: { $0.old != nil }) {
      (change.old, change.lost, change.suspected) = (witness.old, witness.lost, witness.suspected)
    }
    change.firstWrite = change.firstWrite ?? witnesses.compactMap(\.firstWrite).min()
    return change
  }
}
