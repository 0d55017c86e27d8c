internal import InMemoryCluster

/// Decides which replica of a component leads, with the timing of a Lease but without its requests. The API
/// server sees each takeover in a Lease, and fences the replicas' writes by it.
///
/// Invariant: at most one replica holds the Lease. Another one may still believe that it does.
final class Election {
  static let leaseDuration = Duration.seconds(2)

  let replicas: [HostedProcess]
  private(set) var holder: HostedProcess
  /// The uptime until which a disruption is under way. They do not overlap.
  private(set) var busyUntil = Duration.zero
  private var holderTerm: Int
  private let lease: String
  private unowned let cluster: InMemoryCluster
  private let story: Story

  init(_ lease: String, _ replicas: [HostedProcess], _ cluster: InMemoryCluster, _ story: Story) {
    self.lease = lease
    self.replicas = replicas
    self.cluster = cluster
    self.story = story
    holder = replicas[0]
    holder.win(election: lease)
    holderTerm = holder.term
  }

  var isBusy: Bool { cluster.uptime <= busyUntil }

  var standby: HostedProcess { replicas[replicas[0] === holder ? 1 : 0] }

  /// Whether a request was sent in a term that is over, perhaps by the replica that leads again.
  func isDeposed(_ sender: RequestRecord.Sender) -> Bool {
    replicas.contains { $0.name == sender.process }
      && (sender.process != holder.name || sender.term != holderTerm)
  }

  /// Kills the leader. With `releasesLease`, as at SIGTERM, the standby need not wait for the Lease to expire.
  func killLeader(for downtime: Duration, releasesLease: Bool) {
    let (old, new) = (holder, standby)
    let takeover = releasesLease ? .milliseconds(50) : Self.leaseDuration
    old.kill()
    after(takeover) { $0.elect(new) }
    after(downtime) { _ in old.restart(leads: false) }
  }

  func killStandby(for downtime: Duration) {
    let standby = standby
    standby.kill()
    after(downtime) { _ in standby.restart(leads: false) }
  }

  /// Pauses the leader. If its Lease expires meanwhile, it goes on as a second leader for `overlap` when it resumes.
  func pauseLeader(for period: Duration, overlap: Duration) {
    let (old, new) = (holder, standby)
    old.pause()
    after(period) { _ in old.resume() }
    guard period > Self.leaseDuration else { return }
    after(Self.leaseDuration) { $0.elect(new) }
    after(period + overlap) { _ in old.loseLeadership() }
  }

  /// Lets the leader fail to renew its Lease in an outage, after which either replica wins.
  func interrupt(for period: Duration, changesLeader: Bool) {
    guard period > Self.leaseDuration else { return }
    let (old, new) = (holder, changesLeader ? standby : holder)
    after(Self.leaseDuration) { _ in old.loseLeadership() }
    after(period + .milliseconds(100)) { $0.elect(new) }
  }

  private func elect(_ replica: HostedProcess) {
    story.note("\(replica.name) becomes the leader")
    replica.win(election: lease)
    (holder, holderTerm) = (replica, replica.term)
  }

  private func after(_ delay: Duration, _ action: @escaping (Election) -> Void) {
    busyUntil = max(busyUntil, cluster.uptime + delay)
    cluster.schedule(after: delay) { [unowned self] in action(self) }
  }
}
