internal import Addons
internal import Host
internal import MachineState
internal import Timing

enum AddonObserver {
  static func observe(_ machine: Machine) async -> AddonFacts {
    var facts = AddonFacts(master: machine.configuration.name)
    guard machine.isMaster, let config = try? machine.kubeconfig() else { return facts }
    facts.problems = AddonPublisher.State.load(machine.layout).problems
    do {
      facts.records = try await withTimeout(.seconds(5), throwing: CancellationError()) {
        try await config.withClient { try await AddonStore($0).list() }
      }
    } catch {
      // Other checks report an API that does not respond.
      facts.unreadableRecord = (error as? CommandFailure)?.description
    }
    return facts
  }
}
