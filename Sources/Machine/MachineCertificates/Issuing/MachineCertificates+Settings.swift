internal import APICredentials
internal import Certificates
internal import Host
internal import KubeClient
internal import KubeObject
internal import Logging
package import MachineState
internal import PKI

extension MachineCertificates {
  /// As `ensure`, after a change of this master's address or of the API's. It also takes the names that have gone out of
  /// the API's certificate, and points the users' kubeconfigs at the new address.
  @discardableResult
  package static func follow(
    _ settings: ClusterSettings, after old: ClusterSettings, on machine: Machine, as user: ServiceUser
  ) throws -> [String] {
    guard !machine.isArbiter else { return try ensure(machine, settings: settings, as: user) }
    let former = old.masters.first { $0.name == machine.configuration.name } ?? machine.asMaster
    let (oldServer, server) = (
      old.endpoint ?? former.apiServer, settings.endpoint ?? machine.asMaster.apiServer
    )
    let master = try MasterCertificates(machine, settings: settings, user: user, now: Timestamp.now().seconds)
    let warnings = try master.locked {
      let warnings = try master.ensure()
      // A former load balancer stays, since it may have clients for as long as it runs.
      let hosts = [former.address.text] + old.servedAddresses.map(\.text) + old.apiNames
      try user.accessingFiles { try master.removeAPIHosts(hosts.filter { !master.apiHosts.contains($0) }) }
      return warnings
    }
    guard server != oldServer else { return warnings }
    // A home directory on a network may hang.
    Task {
      do {
        try await BlockingThread.run {
          try UserKubeconfig.redirect(from: oldServer, to: server, machine.layout)
        }
      } catch {
        machine.logger.warning("cannot point ~/.kube/config at \(server): \(error)")
      }
    }
    return warnings
  }
}

extension MasterCertificates {
  /// A renewal keeps all names, since the owner may have added some. So this issues the certificate afresh beside the
  /// present one. One that Tern has not issued stays.
  fileprivate func removeAPIHosts(_ hosts: [String]) throws {
    guard !hosts.isEmpty else { return }
    let credentials = ClusterCredentials(directory: machine.layout.credentials)
    let chain = try Certificate.all(pem: SmallFile.read(credentials.serverFile))
    guard let present = chain.first, let ca = try credentials.issuer(now: now),
      present.subject.commonName == "kube-apiserver", present.isIssued(by: ca.certificate)
    else { return }
    let gone = AlternativeNames(hosts: hosts)
    var names = present.alternativeNames
    names.dns.removeAll(where: gone.dns.contains)
    names.addresses.removeAll(where: gone.addresses.contains)
    guard names != present.alternativeNames else { return }
    let next = credentials.serverFile + ".next"
    try DurableFile.remove(next)
    var leaf = try StoredLeaf(
      LeafSpec(
        subject: present.subject, names: names, forServer: true, forClient: present.allowsClient == true),
      in: LeafFiles(certificate: next, key: credentials.serverKeyFile, custody: .shared))
    let policy = RenewalPolicy(.afterTwoThirds, lifetime: settings.certificateLifetime.components.seconds)
    try leaf.ensure(issuer: LeafIssuer(ca), policy: policy, now: now)
    let pem = try SmallFile.read(next) + chain.dropFirst().flatMap(\.pem.utf8)
    try SmallFile.replace(credentials.serverFile, with: pem)
    try DurableFile.remove(next)
  }
}
