/// A watch delivers exactly the changes after its resourceVersion, up to its last event or bookmark.
///
/// - API.WatchGap: none is left out.
/// - API.WatchRepeat: none comes twice, or from before the watch's resourceVersion.
/// - API.WatchOrder: they come in the order of their revisions, and no bookmark goes back behind one.
/// - API.WatchType: an event is ADDED exactly if the object did not exist.
enum APIWatchCheck {
  static func check(_ history: APIHistory, _ log: ChangeLog) -> [Violation] {
    var violations = Violations()
    for watch in history.watches { check(watch, log, &violations) }
    return violations.found
  }

  private static func check(_ watch: APIHistory.Watch, _ log: ChangeLog, _ violations: inout Violations) {
    func report(_ checker: String, _ revision: Int64, _ message: String) {
      violations.add(checker, operations: log.witnesses(of: revision), watch: watch.id, message)
    }
    var delivered: Set<Int64> = []
    var (reached, lastChange) = (watch.after, Int64.min)
    for event in watch.events {
      let revision = event.object.revision
      defer { reached = max(reached, revision) }
      if event.kind == .bookmark {
        if revision < lastChange {
          report("API.WatchOrder", revision, "a bookmark of revision \(revision) came after \(lastChange)")
        }
        continue
      }
      let text = "\(event.kind.rawValue) \(event.object)"
      lastChange = max(lastChange, revision)
      if revision <= watch.after {
        report("API.WatchRepeat", revision, "\(text) came to a watch after revision \(watch.after)")
      } else if !delivered.insert(revision).inserted {
        report("API.WatchRepeat", revision, "\(text) came twice")
      } else if revision <= reached {
        report("API.WatchOrder", revision, "\(text) came after revision \(reached)")
      }
      let before = log.object(event.object.name, at: revision - 1)
      if (event.kind == .added) != (before == nil) {
        report("API.WatchType", revision, "\(text) follows \(before?.description ?? "no object")")
      }
    }
    let due = log.changes(after: watch.after).prefix { $0.revision <= reached }
    if let missed = due.first(where: { !delivered.contains($0.revision) }) {
      report(
        "API.WatchGap", missed.revision,
        "a watch from revision \(watch.after) to \(reached) missed \(missed)")
    }
  }
}
