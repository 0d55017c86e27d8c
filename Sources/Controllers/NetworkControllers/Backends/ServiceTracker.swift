internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Maps changes of pods to the Services that they affect. For a large Service it also remembers what has changed
/// since the last reconciliation, so that the next one need not read all its pods.
///
/// Invariant: a Service is in `changes` only if it was reconciled, is itself unchanged since, and the entry names
/// everything else that has changed since. Removing an entry is always safe.
struct ServiceTracker: Sendable {
  struct Changes: Sendable {
    var pods: Set<String> = []
    var slices: Set<String> = []
    /// Whether a pod that received traffic must no longer do so.
    var isUrgent = false
    /// The uptime until which changes that are not urgent are collected.
    var batchEnd = Duration.zero

    /// Returns how long the reconciliation should wait for more changes, if at all.
    func delay(at uptime: Duration) -> Duration? { isUrgent || uptime >= batchEnd ? nil : batchEnd - uptime }
  }

  /// Up to this many pods, reading all of them costs about as much as writing one EndpointSlice.
  static let smallService = 100
  /// Where a write costs time in proportion to the number of pods, so does the pause before the next one. That
  /// keeps the total linear: 0.2 s for 1,000 pods.
  private static let pausePerPod = Duration.microseconds(200)

  private var selectors = SelectorTrie()
  private var changes: [ObjectKey: Changes] = [:]
  /// The earliest change that is not published yet, from which kube-proxy computes its programming latency.
  private var triggers: [ObjectKey: (time: Timestamp, isCreation: Bool)] = [:]

  mutating func serviceChanged(from old: Service?, to new: Service?) -> [ObjectKey] {
    guard let key = (new ?? old)?.key else { return [] }
    if let old { selectors.remove(old) }
    if let new { selectors.insert(new) }
    changes[key] = nil
    if old?.uid != new?.uid { triggers[key] = new?.metadata.creationTimestamp.map { ($0, true) } }
    return [key]
  }

  mutating func podChanged(from old: Pod?, to new: Pod?) -> [ObjectKey] {
    guard !selectors.isEmpty, let name = (new ?? old)?.name else { return [] }
    let (was, now) = (old.flatMap(PodFacts.init), new.flatMap(PodFacts.init))
    let hasSameLabels = old?.labels == new?.labels
    if was == now, now == nil || hasSameLabels { return [] }
    let before = old.map(selectors.services(selecting:)) ?? []
    let after = hasSameLabels ? before : new.map(selectors.services(selecting:)) ?? []
    let kept = Set(before).intersection(after)
    let affected = was == now ? Set(before).symmetricDifference(after) : Set(before).union(after)
    let transition = new?.status.condition(PodConditionType.ready)?.lastTransitionTime
    for key in affected {
      changes[key]?.pods.insert(name)
      if was?.isReady == true { changes[key]?.isUrgent = true }
      if let transition, after.contains(key), was?.isReady != now?.isReady || !kept.contains(key) {
        trigger(key, at: transition)
      }
    }
    return affected.sorted()
  }

  /// Records that something else than the pod itself has changed its endpoints.
  mutating func touch(_ pod: Pod) -> [ObjectKey] {
    let services = selectors.services(selecting: pod)
    for key in services { changes[key]?.pods.insert(pod.name) }
    return services
  }

  /// Records that a slice has changed, and which pods it has gained or lost.
  mutating func touch(slice name: String, of service: ObjectKey, pods: @autoclosure () -> Set<String>) {
    guard changes[service] != nil else { return }
    changes[service]?.slices.insert(name)
    changes[service]?.pods.formUnion(pods())
  }

  /// Returns what has changed, or nil if the whole Service must be read.
  func changes(of service: ObjectKey) -> Changes? { changes[service] }

  /// Returns the value of the trigger time annotation for the next write, and forgets it.
  mutating func takeTriggerTime(of service: ObjectKey) -> String? {
    triggers.removeValue(forKey: service)?.time.text
  }

  /// Starts to record changes. They are batched for a time that grows with the number of pods given.
  mutating func track(_ service: ObjectKey, batchingFor pods: Int = 0, at uptime: Duration = .zero) {
    changes[service] = Changes(batchEnd: uptime + Self.pausePerPod * pods)
  }

  /// Makes the next reconciliation read the whole Service.
  mutating func forget(_ service: ObjectKey) { changes[service] = nil }

  private mutating func trigger(_ service: ObjectKey, at time: Timestamp) {
    if let known = triggers[service], known.isCreation || known.time <= time { return }
    triggers[service] = (time, false)
  }
}

/// Everything in a pod that can change its endpoints, other than its labels.
private struct PodFacts: Equatable {
  let uid: String
  let addresses: [IPAddress]
  let isReady: Bool
  let isDeleting: Bool
  let nodeName: String

  /// Fails for a pod that is no endpoint.
  init?(_ pod: Pod) {
    addresses = pod.endpointAddresses
    guard !addresses.isEmpty else { return nil }
    uid = pod.uid
    isReady = pod.isReady
    isDeleting = pod.isDeleting
    nodeName = pod.spec.nodeName
  }
}
