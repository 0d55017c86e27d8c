import Checkers
import Foundation
import Keyspace
import Member
import MemberTable
import NIOCore
import StoreAuthorization
import StoreConfiguration
import Testing

@testable import StoreSimulator

/// Runs `script` on a started cluster without clients or random faults, which must violate no invariant.
func withCluster(of members: Int, seed: UInt64 = 1, _ script: (World) throws -> Void) throws {
  let found = try violations(members: members, seed: seed, script).map(\.description)
  #expect(found == [])
}

/// Two more machines stand by. An even `seed` gives the members etcd's flags.
func violations(members: Int, seed: UInt64 = 1, _ script: (World) throws -> Void) throws -> [Violation] {
  var options = SimulationOptions(seed: seed)
  (options.members, options.clients, options.watchers, options.faults) = (members, 0, 0, [.membership])
  (options.heartbeatMilliseconds, options.electionMilliseconds, options.isAdaptive) = (100, 500, false)
  (options.latencyMicroseconds, options.drawsTuning, options.limits.logKeepEntries) = (200, false, 1000)
  let folder = NSTemporaryDirectory() + "tern-test-\(UUID().uuidString)"
  let world = try World(options, folder: folder, story: Story(limit: 0, folder: folder))
  defer {
    world.dismantle()
    Files.remove(folder)
  }
  for host in world.members { host.start() }
  world.run(seconds: 3)
  try script(world)
  return world.violations.found
}

extension World {
  func run(seconds: UInt64) {
    Simulation.run(self, for: seconds * 1_000_000_000)
  }

  /// Has the first member make the change, and waits for it.
  func change(_ change: MemberChange) throws {
    let member = try #require(hosts[0].member)
    if case .remove(let id) = change { hosts.first { $0.slot == id }?.mayBeRemoved = true }
    member.changeMembers(change, by: .anonymous, timeout: .seconds(4), on: member.eventLoop) {
      if case .failure(let error) = $0 { Issue.record("\(change) failed: \(error)") }
    }
    run(seconds: 4)
  }
}
