import Keyspace
import MemberTable
import StoreConfiguration
import Testing

@testable import StoreSimulator

@Suite struct `A corrupt member whose list of members is out of date` {
  private func expectRecovery(of host: SimulatedMember) {
    let corruptID = host.lastID
    host.mayFail.insert(.bitRot)
    host.disk.log.erase()
    host.start()
    host.world.run(seconds: 10)
    #expect(host.isVoter && host.lastID != corruptID)
  }

  @Test func `does not wait for voters that were removed`() throws {
    try withCluster(of: 5) { world in
      world.hosts[1].kill()
      for host in world.hosts[3...4] {
        try world.change(.remove(id: host.slot))
        host.retire()
      }

      expectRecovery(of: world.hosts[1])
    }
  }

  @Test func `does not wait for a voter that never started`() throws {
    try withCluster(of: 3) { world in
      try world.change(.add(peerURLs: [world.hosts[3].configuration.peerURL], isLearner: false))
      world.hosts[1].kill()

      expectRecovery(of: world.hosts[1])
    }
  }

  @Test func `finds a voter that has moved`() throws {
    try withCluster(of: 4, seed: 2) { world in
      let moved = "http://10.0.0.4:2390"
      world.hosts[1].kill()
      try world.change(.update(id: world.hosts[3].slot, peerURLs: [moved]))
      world.hosts[3].move(to: try #require(MemberURL(moved)))

      expectRecovery(of: world.hosts[1])
    }
  }
}
