/// What the search for a pod's devices has found on each node so far.
///
/// Each node has a budget of its own, so that a costly one hides no other. All nodes together could then keep other pods
/// waiting for minutes. So a long search pauses, and a later attempt goes on with the nodes that are left.
struct DeviceSearch: Sendable {
  enum Finding: Sendable {
    case fits(score: Int)
    case rejected(Rejection)
  }

  /// Those of earlier attempts may be out of date.
  private var findings: [Finding?] = []
  /// `SchedulingQueue.deviceChanges` when the search began.
  let changesAtStart: Int

  init(changesAtStart: Int = 0) { self.changesAtStart = changesAtStart }

  subscript(slot: NodeSlot) -> Finding? {
    get { slot < findings.count ? findings[slot] : nil }
    set {
      while findings.count <= slot { findings.append(nil) }
      findings[slot] = newValue
    }
  }
}
