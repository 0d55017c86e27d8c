internal import ComponentHost
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import MachineState
internal import MachineUpgrade

/// Deletes the former Lease of Tern's cloud controller manager once all masters are upgraded. That frees its name for
/// the cloud's own manager. Until then, the Lease keeps the releases from leading together: see `Candidacy`.
enum FormerLeaseCleanup {
  private static let interval = Duration.seconds(5)

  /// Returns when the Lease is absent or another's, or when the task is cancelled. `version` is this master's.
  static func run(_ machine: Machine, version: String) async {
    while !Task.isCancelled {
      try? await Task.sleep(for: interval)
      // The service's other loops report an API or a store that fails.
      if (try? await machine.withAPI({ try await step(machine, version: version, $0) })) == true { return }
    }
  }

  /// Returns whether nothing is left to do.
  private static func step(_ machine: Machine, version: String, _ client: KubeClient) async throws -> Bool {
    let path = RequestText.path(.leases, namespace: "kube-system", name: ComponentRole.formerCloudLease)
    let lease: JSONValue
    do { lease = try await client.raw("GET", path).json() } catch { return error.isNotFound }
    let holder = lease.string(at: "spec", "holderIdentity")
    guard Candidacy.isTerns(holder) else { return !holder.isEmpty }
    guard let settings = try await machine.withStore({ try await SettingsStore($0).read() }) else {
      return false
    }
    for master in settings.masters {
      let node = try await client.raw("GET", RequestText.path(.nodes, namespace: "", name: master.name))
        .json()
      guard UpgradeAnnotations(node: node).running == version else { return false }
    }
    let options: JSONValue = ["preconditions": ["uid": .string(lease.string(at: "metadata", "uid"))]]
    _ = try await client.raw("DELETE", path, body: options.encoded())
    return false
  }
}
