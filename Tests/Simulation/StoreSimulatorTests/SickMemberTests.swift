import Keyspace
import Member
import MemberHealth
import NIOCore
import Raft
import Synchronization
import Testing

@testable import StoreSimulator

/// Each script runs under `ReadinessRules`, which bound the time until a member notices.
@Suite struct `A sick member` {
  enum Sickness: CaseIterable {
    case frozenLog, stalledApplier, fullDisk, isolation, lostSending

    var cause: Readiness {
      switch self {
      case .frozenLog: .logStalled
      case .stalledApplier: .applierStalled
      case .fullDisk: .diskFull
      case .isolation, .lostSending: .noLeader
      }
    }

    func strike(_ host: SimulatedMember) {
      let (world, machine) = (host.world, host.process.machine)
      switch self {
      case .frozenLog: host.process.gate(for: .logWrite).hold()
      case .stalledApplier: host.process.gate(for: .apply).hold()
      case .fullDisk:
        host.disk.isKeyspaceFull = true
        world.timeline.plan(after: 300_000_000, for: host.process) { host.member?.checkpointNow() }
      case .isolation, .lostSending:
        for other in 0..<3 where other != machine {
          world.network.cut(Network.Path(from: machine, to: other))
          if self == .isolation { world.network.cut(Network.Path(from: other, to: machine)) }
        }
      }
    }

    func cure(_ host: SimulatedMember) {
      switch self {
      case .frozenLog: host.process.gate(for: .logWrite).release()
      case .stalledApplier: host.process.gate(for: .apply).release()
      case .fullDisk: host.disk.isKeyspaceFull = false
      case .isolation, .lostSending: host.world.network.healAll()
      }
    }
  }

  private final class Outcomes: Sendable {
    let all = Mutex<[RequestError?]>([])

    var errors: [RequestError?] { all.withLock { $0 } }
  }

  /// Puts a key ten times a second, and returns how the puts have ended by then.
  @discardableResult
  private func write(at host: SimulatedMember, seconds: Int) throws -> [RequestError?] {
    let (member, outcomes) = (try #require(host.member), Outcomes())
    for _ in 0..<seconds * 10 {
      member.propose(.put(PutRequest(key: [1], value: [2])), timeout: .seconds(7), on: member.eventLoop) {
        result in
        outcomes.all.withLock {
          if case .failure(let error) = result { $0.append(error) } else { $0.append(nil) }
        }
      }
      Simulation.run(host.world, for: 100_000_000)
    }
    return outcomes.errors
  }

  @Test(arguments: Sickness.allCases, [true, false])
  func `names the cause, refuses calls within 3 s, and returns after its cure`(
    sickness: Sickness, leads: Bool
  ) throws {
    try withCluster(of: 3) { world in
      let leader = try #require(world.leader)
      let sick = leads ? leader : world.members[(leader.process.machine + 1) % 3]
      let healthy = world.members.filter { $0.name != sick.name }

      sickness.strike(sick)
      try write(at: healthy[0], seconds: 3)

      #expect(sick.member?.withdrawal == sickness.cause)
      let others = healthy.compactMap { $0.member?.status.readiness }
      #expect(others == [.ready, .ready])
      let refused = try write(at: sick, seconds: 1)
      let served = try write(at: healthy[1], seconds: 1)
      #expect(refused == Array(repeating: .withdrawn(sickness.cause), count: 10))
      #expect(served == Array(repeating: nil, count: 10))
      // A checkpoint that waits for space hinders a leader only once its memory is full.
      if sickness != .fullDisk { #expect(world.leader?.name != sick.name) }

      sickness.cure(sick)
      try write(at: healthy[0], seconds: 4)
      let servedAgain = try write(at: sick, seconds: 1)
      #expect(servedAgain == Array(repeating: nil, count: 10))
    }
  }

  @Test func `whose consensus loop hangs is withdrawn by its clients' loop`() throws {
    try withCluster(of: 3) { world in
      let sick = world.members[0]
      let member = try #require(sick.member)
      world.run(seconds: 1)

      sick.process.pause()
      for _ in 0..<7 { member.checkForHang() }
      #expect(member.withdrawal == .logStalled)

      sick.process.resume()
      world.run(seconds: 1)
      #expect(member.withdrawal == nil && member.status.readiness == .ready)
    }
  }

  @Test func `that was restarted without its peers refuses the calls that it has held`() throws {
    try withCluster(of: 3) { world in
      let sick = try #require(world.members.first { $0 !== world.leader })
      sick.kill()
      world.run(seconds: 1)
      Sickness.isolation.strike(sick)
      sick.start()

      let outcomes = try write(at: sick, seconds: 3)

      #expect(outcomes == Array(repeating: .withdrawn(.starting), count: 30))
    }
  }
}
