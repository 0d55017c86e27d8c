internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import PKI

/// Fills each Secret of the type `kubernetes.io/service-account-token` with a token that never expires, and deletes
/// the Secret with its ServiceAccount.
struct TokenSecretController: Reconciler {
  enum Step: Sendable {
    /// The response is the ServiceAccount of this Secret.
    case accountRead(Secret)
  }

  private static let byAccount = CacheIndex<Secret>("token-secrets-by-account") { secret in
    secret.accountKey.map { [$0.description] } ?? []
  }

  let name = "serviceaccount-token-controller"
  /// As upstream, it uses the controller manager's own credentials.
  let serviceAccount = ""
  let queueName = "serviceaccount_tokens_secret"

  private let signingKey: PrivateKey
  private let keyID: String
  private let caBundle: String
  /// Deleted Secrets that their ServiceAccount still lists.
  private var deleted: [ObjectKey: Secret] = [:]

  init(signingKey: PrivateKey, caBundle: String) {
    self.signingKey = signingKey
    self.caBundle = caBundle
    keyID = JWT.keyID(of: signingKey.publicKey)
  }

  func register(_ watches: inout Watches) {
    watches.narrow(Secret.self, fieldSelector: "type=\(Secret.tokenType)")
    watches.index(Self.byAccount)
    watches.observe(Secret.self)
    watches.watch(ServiceAccount.self) { old, new, cache in
      (new ?? old).map { cache.keys(Self.byAccount, $0.key.description) } ?? []
    }
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    guard let (old, new) = change.as(Secret.self), (new ?? old)?.accountKey != nil else { return [] }
    deleted[change.key] = new == nil ? old : nil
    return [change.key]
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    guard let secret = context.cache.get(Secret.self, key) else {
      return removeReference(to: key, in: context.cache)
    }
    guard let accountKey = secret.accountKey, !secret.isDeleting else { return ReconcilePlan() }
    if let account = context.cache.get(ServiceAccount.self, accountKey), secret.belongs(to: account) {
      return fill(secret, for: account)
    }
    // The annotation may contain any text, and no ServiceAccount has such a name.
    guard NameRules.dnsSubdomain(accountKey.name).isEmpty else { return delete(secret) }
    // The ServiceAccount may be too new for the cache.
    return .awaiting(.get(ServiceAccount.resource, accountKey), then: .accountRead(secret))
  }

  func resume(_ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext)
    -> ReconcilePlan<Step>
  {
    switch step {
    case .accountRead(let secret):
      do {
        let account = ServiceAccount(try responses.first.body())
        return secret.belongs(to: account) ? fill(secret, for: account) : delete(secret)
      } catch {
        return error.isNotFound ? delete(secret) : .retrying(after: error)
      }
    }
  }

  private func delete(_ secret: Secret) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    plan.send(.delete(secret, ifUnchanged: true))
    return plan
  }

  private func fill(_ secret: Secret, for account: ServiceAccount) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    var data = secret.data
    if !caBundle.isEmpty { data["ca.crt"] = Base64Data(Array(caBundle.utf8)) }
    if data["namespace"]?.bytes.isEmpty ?? true {
      data["namespace"] = Base64Data(Array(secret.namespace.utf8))
    }
    if data["token"]?.bytes.isEmpty ?? true {
      do {
        data["token"] = Base64Data(Array(try token(in: secret, for: account).utf8))
      } catch {
        plan.retry(because: "cannot sign a token: \(error)")
        return plan
      }
    }
    guard data != secret.data else { return plan }
    let filled = secret.with {
      $0.data = data
      $0.metadata.annotations[Secret.accountUIDAnnotation] = account.uid
    }
    plan.send(.update(filled), ignoring: { $0.isNotFound })
    return plan
  }

  /// The API server accepts the token for as long as this Secret holds it.
  private func token(in secret: Secret, for account: ServiceAccount) throws(PKIError) -> String {
    let claims: JSONValue = [
      "iss": "kubernetes/serviceaccount",
      "kubernetes.io/serviceaccount/namespace": .string(account.namespace),
      "kubernetes.io/serviceaccount/secret.name": .string(secret.name),
      "kubernetes.io/serviceaccount/service-account.name": .string(account.name),
      "kubernetes.io/serviceaccount/service-account.uid": .string(account.uid),
      "sub": .string("system:serviceaccount:\(account.namespace):\(account.name)"),
    ]
    return try JWT.sign(claims: claims.encoded(), key: signingKey, keyID: keyID)
  }

  private mutating func removeReference(to key: ObjectKey, in cache: Cache) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let secret = deleted[key],
      var account = secret.accountKey.flatMap({ cache.get(ServiceAccount.self, $0) }),
      secret.belongs(to: account), account.secrets.contains(where: { $0.name == key.name })
    else {
      deleted[key] = nil
      return plan
    }
    account.secrets.removeAll { $0.name == key.name }
    plan.send(.update(account), ignoring: { $0.isNotFound })
    // The entry is dropped once the cache shows the update.
    plan.requeue(after: .seconds(1))
    return plan
  }
}

extension Secret {
  fileprivate static let tokenType = "kubernetes.io/service-account-token"
  fileprivate static let accountUIDAnnotation = "kubernetes.io/service-account.uid"

  /// The ServiceAccount that the Secret names, or nil if it is of another type.
  fileprivate var accountKey: ObjectKey? {
    guard type == Self.tokenType else { return nil }
    return ObjectKey(namespace: namespace, name: annotations["kubernetes.io/service-account.name"] ?? "")
  }

  /// Whether the Secret was not made for an earlier ServiceAccount of the same name.
  fileprivate func belongs(to account: ServiceAccount) -> Bool {
    let uid = annotations[Self.accountUIDAnnotation] ?? ""
    return uid.isEmpty || uid == account.uid
  }
}
