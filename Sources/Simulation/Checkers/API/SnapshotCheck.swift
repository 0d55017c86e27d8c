/// API.Snapshot: all pages of a list have one revision, and together they are the collection at that revision.
enum SnapshotCheck {
  static func check(_ history: APIHistory, _ log: ChangeLog) -> [Violation] {
    var violations = Violations()
    for operation in history.operations {
      guard case .pages(let pages, let isComplete) = operation.outcome, let revision = pages.first?.revision
      else { continue }
      if let other = pages.first(where: { $0.revision != revision }) {
        violations.add(
          "API.Snapshot", operations: [operation.id],
          "a list of revision \(revision) has a page of revision \(other.revision)")
        continue
      }
      let listed = pages.flatMap(\.objects)
      let actual = log.names.compactMap { log.object($0, at: revision) }
      let same = zip(listed, actual).prefix { $0 == $1 }.count
      guard same < listed.count || (isComplete && same < actual.count) else { continue }
      func text(_ objects: [APIHistory.Object]) -> String {
        same < objects.count ? objects[same].description : "nothing"
      }
      violations.add(
        "API.Snapshot", operations: [operation.id],
        "item \(same + 1) of a list of revision \(revision) is \(text(listed)) instead of \(text(actual))")
    }
    return violations.found
  }
}
