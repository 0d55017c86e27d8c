internal import Bytes
package import ComponentConfig
internal import KubeObject
internal import KubeSchema

/// The file of `--encryption-provider-config`: which providers protect which resources.
///
/// No error quotes a value, since any of them may be a misplaced secret.
package struct EncryptionConfiguration: Sendable {
  package typealias Failure = ConfigurationFieldError

  private static let everything = GroupResource(group: "*", resource: "*")

  /// A resource of `*` stands for its whole group.
  private var rules: [GroupResource: ProviderList] = [:]
  /// Their names are unique.
  private(set) var kmsSettings: [KMSSettings] = []

  /// A configuration that encrypts nothing.
  package init() {}

  package init(parsing bytes: [UInt8]) throws(Failure) {
    try read(ConfigurationField(file: bytes, hasSecrets: true))
  }

  var isEmpty: Bool { rules.isEmpty }

  func providers(of resource: GroupResource) -> ProviderList {
    rules[resource] ?? rules[GroupResource(group: resource.group, resource: "*")] ?? rules[Self.everything]
      ?? .identity
  }

  private mutating func read(_ root: ConfigurationField) throws(Failure) {
    try root.allow(["apiVersion", "kind", "resources"])
    _ = try root["apiVersion"].required(root["apiVersion"].choice(["apiserver.config.k8s.io/v1", "v1"]))
    _ = try root["kind"].required(root["kind"].choice(["EncryptionConfiguration", "EncryptionConfig"]))
    for entry in try Self.elements(root["resources"]) {
      try entry.allow(["resources", "providers"])
      var providers: [ProviderList.Provider] = []
      for provider in try Self.elements(entry["providers"]) { providers += try read(provider: provider) }
      var listed: [GroupResource] = []
      for field in try Self.elements(entry["resources"]) {
        let resource = try Self.resource(field)
        guard !listed.contains(where: { Self.overlap($0, resource) }) else {
          throw field.failure("overlaps another resource of this list")
        }
        guard rules[GroupResource(group: resource.group, resource: "*")] == nil, rules[Self.everything] == nil
        else { throw field.failure("is masked by an earlier wildcard; move it before that") }
        listed.append(resource)
        rules[resource] = ProviderList((rules[resource]?.providers ?? []) + providers)
      }
    }
  }

  private static func elements(_ field: ConfigurationField) throws(Failure) -> [ConfigurationField] {
    let elements = try field.elements()
    guard !elements.isEmpty else { throw field.failure("needs at least one entry") }
    return elements
  }

  private static func overlap(_ one: GroupResource, _ other: GroupResource) -> Bool {
    one == other || one == everything || other == everything
      || (one.group == other.group && (one.resource == "*" || other.resource == "*"))
  }

  private static func resource(_ field: ConfigurationField) throws(Failure) -> GroupResource {
    let text = try field.required(field.string())
    let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let resource = GroupResource(group: parts.count > 1 ? parts[1] : "", resource: parts[0])
    let problem: String? =
      switch (resource.resource, resource.group) {
      case _ where text == "*": "use '*.' for the core group, or '*.*' for all groups"
      case _ where resource.resource.isEmpty || text.contains(where: \.isUppercase):
        "must be a resource in lower case, such as secrets or deployments.apps"
      case ("apiserveripinfo", ""), ("serviceipallocations", ""), ("servicenodeportallocations", ""):
        "has no REST API, and cannot be encrypted"
      case (_, "events.k8s.io"): "events are stored in the core group; use 'events'"
      case (_, "extensions"): "the group extensions has been removed"
      case (let name, "*") where name != "*": "one resource cannot be encrypted across groups"
      case _ where !canExist(resource):
        "names no resource, so nothing would be encrypted; use the plural and the group, as in secrets or deployments.apps"
      default: nil
      }
    if let problem { throw field.failure(problem) }
    return resource
  }

  /// The group of a custom resource has a dot, so all resources of the other groups are known.
  private static func canExist(_ resource: GroupResource) -> Bool {
    let isWildcard = resource.resource == "*"
    if resource.group.contains(".") {
      return NameRules.dnsSubdomain(resource.group).isEmpty
        && (isWildcard || NameRules.dnsLabel(resource.resource).isEmpty)
    }
    return resource == everything
      || Schema.shared.resources.contains {
        $0.group == resource.group && (isWildcard || $0.resource == resource.resource)
      }
  }

  private mutating func read(provider field: ConfigurationField) throws(Failure) -> [ProviderList.Provider] {
    let names = EncryptionKey.Cipher.allCases.map(\.rawValue) + ["kms", "identity"]
    try field.allow(names)
    let given = names.filter { field[$0].isPresent }
    guard given.count == 1 else {
      throw field.failure("needs exactly one of aescbc, aesgcm, secretbox, kms and 'identity: {}'")
    }
    let provider = field[given[0]]
    if given[0] == "kms" {
      let settings = try KMSSettings(provider)
      guard !kmsSettings.contains(where: { $0.name == settings.name }) else {
        throw provider["name"].failure("is also the name of an earlier KMS provider; names must be unique")
      }
      kmsSettings.append(settings)
      return [.kms(settings)]
    }
    guard let cipher = EncryptionKey.Cipher(rawValue: given[0]) else {
      try provider.allow([])
      return [.identity]
    }
    try provider.allow(["keys"])
    return try Self.elements(provider["keys"]).map { key throws(Failure) in
      .key(try Self.key(key, of: cipher))
    }
  }

  private static func key(_ field: ConfigurationField, of cipher: EncryptionKey.Cipher) throws(Failure)
    -> EncryptionKey
  {
    try field.allow(["name", "secret"])
    guard let name = try field["name"].string(), !name.isEmpty else {
      throw field["name"].failure("is required")
    }
    let text = try field["secret"].required(field["secret"].string())
    // Go's decoder skips line breaks, which a block scalar ends with.
    guard let secret = Base64.decode(text.utf8.filter { $0 != 0x0A && $0 != 0x0D }) else {
      throw field["secret"].failure("must be base64; make one with: head -c 32 /dev/urandom | base64")
    }
    guard cipher.keyLengths.contains(secret.count) else {
      let lengths = cipher.keyLengths.map(String.init).joined(separator: " or ")
      throw field["secret"].failure("has \(secret.count) bytes, but \(cipher.rawValue) needs \(lengths)")
    }
    return EncryptionKey(cipher, name: name, secret: secret)
  }
}
