internal import Addons
internal import KubeClient
internal import KubeSchema
internal import MachineState

/// A master's two loops for add-ons. Both run until their task is cancelled.
enum AddonUpkeep {
  static func publish(_ machine: Machine) async {
    var publisher = AddonPublisher(machine)
    await RetryLoop.run("store the add-ons of this master", logger: machine.logger) {
      try await publisher.step()
    }
  }

  /// Without add-ons it only holds a watch.
  static func apply(_ machine: Machine) async {
    var applier = AddonApplier(machine)
    await RetryLoop.run("apply the add-ons", logger: machine.logger) {
      // An apply can wait for webhooks until the server's own limit of a minute.
      try await machine.kubeconfig().withClient(timeout: KubeClient.defaultTimeout) { client in
        let records = try await ObjectSelection(
          .secrets, namespace: AddonStore.namespace, AddonStore.selection, client)
        let pause = records.items.isEmpty ? nil : try await applier.pass(over: records.items, client)
        try await ObjectSelection.waitForChange([records], client, atMost: pause)
      }
    }
  }
}
