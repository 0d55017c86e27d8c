internal import Host
package import MachineState
internal import StoreCertificates
internal import Timing

/// What `tern certs` is asked to change on a machine.
package struct CertificateChange: Sendable {
  package var renews = false
  /// These three concern the store's certificates. `revoking` has paths.
  package var extraHosts: [String] = []
  package var users: [String] = []
  package var revoking: [String] = []
  package var rotating: [ClusterCA] = []
  /// For each wait for other machines.
  package var timeout = Duration.seconds(600)

  private static let storeUserWarning =
    "a certificate of --user is for the store, not for kubectl. It gives full access to all of the cluster's data, "
    + "past RBAC, and so to root on every machine. For a colleague, use `tern kubeconfig`, and take this one back "
    + "with `tern certs revoke FILE`."

  package init() {}

  /// Returns warnings.
  package func carryOut(on machine: Machine, progress: @escaping @Sendable (String) -> Void) async throws
    -> [String]
  {
    let changesStore = !(extraHosts + users + revoking).isEmpty
    guard machine.isMaster else {
      guard !changesStore, rotating.isEmpty else {
        throw CommandFailure(
          "this machine is \(machine.isArbiter ? "an arbiter" : "a node"). Run the command on a master.")
      }
      if renews, machine.isArbiter { _ = try await issue(CASharing(machine: machine, user: .find())) }
      let late = CommandFailure("the certificates were not issued in time. See `kubectl get csr`.")
      if renews {
        try await withTimeout(timeout, throwing: late) {
          try await NodeCertificates(machine: machine).renew()
        }
      }
      return []
    }
    guard renews || changesStore || !rotating.isEmpty else { return [] }
    let sharing = CASharing(machine: machine, user: try .find())
    let wait = ConfirmationWait(timeout: timeout, progress: progress)
    if !revoking.isEmpty { try await checkCanRevoke(sharing) }
    var warnings = try await issue(sharing)
    if !users.isEmpty { warnings.append(Self.storeUserWarning) }
    if !revoking.isEmpty {
      try await wait.run(advice: "The revocation stands, and each master takes it when it reaches the store.")
      {
        try await sharing.withStore {
          try await sharing.laggards(behind: sharing.requireRecord($0).record, $0)
        }
      }
      progress("All masters have the revocation.")
    }
    if !rotating.isEmpty { warnings += try await CARotation(sharing: sharing, wait: wait).run(rotating) }
    let hint =
      "--san names only this member of the store. The API gets names from `tern settings --api-names`."
    return warnings + (extraHosts.isEmpty ? [] : [hint])
  }

  private func checkCanRevoke(_ sharing: CASharing) async throws {
    do {
      _ = try await sharing.withStore(sharing.requireRecord)
    } catch {
      throw CommandFailure("nothing was revoked, because the other masters could not be told: \(error)")
    }
  }

  private func issue(_ sharing: CASharing) async throws -> [String] {
    // The files may be where only root can read them.
    let revoked = try revoking.map { (path: $0, pem: try SmallFile.read($0)) }
    return try await MasterCertificates.with(sharing.machine, as: sharing.user) { master in
      var master = master
      master.storeOptions.renewsAll = renews
      master.storeOptions.extraHosts = extraHosts
      master.storeOptions.users = users
      master.storeOptions.revoking = revoked
      return try master.ensure()
    }
  }
}
