internal import Addons
internal import Host
internal import KubeObject
internal import MachineState

enum AddonObserver {
  /// `apiFailure` is that of an earlier request. Only an API that has responded is waited for.
  static func observe(_ machine: Machine, apiFailure: String?) async -> AddonFacts {
    var facts = AddonFacts(master: machine.configuration.name)
    guard machine.isMaster else { return facts }
    facts.problems = AddonPublisher.State.load(machine.layout).problems
    facts.failure = apiFailure
    guard apiFailure == nil, let config = try? machine.kubeconfig() else { return facts }
    do {
      facts.records = try await config.withClient(timeout: ClusterObserver.slowTimeout) {
        try await AddonStore($0).list()
      }
    } catch let error as CommandFailure {
      facts.unreadableRecord = error.description
    } catch {
      facts.failure = error.explanation
    }
    return facts
  }
}
