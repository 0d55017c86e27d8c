internal import Host
internal import KubeClient
internal import KubeObject
package import MachineState
internal import NodeSupervisor

/// The keys, certificates and kubeconfigs of a machine. A master issues its own, with the CAs' keys.
package enum MachineCertificates {
  /// Creates what this master lacks, and renews what is due. On the first master of a new cluster, that includes the
  /// keys that all masters share. It can be interrupted and run again. Returns warnings about what it could not do.
  @discardableResult
  package static func ensure(_ machine: Machine, settings: ClusterSettings, as user: ServiceUser) throws
    -> [String]
  {
    let master = try MasterCertificates(machine, settings: settings, user: user, now: Timestamp.now().seconds)
    return try master.locked { try master.ensure() }
  }

  /// Throws unless certificates can have this lifetime.
  package static func check(lifetime: Duration) throws { _ = try MasterCertificates.lifetime(lifetime) }

  /// The flags with which a role issues or takes certificates as this machine does.
  package static func arguments(
    of role: MachineConfiguration.Role, machine: Machine, settings: ClusterSettings?
  ) -> [String] {
    guard machine.isMaster, let settings else { return [] }
    let lifetime = "\(settings.certificateLifetime.components.seconds)s"
    switch role {
    case .apiserver: return ["--certificate-lifetime=" + lifetime]
    case .controllerManager: return ["--cluster-signing-duration=" + lifetime]
    case .node:
      // The approver refuses a node that has an API server's address, so the master issues both certificates.
      let file = NodeState(directory: machine.layout.nodeDirectory).servingFile
      return [
        "--rotate-certificates=false", "--rotate-server-certificates=false", "--tls-cert-file=" + file,
        "--tls-private-key-file=" + file,
      ].map { "--kubelet-arg=" + $0 }
    case .master, .balance, .scheduler, .cloudControllerManager: return []
    }
  }

  /// Returns the command that completes a rotation of the CAs, if one is under way. Only a master can tell.
  package static func unfinishedRotation(_ machine: Machine) async throws -> String? {
    try await CASharing(machine: machine, user: .find()).withStore {
      try await $0.read().record?.rotation?.command
    }
  }

  /// All certificates and kubeconfigs of the machine, with those that cannot be read.
  package static func list(_ layout: MachineLayout) throws -> [MachineCertificate] {
    guard let configuration = try MachineConfiguration.load(layout) else { return [] }
    return MachineCertificate.all(of: configuration, layout)
  }
}
