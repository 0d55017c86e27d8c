/// Fetches the summaries of nodes when they are asked for, and keeps them for a short time.
///
/// Invariants: a node has at most one fetch under way, and at most `Limits.concurrency` run in all. A failure is
/// kept like a summary, so a dead node delays few requests. Nothing happens while nobody asks.
package actor SummaryCache {
  /// Returns nil if the node has no summary to give. It must limit its own time.
  package typealias Fetch = @Sendable (_ node: String) async -> NodeSummary?

  package struct Limits: Sendable {
    package var lifetime = Duration.seconds(5)
    package var concurrency = 32
    /// A fetch that has not begun after this long is given up.
    package var queueTime = Duration.seconds(5)

    package init() {}
  }

  private struct Entry {
    let task: Task<NodeSummary?, Never>
    /// Nil while the fetch is under way.
    var expiry: ContinuousClock.Instant?
  }

  private let limits: Limits
  private let fetch: Fetch
  private var entries: [String: Entry] = [:]
  private var running = 0
  private var waiting: ArraySlice<CheckedContinuation<Void, Never>> = []

  package init(limits: Limits = Limits(), fetch: @escaping Fetch) {
    self.limits = limits
    self.fetch = fetch
  }

  /// Returns the summaries of those of the nodes that have one.
  package func summaries(of nodes: Set<String>) async -> [String: NodeSummary] {
    let now = ContinuousClock.now
    entries = entries.filter { $0.value.expiry.map { now < $0 } ?? true }
    let tasks = nodes.map { node in
      let entry = entries[node] ?? Entry(task: Task { await load(node, queuedAt: now) })
      entries[node] = entry
      return (node, entry.task)
    }
    var summaries: [String: NodeSummary] = [:]
    for (node, task) in tasks { summaries[node] = await task.value }
    return summaries
  }

  private func load(_ node: String, queuedAt: ContinuousClock.Instant) async -> NodeSummary? {
    if running < limits.concurrency {
      running += 1
    } else {
      await withCheckedContinuation { waiting.append($0) }
    }
    defer { if let next = waiting.popFirst() { next.resume() } else { running -= 1 } }
    guard ContinuousClock.now - queuedAt < limits.queueTime else {
      entries[node] = nil
      return nil
    }
    let summary = await fetch(node)
    entries[node]?.expiry = .now + limits.lifetime
    return summary
  }
}
