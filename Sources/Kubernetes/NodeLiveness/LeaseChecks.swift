internal import ControllerRuntime
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Reads the Leases of the nodes that are labeled as silent, and keeps the `LeaseEvidence` on each.
///
/// A watch could be stale, but two reads with the same renewal time prove that there was no renewal between them. For
/// example, a node is labeled `avoided` at 0.4 s, and its Lease is read. Its kubelet, if it lives, sees the label and
/// renews. At 2 s the neighbors report `lost`, and the second read decides. From then on the Lease is read every second.
///
/// Invariant: a silence counts only from the response to one read to the sending of another.
struct LeaseChecks: Sendable {
  private struct Check {
    var label: NodeSilence
    var evidence = LeaseEvidence.unknown
    /// The last renewal time that was read, and when its first read returned.
    var seen: (renewTime: Timestamp?, at: Duration)?
    var startedAt: Duration
    var dueAt: Duration
    var isLostByPings = false

    var needsRead: Bool { seen == nil || isLostByPings }
  }

  /// A read may wait for the silent machine, so it is repeated without a response.
  private static let retryInterval = Duration.milliseconds(250)
  private static let maxInFlight = 64

  private var checks: [String: Check] = [:]
  private var inFlight: [RequestID: (node: String, sentAt: Duration)] = [:]
  /// The IDs are negative, because those of `NodePatches` are positive.
  private var lastID = 0

  var deadline: Duration? {
    inFlight.count < Self.maxInFlight ? checks.values.filter(\.needsRead).map(\.dueAt).min() : nil
  }

  func evidence(on node: String) -> LeaseEvidence { checks[node]?.evidence ?? .unknown }

  /// Takes the verdicts of the pings alone, and returns the reads that are due.
  mutating func update(pings: [String: NodeSilence], in neighborhood: Neighborhood, at uptime: Duration)
    -> [ComponentOutput]
  {
    let before = exchange(&checks, with: [:])
    var outputs: [ComponentOutput] = []
    for name in pings.keys.sorted() {
      guard let label = neighborhood.nodes[name]?.silence else { continue }
      var check = before[name] ?? Check(label: label, startedAt: uptime, dueAt: uptime)
      if check.label != label {
        // Whoever changed the label may know more, so only later reads can overrule it.
        check = Check(
          label: label, evidence: label == .lost ? .unknown : .renewed, startedAt: uptime, dueAt: uptime)
      }
      check.isLostByPings = pings[name] == .lost
      if check.needsRead, check.dueAt <= uptime, inFlight.count < Self.maxInFlight {
        check.dueAt = uptime + Self.retryInterval
        lastID -= 1
        inFlight[RequestID(lastID)] = (name, uptime)
        // The controller manager's role allows it to list Leases, but not to get one.
        let options = ListOptions(fieldSelector: "metadata.name=\(name)")
        outputs.append(.send(RequestID(lastID), .list(Lease.resource, namespace: "kube-node-lease", options)))
      }
      checks[name] = check
    }
    return outputs
  }

  /// Returns false if the request was not one of these reads.
  mutating func receive(_ response: APIResponse, to id: RequestID, at uptime: Duration) -> Bool {
    guard let (name, sentAt) = inFlight.removeValue(forKey: id) else { return false }
    // A read that overlaps the one that is known may show an older state.
    guard case .success(let list) = response, var check = checks[name],
      sentAt >= check.seen?.at ?? check.startedAt
    else { return true }
    let renewTime = list.array(at: "items").first.flatMap { Lease($0).spec.renewTime }
    if let seen = check.seen, seen.renewTime == renewTime {
      assert(seen.at <= sentAt && sentAt <= uptime, "a silence must lie between two reads")
      let needed =
        check.evidence == .renewed ? LivenessTimes.leaseSilenceAfterRenewal : LivenessTimes.leaseSilence
      if sentAt - seen.at >= needed { check.evidence = .silent }
    } else {
      if check.seen != nil { check.evidence = .renewed }
      check.seen = (renewTime, uptime)
    }
    check.dueAt = uptime + LivenessTimes.leaseSilence
    checks[name] = check
    return true
  }
}
