import Auth
import Checkers
import Configuration
import Foundation
import Keyspace
import Member
import MemberTable
import NIOCore
import Raft
import Testing

@testable import StoreSimulator

@Suite struct `An added member under etcd's flags` {
  private let second: UInt64 = 1_000_000_000

  private func change(_ change: MemberChange, at host: SimulatedMember) {
    host.world.timeline.plan(at: host.world.now, for: host.process) {
      guard let member = host.member else { return }
      member.changeMembers(change, by: .anonymous, timeout: .seconds(2), on: member.eventLoop) { _ in }
    }
    Simulation.run(host.world, for: second)
  }

  @Test func `joins although the only voter has moved since it first saw the member table`() throws {
    var options = SimulationOptions(seed: 2)
    (options.members, options.clients, options.watchers, options.faults) = (1, 0, 0, [.membership])
    try #require(options.usesEtcdFlags)
    let folder = NSTemporaryDirectory() + "tern-test-\(UUID().uuidString)"
    let world = try World(options, folder: folder, story: Story(limit: 0))
    defer {
      world.dismantle()
      Files.remove(folder)
    }
    let (voter, learner) = (world.hosts[0], world.hosts[1])
    voter.start()
    Simulation.run(world, for: second)
    change(.add(peerURLs: [learner.configuration.peerURL], isLearner: true), at: voter)
    let id = try #require(world.truth.system.members.members.first { $0.isLearner }).id
    learner.provision(as: id)
    while learner.member?.identity.memberID.rawValue != id, world.step(until: 10 * second) {}
    let path = StoreSimulator.Network.Path(from: 1, to: 0)
    world.network.cut(path)

    let moved = "http://10.0.0.1:2390"
    change(.update(id: voter.slot, peerURLs: [moved]), at: voter)
    voter.move(to: try #require(MemberURL(moved)))
    try #require(learner.member?.mayVote == false)
    world.network.heal(path)
    Simulation.run(world, for: 10 * second)

    #expect(world.violations.isEmpty)
    #expect(learner.member?.status.raft.leader == voter.lastID)
  }
}
