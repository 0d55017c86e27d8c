import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import KubeStorage

@Suite final class AvailabilityMonitorRoundTests: Sendable {
  private let cluster = ScriptedCluster(members: 3)
  private let stalls = Mutex<[Int]>([])

  private func monitor() -> VirtualTask<Void> {
    cluster.start { await $0.monitorAvailability { member in self.stalls.withLock { $0.append(member) } } }
  }

  private func reads(areProbes: Bool) -> [ScriptedCluster.Call] {
    cluster.open.filter { $0.method == "Range" && (try? $0.range.serializable) == areProbes }
  }

  /// Responds to each round's calls, and waits for the next round. Without a quorum, linearizable reads fail.
  private func run(rounds: Int, silent: Set<Int> = []) throws {
    for _ in 0..<rounds {
      for probe in reads(areProbes: true) where !silent.contains(probe.member) { probe.find(at: 20) }
      for read in reads(areProbes: false) {
        if silent.count < 2 { read.find(at: 21) } else { read.end(.aborted) }
      }
      // Rounds are aligned with the real clock, and so between 200 and 600 ms apart.
      for _ in 0..<4 where reads(areProbes: true).count < 3 { cluster.time.advance(by: .milliseconds(150)) }
      try #require(reads(areProbes: true).count == 3)
    }
  }

  @Test func `it probes in every round and reads in every third, until it is cancelled`() throws {
    let task = monitor()

    let counts = try (0..<6).map { _ in
      try run(rounds: 1)
      return reads(areProbes: false).count
    }

    #expect(counts == [0, 0, 1, 0, 0, 1] && cluster.store.epoch.knownRevision == 21)
    #expect(cluster.store.health.problem == nil && cluster.store.health.revision == 20)
    let timers = cluster.time.timers.count
    task.cancel()
    #expect(!task.isWaiting && cluster.time.timers.count == timers - 1)
  }

  @Test func `a failed probe is not repeated before the next round`() throws {
    let task = monitor()
    defer { task.cancel() }

    try #require(reads(areProbes: true).first).end(.unavailable, "etcdserver: no leader")
    cluster.time.advance(by: .milliseconds(150))

    #expect(reads(areProbes: true).count == 2)
  }

  @Test(arguments: [true, false])
  func `calls avoid a silent member, which is reported once if it responds to pings`(missesPings: Bool) throws
  {
    let task = monitor()
    defer { task.cancel() }
    let member = try #require(reads(areProbes: false).first).member
    cluster.store.recordPings(of: member, areMissed: missesPings)

    try run(rounds: 6, silent: [member])
    cluster.create()

    #expect(try cluster.call("Txn").member != member)
    cluster.store.recordPings(of: member, areMissed: false)
    try run(rounds: 2)
    #expect(cluster.connections.filter { !$0.isUsable }.map(\.member) == (missesPings ? [member] : []))
    #expect(stalls.withLock { $0 } == (missesPings ? [] : [member]))
  }

  @Test(arguments: ["outage", "recovery", "cancellation"])
  func `during an outage calls wait five rounds for its end`(ending: String) throws {
    let task = monitor()
    defer { task.cancel() }
    try run(rounds: 13, silent: [1, 2])
    let cause = try #require(cluster.store.outage)
    let (get, revision, write) = (
      cluster.start { try await $0.get([1]) }, cluster.start { try await $0.currentRevision() },
      cluster.create()
    )
    try run(rounds: 4, silent: [1, 2])
    #expect(get.isWaiting && revision.isWaiting && write.isWaiting)

    switch ending {
    case "outage": try run(rounds: 1, silent: [1, 2])
    case "recovery": reads(areProbes: false).first?.find(at: 21)
    default: task.cancel()
    }

    if ending == "recovery" {
      #expect(cluster.store.outage == nil && reads(areProbes: false).count == 2)
    } else {
      #expect(
        [get.failure, revision.failure, write.failure] == [
          .unavailable(cause), .unavailable(cause), .notWritten(cause),
        ])
    }
  }
}
