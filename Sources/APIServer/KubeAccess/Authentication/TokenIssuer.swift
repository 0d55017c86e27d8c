package import KubeObject
internal import KubeSchema
package import PKI
internal import Synchronization

/// Gives tokens to service accounts: what a TokenRequest (authentication.k8s.io/v1) asks for.
package final class TokenIssuer: Sendable {
  /// What kubelets ask for when a pod doesn't say, in seconds. Such a token holds for a year, lest old
  /// clients that never read it again stop working; it says in `warnafter` when it should have ended.
  private static let defaultOfKubelets: Int64 = 3607
  private static let extended: Int64 = 365 * 24 * 3600

  private let issuer: String
  private let audiences: [String]
  private let signer: Mutex<(key: PrivateKey, id: String)>
  private let reader: any ObjectReader
  private let maxSeconds: Int64?
  private let extendsExpiration: Bool

  /// - audiences: the server's own; also those of a token whose request names none.
  /// - maxSeconds: longer wishes are cut to it.
  package init(
    issuer: String, audiences: [String], key: PrivateKey, reader: any ObjectReader, maxSeconds: Int64? = nil,
    extendsExpiration: Bool = true
  ) {
    self.issuer = issuer
    self.audiences = audiences
    signer = Mutex((key, JWT.keyID(of: key.publicKey)))
    self.reader = reader
    self.maxSeconds = maxSeconds
    self.extendsExpiration = extendsExpiration
  }

  /// Signs all later tokens with this key.
  package func reload(key: PrivateKey) {
    signer.withLock { $0 = (key, JWT.keyID(of: key.publicKey)) }
  }

  /// The request with its token.
  ///
  /// - request: completed and checked by the rules of its kind.
  /// - namespace, name: of the service account, by the path.
  package func response(
    _ request: JSONValue, namespace: String, name: String, now: Timestamp
  ) async throws(APIStatus) -> JSONValue {
    try checkName(request, namespace, name)
    let account = try await existing("serviceaccounts", namespace, name)
    guard request.uid.isEmpty || exactly(request.uid, account.uid) else {
      throw .conflict(
        GroupResource(group: "authentication.k8s.io", resource: "TokenRequest"), name,
        "the UID in the token request (\(request.uid)) does not match the UID of the service account "
          + "(\(account.uid))")
    }
    var response = request
    var seconds = request["spec"]?["expirationSeconds"]?.int64 ?? 3600
    if let maxSeconds { seconds = min(seconds, maxSeconds) }
    var meant = request.strings(at: "spec", "audiences")
    if meant.isEmpty { meant = audiences }
    var claims: JSONValue = ["namespace": .string(namespace)]
    let isOfPod = try await bind(&claims, request["spec"]?["boundObjectRef"], namespace, name)
    claims["serviceaccount"] = Self.reference(account)
    var lifetime = seconds
    if extendsExpiration, isOfPod, seconds == Self.defaultOfKubelets, meant.allSatisfy({ audiences.has($0) })
    {
      lifetime = Self.extended
      claims["warnafter"] = .number(JSONNumber(Int(now.adding(seconds: seconds).seconds)))
    }
    let subject = ServiceAccountName(namespace: namespace, name: name)
    response.set("metadata", "name", to: .string(name))
    response.set("metadata", "namespace", to: .string(namespace))
    response.set("metadata", "uid", to: .string(account.uid))
    response.set("metadata", "creationTimestamp", to: .string(now.text))
    response.set("spec", "audiences", to: .strings(meant))
    response.set("spec", "expirationSeconds", to: .number(JSONNumber(Int(seconds))))
    response["status"] = [
      "token": .string(try sign(claims, subject, meant, now, lifetime)),
      "expirationTimestamp": .string(now.adding(seconds: seconds).text),
    ]
    return response
  }

  private func sign(
    _ own: JSONValue, _ subject: ServiceAccountName, _ audiences: [String], _ now: Timestamp,
    _ lifetime: Int64
  ) throws(APIStatus) -> String {
    let start = JSONValue.number(JSONNumber(Int(now.seconds)))
    let id = SecureRandom.uuid()
    let claims: JSONValue = [
      "aud": .strings(audiences), "exp": .number(JSONNumber(Int(now.adding(seconds: lifetime).seconds))),
      "iat": start, "iss": .string(issuer), "jti": .string(id), "kubernetes.io": own,
      "nbf": start, "sub": .string(subject.userName),
    ]
    let (key, keyID) = signer.withLock { $0 }
    do {
      let token = try JWT.sign(claims: claims.encoded(), key: key, keyID: keyID)
      // Each use of the token is logged with the same ID (KEP-4193).
      RequestNotes.current?.annotate("authentication.kubernetes.io/issued-credential-id", "JTI=" + id)
      return token
    } catch {
      throw .internalError("failed to generate token: \(error)")
    }
  }

  /// A request may name its service account again, but no other.
  private func checkName(_ request: JSONValue, _ namespace: String, _ name: String) throws(APIStatus) {
    let metadata = FieldPath("metadata")
    for (field, given, wanted) in [
      ("name", request.name, name), ("namespace", request.namespace, namespace),
    ] where !given.isEmpty && !exactly(given, wanted) {
      throw .invalid(
        kind: GroupKind(group: "authentication.k8s.io", kind: "TokenRequest"), name: name,
        errors: [
          .invalid(
            metadata.child(field), .string(given), "must match the service account \(field) if specified")
        ])
    }
  }

  /// Puts the object that the token shall live with into the claims; true for a pod.
  private func bind(
    _ claims: inout JSONValue, _ reference: JSONValue?, _ namespace: String, _ account: String
  ) async throws(APIStatus) -> Bool {
    guard let reference, !reference.isNull else { return false }
    let apiVersion = reference.apiVersion.split(separator: "/", omittingEmptySubsequences: false)
    let group = apiVersion.count > 1 ? String(apiVersion[0]) : ""
    let kind = reference.kind
    let name = reference.string(at: "name")
    let object: JSONValue
    switch (group, kind) {
    case ("", "Pod"):
      object = try await existing("pods", namespace, name)
      guard exactly(object.string(at: "spec", "serviceAccountName"), account) else {
        throw .badRequest(
          "cannot bind token for serviceaccount \(goQuoted(account)) to pod running with different "
            + "serviceaccount name.")
      }
      let node = object.string(at: "spec", "nodeName")
      if !node.isEmpty { claims["node"] = try await nodeReference(node) }
      claims["pod"] = Self.reference(object)
    case ("", "Node"):
      object = try await existing("nodes", "", name)
      claims["node"] = Self.reference(object)
    case ("", "Secret"):
      object = try await existing("secrets", namespace, name)
      claims["secret"] = Self.reference(object)
    default:
      let version = apiVersion.last.map(String.init) ?? ""
      throw .badRequest("cannot bind token to object of type \(group)/\(version), Kind=\(kind)")
    }
    let uid = reference.string(at: "uid")
    guard uid.isEmpty || exactly(uid, object.uid) else {
      throw .conflict(
        GroupResource(group: group, resource: kind), name,
        "the UID in the bound object reference (\(uid)) does not match the UID in record. The object might "
          + "have been deleted and then recreated")
    }
    return kind == "Pod"
  }

  /// A node that isn't there is still named, without its UID.
  private func nodeReference(_ name: String) async throws(APIStatus) -> JSONValue {
    let nodes = GroupResource(group: "", resource: "nodes")
    var node = try await reader.object(nodes, namespace: "", name: name, isNewest: false)
    if node == nil { node = try await reader.object(nodes, namespace: "", name: name, isNewest: true) }
    return node.map(Self.reference) ?? ["name": .string(name)]
  }

  private func existing(_ resource: String, _ namespace: String, _ name: String) async throws(APIStatus)
    -> JSONValue
  {
    let resource = GroupResource(group: "", resource: resource)
    guard let object = try await reader.object(resource, namespace: namespace, name: name, isNewest: true)
    else {
      throw .notFound(resource, name)
    }
    return object
  }

  private static func reference(_ object: JSONValue) -> JSONValue {
    ["name": .string(object.name), "uid": .string(object.uid)]
  }
}
