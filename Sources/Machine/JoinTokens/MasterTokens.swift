internal import BootstrapTokens
internal import Host
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import MachineUpgrade
internal import MasterJoin

/// Creates the tokens with which machines join as masters. `JoinTokens` lists and deletes them.
package struct MasterTokens: Sendable {
  /// The most that one command can carry.
  package static let maxCount = JoinRequest.maxTokens

  private let client: KubeClient
  private let tokens: JoinTokens

  package init(client: KubeClient, config: KubeConfig) {
    self.client = client
    tokens = JoinTokens(client: client, config: config)
  }

  /// Also publishes cluster-info, as `JoinTokens.create` does.
  package func create(count: Int, expiration: Timestamp) async throws -> [String] {
    try await invite(count: count, expiration: expiration, description: "", servers: nil).tokens
  }

  /// Without `servers`, it finds them.
  package func invite(
    count: Int, expiration: Timestamp, description: String, servers: [ServerAddress]?
  ) async throws -> JoinTokens.Invitation {
    precondition((1...Self.maxCount).contains(count))
    let command = try await tokens.prepare(servers: servers, clusterCIDR: nil)
    var created: [String] = []
    while created.count < count { created.append(try await createOne(expiration, description)) }
    let text = command.master(tokens: created)
    return JoinTokens.Invitation(created, command, expiration, command: text, joinCommand: text)
  }

  /// An arbiter needs two tokens: one for the keys of the store, and a node's.
  package func inviteArbiter(expiration: Timestamp, description: String, servers: [ServerAddress]?)
    async throws -> JoinTokens.Invitation
  {
    let command = try await tokens.prepare(servers: servers, clusterCIDR: nil)
    let created = [
      try await createOne(expiration, description, isForArbiter: true),
      try await tokens.createNodeToken(expiration: expiration, description: description),
    ]
    let text = command.arbiter(tokens: created)
    return JoinTokens.Invitation(created, command, expiration, command: text, joinCommand: text)
  }

  private func createOne(_ expiration: Timestamp, _ description: String, isForArbiter: Bool = false)
    async throws -> String
  {
    while true {
      let token = BootstrapToken.random()
      let stored = MasterTokenSecret(
        token: token, expiration: expiration, description: description, isForArbiter: isForArbiter)
      if try await tokens.create(stored.secret, .secrets) { return token.text }
    }
  }

  /// Throws while an upgrade is unfinished. An earlier release would take an arbiter for a master with pods.
  package func checkMachinesHaveOneVersion() async throws {
    let nodes = try await client.raw("GET", RequestText.path(.nodes, namespace: ""))
    let reports = try nodes.json().array(at: "items").map(UpgradeAnnotations.init)
    let versions = Set(reports.flatMap { [$0.running, $0.installed] }.compactMap(\.self)).sorted()
    guard versions.count > 1 else { return }
    throw CommandFailure(
      "an arbiter needs machines of one version, but they have \(versions.joined(separator: " and ")). Install one "
        + "version on all of them, and run `tern upgrade` first.")
  }

  /// Throws if the API server lacks `--master-join-dir`.
  package func checkAreAccepted() async throws {
    do throws(APIStatus) {
      _ = try await client.raw("GET", JoinRequest.path)
    } catch {
      if error.isNotFound { throw MasterAdmission.notServed }
    }
  }
}
