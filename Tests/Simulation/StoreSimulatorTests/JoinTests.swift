import Keyspace
import Member
import MemberTable
import Raft
import StoreConfiguration
import Testing

@testable import StoreSimulator

@Suite struct `An added member under etcd's flags` {
  @Test func `joins although the only voter has moved since it first saw the member table`() throws {
    try withCluster(of: 1, seed: 2) { world in
      try #require(world.options.usesEtcdFlags)
      let (voter, learner) = (world.hosts[0], world.hosts[1])
      try world.change(.add(peerURLs: [learner.configuration.peerURL], isLearner: true))
      let id = try #require(world.truth.system.members.members.first { $0.isLearner }).id
      learner.provision(as: id)
      while learner.member?.identity.memberID.rawValue != id, world.step(until: 20_000_000_000) {}
      let path = StoreSimulator.Network.Path(from: 1, to: 0)
      world.network.cut(path)

      let moved = "http://10.0.0.1:2390"
      try world.change(.update(id: voter.slot, peerURLs: [moved]))
      voter.move(to: try #require(MemberURL(moved)))
      try #require(learner.member?.mayVote == false)
      world.network.heal(path)
      world.run(seconds: 10)

      #expect(learner.member?.status.raft.leader == voter.lastID)
    }
  }

  @Test func `does not count for the faults that the cluster tolerates until the joint membership is left`()
    throws
  {
    try withCluster(of: 2, seed: 2) { world in
      let added = world.hosts[2]
      try world.change(.add(peerURLs: [added.configuration.peerURL], isLearner: false))
      added.provision(as: try #require(world.truth.system.members.members.first { $0.isUnstarted }).id)

      while !world.truth.isIncoming(added), world.step(until: 20_000_000_000) {}
      #expect(world.truth.isVoter(added) && !world.toleratesLoss(of: 1))
      world.run(seconds: 1)

      #expect(world.toleratesLoss(of: 1))
    }
  }
}
