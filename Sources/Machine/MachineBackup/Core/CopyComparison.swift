internal import MasterProcess

/// Orders the surviving copies of the data by how much they keep, and says what each would lose.
///
/// Invariant: no date has a part in the order, because any clock may have been wrong.
package struct CopyComparison: Sendable {
  /// In the order in which they were found.
  package var copies: [StoreCopy]
  /// Sentences about copies that could not be compared, and so may have more than the best.
  package var doubts: [String] = []
  /// Sentences about copies that are of no use.
  package var defects: [String] = []

  package init(_ copies: [StoreCopy] = []) { self.copies = copies }

  /// The best comes first. Of equal ones a member's data does, which also has the latest users and leases.
  package var ranked: [StoreCopy] {
    func rank(_ copy: StoreCopy) -> (Int, Int64, Int) {
      (copy.isSuperseded ? 0 : 1, copy.revision, copy.master == nil ? 0 : 1)
    }
    return copies.sorted { rank($0) > rank($1) }
  }

  package var best: StoreCopy? { ranked.first }

  /// Whole sentences. A member's data that is the only copy needs none.
  package var summary: [String] {
    guard let best, copies.count > 1 || best.master == nil else { return doubts + defects }
    let clauses = ranked.map { "\($0.title), at revision \($0.revision), \(Self.loss(of: $0, beside: best))" }
    return ["Of the copies that this master knows, \(clauses.joined(separator: "; "))."] + doubts + defects
  }

  /// What going back to this revision gives up, in whole sentences.
  package func summary(goingBackTo revision: Int64) -> [String] {
    let later = ranked.filter { $0.revision > revision && !$0.isSuperseded }
    guard !later.isEmpty else { return doubts }
    let clauses = later.map { "\($0.title) has \($0.revision)" }
    return ["That state has revision \(revision), whereas \(clauses.joined(separator: ", and "))."] + doubts
  }

  private static func loss(of copy: StoreCopy, beside best: StoreCopy) -> String {
    guard !copy.isSuperseded else { return "is from before the last recovery or restore" }
    guard copy != best else { return "keeps the most" }
    return switch best.revision - copy.revision {
    case 0: "keeps as much"
    case 1: "would lose 1 write"
    case RevisionBump.gap...: "would lose a later recovery and all writes since"
    case let count: "would lose \(count) writes"
    }
  }
}
