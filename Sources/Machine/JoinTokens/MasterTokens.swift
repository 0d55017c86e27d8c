internal import BootstrapTokens
package import KubeClient
package import KubeObject
internal import KubeSchema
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
    while created.count < count {
      let token = BootstrapToken.random()
      let stored = MasterTokenSecret(token: token, expiration: expiration, description: description)
      if try await tokens.create(stored.secret, .secrets) { created.append(token.text) }
    }
    let text = command.master(tokens: created)
    return JoinTokens.Invitation(created, command, expiration, command: text, joinCommand: text)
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
