/// The runtime cost that a group of evaluations may have. The defaults are Kubernetes' limits.
package struct CostBudget: Sendable {
  /// An evaluation that costs more than this is aborted with `costLimit`.
  package var perCall: UInt64
  /// The limit of all evaluations together. It aborts none: the caller tests `isExceeded` after each, as upstream does.
  package var total: UInt64
  package private(set) var spent: UInt64 = 0
  /// The steps of `Work`. Without their sum, a rule on the items of a list could do the most work for each item.
  var work = 0

  package init(perCall: UInt64 = 1_000_000, total: UInt64 = 10_000_000) {
    self.perCall = perCall
    self.total = total
  }

  package var isExceeded: Bool { spent > total || work / Work.perCost > total }

  package mutating func charge(_ cost: UInt64) {
    let (sum, overflows) = spent.addingReportingOverflow(cost)
    spent = overflows ? .max : sum
  }
}
