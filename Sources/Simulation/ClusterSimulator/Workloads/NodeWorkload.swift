internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeTypes

/// Machines that join the cluster, and that are switched off and deleted.
final class NodeWorkload: Workload {
  private static let sizes = 2...5

  private let world: World

  init(_ world: World) { self.world = world }

  func start() {}

  func act() {
    let machines = world.machines.all
    if machines.count < Self.sizes.upperBound,
      machines.count == Self.sizes.lowerBound || world.random.chance(0.5)
    {
      for _ in 0..<min(2, Self.sizes.upperBound - machines.count) { world.machines.add() }
      return world.story.note("user: add machines")
    }
    let machine = world.random.pick(machines)
    world.machines.retire(machine)
    world.story.note("user: switch off \(machine.name)")
    // Its last requests arrive first, so that none registers it again.
    world.cluster.schedule(after: world.random.duration(seconds: 1...10)) { [unowned world] in
      world.user("delete \(machine.name)") { try $0.delete(Node.self, machine.name) }
    }
  }
}
