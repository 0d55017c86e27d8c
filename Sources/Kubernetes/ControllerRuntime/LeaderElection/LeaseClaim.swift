package import KubeObject

/// Decides whether a lease may be taken, by client-go's rules: clocks of different machines are never
/// compared. A lease counts as held as long as it goes on changing; the time in which it didn't is measured
/// by one's own clock.
package struct LeaseClaim: Sendable {
  package let namespace: String
  package let name: String
  package let identity: String
  private let duration: Int
  /// As it was seen last, and since when it has been so.
  private var lease: JSONValue?
  private var unchangedSince: ContinuousClock.Instant

  /// `duration` in seconds.
  package init(
    namespace: String, name: String, identity: String, duration: Int, _ now: ContinuousClock.Instant
  ) {
    self.namespace = namespace
    self.name = name
    self.identity = identity
    self.duration = duration
    unchangedSince = now
  }

  package var holder: String { lease?.at("spec", "holderIdentity")?.string ?? "" }
  package var isMine: Bool { !holder.isEmpty && exactly(holder, identity) }

  /// The lease as a server gave it, nil for none. Of one's own write, `time` is that before it was sent.
  package mutating func saw(_ lease: JSONValue?, _ time: ContinuousClock.Instant) {
    if lease?["spec"] != self.lease?["spec"] { unchangedSince = time }
    self.lease = lease
  }

  /// The lease to write in order to get it or keep it: to be created where it has no resource version. nil
  /// while another holds it.
  package func claim(_ now: ContinuousClock.Instant, _ clock: Timestamp) -> JSONValue? {
    let time = JSONValue.string(clock.microText)
    var claimed =
      lease ?? [
        "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
        "metadata": ["name": .string(name), "namespace": .string(namespace)],
      ]
    if !isMine {
      guard holder.isEmpty || !isValid(now) else { return nil }
      if lease != nil {
        let transitions = lease?.at("spec", "leaseTransitions")?.int ?? 0
        claimed.set("spec", "leaseTransitions", to: .number(JSONNumber(transitions &+ 1)))
      } else {
        claimed.set("spec", "leaseTransitions", to: 0)
      }
      claimed.set("spec", "acquireTime", to: time)
    }
    claimed.set("spec", "holderIdentity", to: .string(identity))
    claimed.set("spec", "leaseDurationSeconds", to: .number(JSONNumber(duration)))
    claimed.set("spec", "renewTime", to: time)
    return claimed
  }

  /// The lease to write so that another can take it at once; nil where it isn't ours.
  package func release(_ clock: Timestamp) -> JSONValue? {
    guard isMine, var released = lease else { return nil }
    let time = JSONValue.string(clock.microText)
    released.set("spec", "holderIdentity", to: "")
    released.set("spec", "leaseDurationSeconds", to: 1)
    released.set("spec", "renewTime", to: time)
    released.set("spec", "acquireTime", to: time)
    return released
  }

  private func isValid(_ now: ContinuousClock.Instant) -> Bool {
    let seconds = lease?.at("spec", "leaseDurationSeconds")?.int ?? 0
    return now - unchangedSince < .seconds(min(max(seconds, 0), 1 << 31))
  }
}
