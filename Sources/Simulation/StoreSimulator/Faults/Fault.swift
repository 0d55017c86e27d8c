/// What can go wrong in a simulated world. A seed draws which of these it has.
package enum Fault: String, CaseIterable, Sendable {
  case kill, powerCut = "power-cut", powerCutAll = "power-cut-all", pause
  case partition, oneWay = "one-way", isolateLeader = "isolate-leader", partial, flapping, reset
  case slowPath = "slow-path", lossyNetwork = "lossy-network", narrowNetwork = "narrow-network"
  case diskStall = "disk-stall", syncFailure = "sync-failure", diskFull = "disk-full", bitRot = "bit-rot"
  case misdirectedWrite = "misdirected-write", loseData = "lose-data"
  case clockJump = "clock-jump", clockDrift = "clock-drift", mixedConfiguration = "mixed-configuration"
  case transfer
  case ambush
  /// A kind of work, or one direction of a member's links, waits for a `FaultMoment`.
  case hold
  /// Several faults strike one member in a row.
  case chain
  /// Some kinds of work take up to seconds on some members: see `Pace`.
  case slowWork = "slow-work"
  // An administrator's work, which a client must notice as little as a fault.
  case membership, authentication, upgrade, downgrade, alarms, defragmentation
  /// Clients compete for a lock.
  case locks
  // A `Disaster` ends the run.
  case forcedCluster = "forced-cluster", restore, rolledBackDisk = "rolled-back-disk"
  /// A second cluster runs under one kind of `Slowness`.
  case slowness
  /// A member gets SIGTERM: see `Termination`.
  case terminate
  /// Members often wait for the disk in a page fault, so they prefetch what a read needs.
  case coldCache = "cold-cache"
  /// Followers apply late, unless a client waits: see `Platform.applyDelay`.
  case delayedApply = "delayed-apply"
  /// Many watches share one stream with small limits: see `CrowdedStream`.
  case crowdedStream = "crowded-stream"
  /// A member is started on data that it must not use: see `BadDirectory`.
  case badDirectory = "bad-directory"

  static let administrative: [Fault] = [
    .membership, .authentication, .upgrade, .downgrade, .alarms, .defragmentation,
  ]
  static let disasters: [Fault] = [.forcedCluster, .restore, .rolledBackDisk]
  /// These are drawn with chances of their own, and the nemesis does not inject them.
  static let separate =
    administrative + disasters + [
      .locks, .slowness, .coldCache, .delayedApply, .crowdedStream, .badDirectory,
    ]

  /// After these, what a disk holds is not what was written there.
  static let corrupting: Set<Fault> = [.bitRot, .misdirectedWrite, .rolledBackDisk]
}
