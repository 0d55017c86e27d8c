internal import KubeObject

/// Finds the Services because of which nft refuses the table, by trials of ever smaller groups of them.
///
/// One culprit among n Services takes about 2 log n trials. The first and the last trial have no Service: if nft
/// refuses even that, it is broken, and nobody is blamed.
struct CulpritSearch: Sendable {
  /// After so many culprits in a namespace, its refused groups are not divided further. That bounds the trials
  /// that one tenant can cause.
  static let maxCulpritsPerNamespace = 8

  struct Culprit: Equatable, Sendable {
    var service: ObjectKey
    var reason: String
  }

  /// A stack of the groups to try. Each is sorted, so a namespace's Services are next to each other.
  private var groups: [ArraySlice<ObjectKey>]
  private var counts: [String: Int] = [:]
  private(set) var culprits: [Culprit] = []

  /// `services` are those of the refused table.
  init(among services: [ObjectKey]) {
    groups = [[]] + Self.halves(of: services.sorted()[...]) + [[]]
  }

  /// The Services of the next trial, or nil if the search is over.
  var next: ArraySlice<ObjectKey>? { groups.last }

  /// Takes the outcome of the trial of `next`. `refusal` is nil if nft has accepted it.
  mutating func record(refusal: String?) {
    guard let group = groups.popLast(), let refusal else { return }
    guard let first = group.first, let last = group.last else {
      (groups, culprits) = ([], [])
      return
    }
    let hasUsedItsShare =
      first.namespace == last.namespace && counts[first.namespace, default: 0] >= Self.maxCulpritsPerNamespace
    guard group.count == 1 || hasUsedItsShare else {
      groups += Self.halves(of: group)
      return
    }
    counts[first.namespace, default: 0] += group.count
    let reason = group.count == 1 ? refusal : "it is one of many in its namespace that nft refuses together"
    culprits += group.map { Culprit(service: $0, reason: reason) }
  }

  private static func halves(of group: ArraySlice<ObjectKey>) -> [ArraySlice<ObjectKey>] {
    let middle = group.startIndex + group.count / 2
    return [group[middle...], group[..<middle]].filter { !$0.isEmpty }
  }
}
