internal import ControllerRuntime
internal import KubeHelpers
internal import KubeTypes

/// One pass over a DaemonSet. It first gives each node the right number of pods. A rolling update takes a
/// step only in a pass in which they all have it.
struct DaemonPass {
  private let set: DaemonSet
  private let layout: DaemonLayout
  private let isRolling: Bool
  private let maxSurge: Int
  private let maxUnavailable: Int

  private(set) var nodesToFill: [String] = []
  private(set) var podsToDelete: [Pod] = []
  private(set) var events: [RecordedEvent] = []
  /// The time until the first back-off ends.
  private(set) var wait: Duration?

  init(_ set: DaemonSet, layout: DaemonLayout) {
    self.set = set
    self.layout = layout
    isRolling = set.spec.updateStrategy.type != "OnDelete"
    let limits = isRolling ? set.spec.updateStrategy.rollingUpdate : nil
    maxSurge = limits?.maxSurge?.scaled(to: max(1, layout.desiredCount), roundingUp: true) ?? 0
    maxUnavailable = max(1, limits?.maxUnavailable?.scaled(to: layout.desiredCount, roundingUp: true) ?? 0)
  }

  mutating func run(backoff: inout FailureBackoff, uptime: Duration) {
    for slot in layout.slots {
      switch slot.fit {
      case .run? where slot.pods.isEmpty:
        nodesToFill.append(slot.node)
      case .run?, .keep?:
        removeFinishedPods(of: slot, backoff: &backoff, uptime: uptime)
        removeExtraPods(of: slot)
      case .remove?:
        podsToDelete += slot.pods.filter { !$0.isDeleting }
      case nil:
        // The pod garbage collector sees only those that are bound to the missing node.
        podsToDelete += slot.pods.filter { !$0.isDeleting && $0.spec.nodeName.isEmpty }
      }
    }
    guard isRolling, nodesToFill.isEmpty, podsToDelete.isEmpty else { return }
    if maxSurge > 0 { surge() } else { replaceInPlace() }
  }

  // MARK: One pod for each node

  private mutating func removeFinishedPods(
    of slot: DaemonLayout.Slot, backoff: inout FailureBackoff, uptime: Duration
  ) {
    for pod in slot.pods where pod.isTerminal {
      if let delay = backoff.wait(on: slot.node, at: uptime) {
        wait = min(wait ?? delay, delay)
        continue
      }
      let place = "daemon pod \(pod.namespace)/\(pod.name) on node \(slot.node)"
      if pod.status.phase == .succeeded {
        let message = "Found succeeded \(place), will try to delete it"
        events.append(RecordedEvent(set, .normal, reason: "SucceededDaemonPod", message: message))
      } else {
        let message = "Found failed \(place), will try to kill it"
        events.append(RecordedEvent(set, .warning, reason: "FailedDaemonPod", message: message))
      }
      podsToDelete.append(pod)
    }
  }

  /// Keeps the first pod. With a surge it keeps the first old and the first new one, while the old one is of
  /// use.
  private mutating func removeExtraPods(of slot: DaemonLayout.Slot) {
    let active = slot.pods.filter(\.isActive)
    guard maxSurge > 0 else { return podsToDelete += active.dropFirst() }
    // A failed pod in back-off holds its place. Replacing it at once would pile up failed pods.
    if active.isEmpty, slot.fit == .run, slot.pods.allSatisfy(\.isDeleting) { nodesToFill.append(slot.node) }
    guard active.count > 1 else { return }
    let (new, old) = (active.filter(layout.isCurrent), active.filter { !layout.isCurrent($0) })
    podsToDelete += new.dropFirst()
    podsToDelete += old.dropFirst()
    if let new = new.first, let old = old.first, !old.isReady || layout.availability.holds(for: new) {
      podsToDelete.append(old)
    }
  }

  // MARK: Rolling update

  /// Deletes old pods while at most `maxUnavailable` nodes lack an available one. An unavailable old pod
  /// always goes.
  private mutating func replaceInPlace() {
    var unavailable = 0
    var candidates: [Pod] = []
    for slot in layout.slots where slot.fit == .run || !slot.pods.isEmpty {
      let pods = slot.pods.filter { !$0.isDeleting }
      guard pods.count == 1 else {
        unavailable += 1
        continue
      }
      let (isOld, isAvailable) = (!layout.isCurrent(pods[0]), layout.availability.holds(for: pods[0]))
      if !isAvailable { unavailable += 1 }
      if isOld, isAvailable { candidates.append(pods[0]) } else if isOld { podsToDelete.append(pods[0]) }
    }
    podsToDelete += candidates.prefix(max(0, maxUnavailable - unavailable))
  }

  /// Starts new pods beside old ones, on at most `maxSurge` nodes at a time. A node whose old pod is
  /// unavailable gets a new one at once (KEP-1591). `removeExtraPods` deletes the old pods.
  private mutating func surge() {
    var (surging, available) = (0, 0)
    var candidates: [String] = []
    // Available old pods on nodes that will get no new one.
    var leftovers: [Pod] = []
    for slot in layout.slots {
      let pods = slot.pods.filter { !$0.isDeleting }
      guard let pod = pods.first(where: { !layout.isCurrent($0) }) ?? pods.first else { continue }
      let isAvailable = layout.availability.holds(for: pod)
      if isAvailable { available += 1 }
      if pods.count > 1 {
        surging += 1
      } else if layout.isCurrent(pod) {
        continue
      } else if slot.fit == .run {
        if isAvailable { candidates.append(slot.node) } else { nodesToFill.append(slot.node) }
      } else {
        if isAvailable { leftovers.append(pod) } else { podsToDelete.append(pod) }
      }
    }
    nodesToFill += candidates.prefix(max(0, maxSurge - surging))
    podsToDelete += leftovers.prefix(max(0, available - layout.desiredCount))
  }
}
