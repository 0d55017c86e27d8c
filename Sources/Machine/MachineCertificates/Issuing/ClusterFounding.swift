internal import Bytes
internal import Glibc
internal import Host
internal import MachineState
internal import PKI

/// The creation of a new cluster's shared keys, on its first master.
///
/// Invariant: a CA is created only while the marker exists, and the marker is written only on a master that has no
/// key and no data. So an interrupted creation goes on, and a lost CA is never replaced by one that nobody trusts.
struct ClusterFounding {
  let layout: MachineLayout
  let member: String

  /// The CAs' keys may be missing on an adopted master.
  private static let needed = ["certs/ca.crt", "kubernetes/ca.crt", "kubernetes/sa.key"]

  /// No member's directory can have this name.
  private var marker: String { path("creating_keys") }

  private func path(_ name: String) -> String { layout.stateDirectory + "/" + name }

  private func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// Throws unless the master has the cluster's CAs, or may create them.
  func begin(isAllowed: Bool) throws {
    try DurableFile.createDirectory(layout.credentials)
    guard let missing = Self.needed.map(path).first(where: { !exists($0) }) else { return }
    let hasData = exists(layout.dataDirectory(ofMember: member))
    let hasKeys = (SharedKeys.required + SharedKeys.optional).contains { exists(path($0)) }
    guard !hasData, exists(marker) || (isAllowed && !hasKeys) else {
      throw CommandFailure(
        "\(missing) is missing, and a new one would not fit the cluster that this machine belongs to. Copy it "
          + "from another master. If there is none, see \"After a failure\" in docs/operate/backup.md: `tern reset` would "
          + "delete this master's data.", status: .configuration)
    }
    try SmallFile.replace(marker, with: [])
  }

  /// Adds the keys that are no certificate's.
  func finish() throws {
    guard exists(marker) else {
      // All masters of an adopted cluster have the same sa.key, and so get the same key without talking.
      return try create("cluster.key") {
        let secret = try PrivateKey(pem: SmallFile.read(path("kubernetes/sa.key"))).der
        return SHA256.hmac(Array("tern cluster key".utf8), key: secret)
      }
    }
    try create("cluster.key") { SecureRandom.bytes(32) }
    try create("encryption.yaml") { Array(Self.encryption(secret: SecureRandom.bytes(32)).utf8) }
    try DurableFile.remove(marker)
    try DurableFile.syncDirectory(of: marker)
  }

  private func create(_ name: String, _ contents: () throws -> [UInt8]) throws {
    if !exists(path(name)) { try SmallFile.replace(path(name), with: contents(), mode: 0o600) }
  }

  private static func encryption(secret: [UInt8]) -> String {
    """
    apiVersion: apiserver.config.k8s.io/v1
    kind: EncryptionConfiguration
    resources:
    - resources: [secrets]
      providers:
      - secretbox:
          keys:
          - {name: key1, secret: "\(Base64.encode(secret))"}
      - identity: {}

    """
  }
}
