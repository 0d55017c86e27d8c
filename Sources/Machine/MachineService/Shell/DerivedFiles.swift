internal import APICredentials
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import Logging
internal import MachineCertificates
internal import MachineState
internal import PKI

/// Writes the service's files again when they are missing, empty or corrupt.
///
/// Most follow from the settings and the keys. Those that come from the cluster are needed to reach it, so they return
/// from a copy in `MachineLayout.lastGoodDirectory`, and the service then brings them up to date as after any pause.
struct DerivedFiles: Sendable {
  private struct CopiedFile {
    var path: String
    var owner: ServiceUser
    var mode: UInt32
    var isValid: (_ path: String) -> Bool
  }

  private static let interval = Duration.seconds(10)

  let machine: Machine
  /// Nil on a node.
  let user: ServiceUser?

  private var layout: MachineLayout { machine.layout }

  /// Runs until the task is cancelled.
  func keep(_ inbox: MachineSupervisor.Inbox) async {
    await RetryLoop.run("repair this machine's files", logger: machine.logger) {
      try await BlockingThread.run {
        try OwnerFiles.recordIfGood(machine) { inbox.status(of: RoleProcess($0)) }
        try repair()
      }
      try await Task.sleep(for: Self.interval)
    }
  }

  func repair() throws {
    for file in copiedFiles { try restore(file) }
    guard let user else { return }
    if let path = try MasterFiles.repair(machine, as: user) { report(path) }
    guard setCorruptKubeconfigsAside() else { return }
    let settings = try user.accessingFiles { try ClusterSettings.load(layout) }
    try MachineCertificates.ensure(machine, settings: settings, as: user)
  }

  /// For the start of the service, which goes on in any case. It also makes the copies.
  func restoreCopies() {
    for file in copiedFiles {
      do { try restore(file) } catch {
        machine.logger.warning("cannot check or repair \(file.path): \(error)")
      }
    }
  }

  /// Returns whether one is now missing. The owner may have edited it, so the text is kept beside it.
  @discardableResult
  func setCorruptKubeconfigsAside() -> Bool {
    guard machine.isMaster else { return false }
    let paths =
      [layout.adminKubeconfig] + ClusterCredentials.components.map { "\(layout.credentials)/\($0.name).conf" }
    let corrupt = paths.filter { path in
      user?.accessingFiles {
        guard !Self.isKubeconfig(path) else { return false }
        if rename(path, path + ".corrupt") != 0 { return errno == ENOENT }
        report(path)
        return true
      } ?? false
    }
    return !corrupt.isEmpty
  }

  private static func isKubeconfig(_ path: String) -> Bool {
    (try? KubeConfig.load(path: path)).map { $0.identity != nil || $0.token != nil } ?? false
  }

  /// The kubeconfig comes after the CA that it names.
  private var copiedFiles: [CopiedFile] {
    let node = [
      CopiedFile(path: layout.nodeDirectory + "/ca.crt", owner: .current, mode: 0o644) {
        (try? Certificate.all(pem: SmallFile.read($0)))?.isEmpty == false
      },
      CopiedFile(path: layout.nodeDirectory + "/node.json", owner: .current, mode: 0o644) {
        (try? JSONValue.parse(SmallFile.read($0)))?["nodeName"]?.string != nil
      },
      CopiedFile(path: layout.nodeKubeconfig, owner: .current, mode: 0o600, isValid: Self.isKubeconfig),
    ]
    guard let user else { return node }
    let settings = CopiedFile(path: layout.settingsFile, owner: user, mode: 0o600) {
      (try? ClusterSettings.parse(SmallFile.read($0))) != nil
    }
    return [settings] + node
  }

  /// Restores a corrupt file from its copy, and copies a valid one.
  private func restore(_ file: CopiedFile) throws {
    let copyPath = layout.lastGoodDirectory + "/" + (file.path.split(separator: "/").last ?? "")
    let copy = try SmallFile.readIfPresent(copyPath)
    let present = try file.owner.accessingFiles { try SmallFile.readIfPresent(file.path) }
    guard present != copy else { return }
    if let present, file.owner.accessingFiles({ file.isValid(file.path) }) {
      try DurableFile.createDirectory(layout.lastGoodDirectory)
      try SmallFile.replace(copyPath, with: present, mode: 0o600)
    } else if let copy, file.isValid(copyPath) {
      try file.owner.accessingFiles { try SmallFile.replace(file.path, with: copy, mode: file.mode) }
      report(file.path)
    }
  }

  private func report(_ path: String) {
    machine.logger.warning("\(path) was missing or corrupt, and is written again")
  }
}
