import Testing

@testable import StoreSimulator

@Suite struct `Recovering a simulated cluster` {
  @Test func `four empty members join the survivor, although they hear from each other first`() throws {
    try withCluster(of: 5) { world in
      let (survivor, others) = (world.hosts[0], world.hosts[1...4])
      for host in world.members {
        host.kill()
        host.isChecked = false
      }
      survivor.start(forcingNewCluster: true)
      world.run(seconds: 1)

      for host in others {
        world.network.slow(Network.Path(from: 0, to: host.process.machine), by: 20_000_000)
        host.loseData()
        host.start()
      }
      world.run(seconds: 10)

      #expect(world.members.filter { !$0.isVoter }.map(\.name) == [])
    }
  }
}
