internal import APICredentials
internal import Certificates
internal import Host
internal import KubeClient
package import KubeObject
internal import MachineState
internal import NodeSupervisor
internal import PKI

/// One certificate in one of a machine's files.
package struct MachineCertificate: Sendable {
  package enum Kind: String, Sendable {
    case ca, certificate, kubeconfig
  }

  package var file: String
  package var kind: Kind
  package var commonName = ""
  package var hosts: [String] = []
  package var serial = ""
  /// Both are nil if there is a `problem`.
  package var starts: Timestamp?
  package var expires: Timestamp?
  /// Nil also for a CA, which only a rotation replaces, and for the certificate of a user of the store.
  package var renews: Timestamp?
  /// Why the file cannot be read.
  package var problem: String?

  static func all(of machine: MachineConfiguration, _ layout: MachineLayout) -> [MachineCertificate] {
    let node = NodeState(directory: layout.nodeDirectory)
    let nodeFiles: [(String, Kind)] = [
      (node.caFile, .ca), (node.certificateFile, .certificate), (node.servingFile, .certificate),
      (node.kubeconfigFile, .kubeconfig),
    ]
    // An arbiter serves no kubelet API.
    func requested() -> [MachineCertificate] {
      nodeFiles.filter { machine.kind != .arbiter || $0.0 != node.servingFile }
        .flatMap { read($0, $1, rule: .after70To90Percent) }
    }
    guard machine.kind.hasMember else { return requested() }
    let (store, api) = (layout.storeCertificates + "/", ClusterCredentials(directory: layout.credentials))
    var files: [(String, Kind)] = [(store + "ca.crt", .ca)]
    files += [machine.name, machine.name + "-peer", "client"].map { (store + $0 + ".crt", .certificate) }
    guard machine.kind == .master else {
      return files.flatMap { read($0, $1, rule: .afterTwoThirds) } + requested()
    }
    files += [
      (api.caFile, .ca), (api.serverFile, .certificate), (api.kubeletClientFile, .certificate),
      (api.kubeconfigFile, .kubeconfig),
    ]
    files += ClusterCredentials.components.map { ("\(api.directory)/\($0.name).conf", .kubeconfig) }
    files += [(api.frontProxyCAFile, .ca), (api.frontProxyClientFile, .certificate)]
    return (files + nodeFiles).flatMap { read($0, $1, rule: .afterTwoThirds) }
      + FilePattern.matches(store + "users/*.crt").flatMap { read($0, .certificate, rule: nil) }
  }

  private static func read(_ file: String, _ kind: Kind, rule: RenewalRule?) -> [MachineCertificate] {
    do {
      let pem =
        kind == .kubeconfig
        ? try KubeConfig.load(path: file).identity?.certificate.read() : try SmallFile.read(file)
      let all = try Certificate.all(pem: pem ?? [])
      return all.prefix(kind == .ca ? all.count : 1).map {
        MachineCertificate(
          file: file, kind: kind, commonName: $0.subject.commonName, hosts: $0.alternativeNames.hosts,
          serial: Hex.encode($0.serial), starts: Timestamp(seconds: $0.notBefore),
          expires: Timestamp(seconds: $0.notAfter),
          renews: kind == .ca ? nil : (rule?.renewalTime(of: $0)).map { Timestamp(seconds: $0) })
      }
    } catch {
      return [MachineCertificate(file: file, kind: kind, problem: "\(error)")]
    }
  }
}
