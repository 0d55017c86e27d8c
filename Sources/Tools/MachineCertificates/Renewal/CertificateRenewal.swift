internal import Host
internal import Logging
package import MachineState

/// The part of a machine's service that keeps its certificates valid.
package enum CertificateRenewal {
  /// Runs until the task is cancelled. On a node, the kubelet renews the certificates.
  package static func run(_ machine: Machine) async {
    guard machine.isMaster else { return }
    while !Task.isCancelled {
      do {
        let warnings = try await BlockingThread.run {
          try MachineCertificates.ensure(machine, settings: .load(machine.layout), as: .find())
        }
        for warning in warnings { machine.logger.warning("\(warning)") }
      } catch {
        machine.logger.warning("cannot renew certificates: \(error)")
      }
      try? await Task.sleep(for: .seconds(10))
    }
  }
}
