internal import Glibc
package import KubeClient
internal import KubeObject
internal import KubeSchema
internal import PKI

/// Lets one of several processes do something: the one that holds a Lease.
///
/// What the leader does is cancelled `renewDeadline` after the lease was last renewed, at the latest; others
/// take it after `leaseDuration`. Between these two it must have ended.
package actor LeaderElection {
  /// Seconds; client-go's.
  package struct Timing: Sendable {
    package var leaseDuration = 15
    package var renewDeadline = 10
    package var retryPeriod = 2

    package init() {}
  }

  private nonisolated let client: KubeClient
  private let timing: Timing
  private var claim: LeaseClaim

  /// `identity` must be this process's alone.
  package init(
    _ client: KubeClient, namespace: String = "kube-system", name: String,
    identity: String = LeaderElection.makeIdentity(), timing: Timing = Timing()
  ) {
    var client = client
    // A server that doesn't answer must leave time for another one.
    client.timeout = .seconds(max(timing.renewDeadline / 2, 1))
    self.client = client
    self.timing = timing
    claim = LeaseClaim(
      namespace: namespace, name: name, identity: identity, duration: timing.leaseDuration, .now)
  }

  /// The host's name, and what no other process has.
  package static func makeIdentity() -> String {
    var name = [CChar](repeating: 0, count: 256)
    let hasName = gethostname(&name, name.count) == 0
    let host =
      hasName
      ? String(decoding: name.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
      : "unknown"
    return "\(host)_\(SecureRandom.uuid())"
  }

  /// Who led when the lease was last looked at; empty for nobody.
  package var leader: String { claim.holder }

  /// Runs `body` each time that this process leads; it is cancelled when it no longer does, and must end
  /// then. Returns when `body` ended by itself or the task was cancelled, and gives the lease back.
  package func run(_ body: @escaping @Sendable () async -> Void) async {
    while !Task.isCancelled {
      guard let renewed = await acquire() else { break }
      if await lead(since: renewed, body) { break }
      client.report("lost leader lease \(claim.name); another process may be the leader now")
    }
    // What gives back must not be cancelled, too.
    await Task { await self.release() }.value
  }

  /// When the request that got the lease was sent; nil when cancelled.
  private func acquire() async -> ContinuousClock.Instant? {
    while !Task.isCancelled {
      if let renewed = await attempt() { return renewed }
      try? await Task.sleep(for: pause)
    }
    return nil
  }

  private var pause: Duration { .seconds(timing.retryPeriod) * Double.random(in: 1...1.2) }

  /// true when `body` ended by itself, or all was cancelled.
  private func lead(
    since renewed: ContinuousClock.Instant, _ body: @escaping @Sendable () async -> Void
  ) async -> Bool {
    await withTaskGroup(of: Bool.self) { group in
      group.addTask {
        await body()
        return true
      }
      group.addTask {
        await self.keep(since: renewed)
        return Task.isCancelled
      }
      let isOver = await group.next() ?? true
      group.cancelAll()
      return isOver
    }
  }

  /// Returns when the lease is lost.
  private func keep(since renewed: ContinuousClock.Instant) async {
    var renewed = renewed
    while !Task.isCancelled {
      try? await Task.sleep(for: .seconds(timing.retryPeriod))
      guard let next = await renew(until: renewed + .seconds(timing.renewDeadline)) else { return }
      renewed = next
    }
  }

  private func renew(until deadline: ContinuousClock.Instant) async -> ContinuousClock.Instant? {
    await withTaskGroup(of: ContinuousClock.Instant?.self) { group in
      group.addTask {
        while !Task.isCancelled {
          if let renewed = await self.attempt() { return renewed }
          guard await self.claim.isMine else { return nil }
          try? await Task.sleep(for: .seconds(self.timing.retryPeriod))
        }
        return nil
      }
      group.addTask {
        try? await Task.sleep(until: deadline, clock: .continuous)
        return nil
      }
      let renewed = await group.next() ?? nil
      group.cancelAll()
      return renewed
    }
  }

  /// Takes the lease or renews it; nil when that can't be, for now. What counts is when the request was sent.
  private func attempt() async -> ContinuousClock.Instant? {
    // Who leads writes at once, and looks only when the lease turns out to be another than thought.
    if claim.isMine, let renewed = await write() { return renewed }
    do throws(APIStatus) {
      let lease = try await client.get(.leases, claim.name, in: claim.namespace)
      claim.saw(lease, .now)
    } catch {
      guard error.isNotFound else {
        if !error.isCancelled { client.report("failed to get leader lease \(claim.name): \(error.message)") }
        return nil
      }
      claim.saw(nil, .now)
    }
    return await write()
  }

  private func write() async -> ContinuousClock.Instant? {
    let sent = ContinuousClock.now
    guard let wanted = claim.claim(sent, .now()) else { return nil }
    do throws(APIStatus) {
      let written =
        wanted.resourceVersion.isEmpty
        ? try await client.create(.leases, wanted) : try await client.update(.leases, wanted)
      claim.saw(written, sent)
      return sent
    } catch {
      if !error.isCancelled, !error.isConflict, !error.isAlreadyExists {
        client.report("failed to update leader lease \(claim.name): \(error.message)")
      }
      return nil
    }
  }

  private func release() async {
    guard let released = claim.release(.now()) else { return }
    if let written = try? await client.update(.leases, released) { claim.saw(written, .now) }
  }
}
