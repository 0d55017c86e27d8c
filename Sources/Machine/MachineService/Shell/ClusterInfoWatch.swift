internal import BootstrapTokens
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MachineCertificates
internal import MachineState

/// Follows what the masters publish in cluster-info: the steps of a CA's rotation and, on a node, the list of API
/// servers, with which it finds the cluster after all masters were replaced. At rest it only holds one watch.
struct ClusterInfoWatch: Sendable {
  private static let promptAttempts = 30

  let machine: Machine

  /// Runs until the task is cancelled.
  func run() async {
    var waits = 0
    await RetryLoop.run("follow the cluster's API servers and CAs", logger: machine.logger) {
      try await machine.withAPI { client in
        let selection = try await ObjectSelection(
          .configMaps, namespace: ClusterInfo.namespace, name: ClusterInfo.name, client)
        let info = selection.items.first ?? [:]
        let hasServers = machine.isMaster ? true : try await machine.followServers(in: info)
        var state = try await CertificateRenewal.followRotation(in: info, on: machine)
        if !hasServers { state = .waiting }
        waits = state == .waiting ? waits + 1 : 0
        switch state {
        case .noRotation: try await ObjectSelection.waitForChange([selection], client)
        case .waiting:
          // Each attempt may create a CertificateSigningRequest, and a rotation can rest for any length of time.
          if waits > Self.promptAttempts { try await Task.sleep(for: .seconds(60)) }
        case .waitingForPods: break
        case .confirmed:
          // A Node that is created again lacks the confirmation.
          let node = try await ObjectSelection(.nodes, name: machine.configuration.name, client)
          try await ObjectSelection.waitForChange([selection, node], client)
        }
      }
      // All machines are woken at once. This spreads their requests, and bounds their rate.
      try await Task.sleep(for: .milliseconds(Int.random(in: 1000...4000)))
    }
  }
}
