import KubeObject
import KubeSchema
import PKI
import Synchronization

@testable import KubeAccess

/// Objects that are there, and how often the store was asked for one.
final class World: ObjectReader {
  private let objects = Mutex<[String: JSONValue]>([:])
  private let reads = Atomic(0)
  var readCount: Int { reads.load(ordering: .relaxed) }

  private static func key(_ resource: GroupResource, _ namespace: String, _ name: String) -> String {
    "\(resource)/\(namespace)/\(name)"
  }

  func put(_ resource: GroupResource, _ object: JSONValue) {
    objects.withLock { $0[Self.key(resource, object.namespace, object.name)] = object }
  }

  /// Of the core group.
  func put(_ resource: String, _ object: JSONValue) {
    put(GroupResource(group: "", resource: resource), object)
  }

  func remove(_ resource: String, _ namespace: String, _ name: String) {
    let key = Self.key(GroupResource(group: "", resource: resource), namespace, name)
    objects.withLock { $0[key] = nil }
  }

  func object(
    _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
  ) async throws(APIStatus) -> JSONValue? {
    reads.add(1, ordering: .relaxed)
    return objects.withLock { $0[Self.key(resource, namespace, name)] }
  }

  func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] { [] }
}

/// A service account `build` in `dev` with a pod on the node `n1`, and the server's keys.
struct Cluster {
  static let now = Timestamp(seconds: 1_800_000_000)
  static let issuer = "https://kubernetes.default.svc"

  let world = World()
  let key: PrivateKey
  let authority: CertificateAuthority

  init() throws {
    key = try PrivateKey.generateP256()
    authority = try CertificateAuthority.make(
      commonName: "kubernetes", notBefore: Self.now.seconds - 1000, notAfter: Self.now.seconds + 1_000_000)
    world.put("serviceaccounts", Self.object("build", "dev", uid: "u-account"))
    var pod = Self.object("p", "dev", uid: "u-pod")
    pod["spec"] = ["serviceAccountName": "build", "nodeName": "n1"]
    world.put("pods", pod)
    world.put("nodes", Self.object("n1", "", uid: "u-node"))
    world.put("secrets", Self.object("s", "dev", uid: "u-secret"))
  }

  static func object(_ name: String, _ namespace: String, uid: String) -> JSONValue {
    var metadata: JSONValue = ["name": .string(name), "uid": .string(uid)]
    if !namespace.isEmpty { metadata["namespace"] = .string(namespace) }
    return ["metadata": metadata]
  }

  func issuer(maxSeconds: Int64? = nil) -> TokenIssuer {
    TokenIssuer(
      issuer: Self.issuer, audiences: [Self.issuer], key: key, reader: world, maxSeconds: maxSeconds)
  }

  func authenticator(tokens: String? = nil, allowsAnonymous: Bool = true) throws -> Authenticator {
    Authenticator(
      clientCAs: [authority.certificate], staticTokens: try tokens.map(StaticTokens.init(csv:)),
      issuers: [Self.issuer], keys: TokenKeys([key.publicKey]), reader: world,
      allowsAnonymous: allowsAnonymous)
  }

  /// The answer to a request for a token of `build`.
  func request(_ spec: JSONValue, now: Timestamp = now, maxSeconds: Int64? = nil) async throws -> JSONValue {
    try await issuer(maxSeconds: maxSeconds).response(
      ["spec": spec], namespace: "dev", name: "build", now: now)
  }

  func token(_ spec: JSONValue = ["expirationSeconds": 3600]) async throws -> String {
    try await request(spec)["status"]?["token"]?.string ?? ""
  }

  static func claims(_ response: JSONValue) throws -> JSONValue {
    let token = response["status"]?["token"]?.string ?? ""
    return try JSONValue.parse(JWT.parse(token.utf8)?.claims ?? [])
  }
}

/// What a call throws, as the message that a client sees; empty where it throws nothing.
func refusal(_ call: () async throws(APIStatus) -> Void) async -> String {
  do {
    try await call()
    return ""
  } catch {
    return "\(error.code): \(error.message)"
  }
}
