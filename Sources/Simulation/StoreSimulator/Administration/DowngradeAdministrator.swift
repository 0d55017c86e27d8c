internal import Bytes
internal import EtcdAPI
internal import HTTP2
internal import Keyspace
internal import Member
internal import SwiftProtobuf

/// Downgrades the cluster once, as the manual says. It then cancels that, or runs the previous release on one member for a
/// while and upgrades it again. `Liveness` demands the newest level in the end.
final class DowngradeAdministrator {
  private unowned let world: World
  private let console: Console
  private var random: SplitMix64
  private var wantsPreviousRelease: Bool

  init(_ world: World, random: SplitMix64) {
    self.world = world
    self.random = random
    console = Console(world, random: self.random.split())
    wantsPreviousRelease = self.random.chance(0.7)
  }

  func start() {
    pause { [self] in
      guard !world.nemesis.isStopped else { return }
      if world.truth.system.level == .latest { call(.enable) } else { start() }
    }
  }

  private func proceed() {
    guard world.truth.system.isDowngrading else { return pause(then: proceed) }
    world.coverage.reach(.downgraded)
    guard wantsPreviousRelease, !world.nemesis.isStopped else { return call(.cancel) }
    let isReady = world.members.allSatisfy {
      $0.member?.keyspace.system.isDowngrading == true && $0.member?.keyspace.store.storageLevel == .v1
    }
    guard isReady else { return pause(then: proceed) }
    wantsPreviousRelease = false
    let host = random.pick(world.members)
    world.invariants.mayEndDowngrade = true
    host.changeRelease(toOld: true)
    world.coverage.reach(.previousReleaseRan)
    pause { [self] in
      host.changeRelease(toOld: false)
      pause(then: proceed)
    }
  }

  private func call(_ action: Etcdserverpb_DowngradeRequest.DowngradeAction) {
    if action == .cancel { world.invariants.mayEndDowngrade = true }
    let request = Etcdserverpb_DowngradeRequest.with { ($0.action, $0.version) = (action, "3.6") }
    console.call(RPC.Maintenance.downgrade, request) { [self] _, _ in pause(then: proceed) }
  }

  private func pause(then action: @escaping () -> Void) {
    world.timeline.plan(after: random.next() % 3_000_000_000, action)
  }
}
