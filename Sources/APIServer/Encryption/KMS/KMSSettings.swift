internal import ComponentConfig

/// A `kms` provider of the configuration file.
struct KMSSettings: Hashable, Sendable {
  /// The longest path that the gRPC client connects to.
  private static let maxSocketBytes = 103

  let name: String
  /// A path, or `@` and a name in Linux's abstract namespace.
  let socket: String
  let timeout: Duration
  /// What the provider's stored values begin with.
  let prefix: [UInt8]

  init(name: String, socket: String, timeout: Duration) {
    self.name = name
    self.socket = socket
    self.timeout = timeout
    prefix = Array("k8s:enc:kms:v2:\(name):".utf8)
  }

  init(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    try field.allow(["apiVersion", "name", "endpoint", "timeout", "cachesize"])
    guard try field["apiVersion"].choice(["v1", "v2"]) == "v2" else {
      throw field["apiVersion"].failure(
        "must be v2. KMS v1, which is the default, is not supported; "
          + "let kube-apiserver rewrite its objects with another provider first")
    }
    guard !field["cachesize"].isPresent else { throw field["cachesize"].failure("is not supported in v2") }
    guard let name = try field["name"].string(), !name.isEmpty else {
      throw field["name"].failure("is required")
    }
    guard !name.utf8.contains(UInt8(ascii: ":")) else { throw field["name"].failure("must not contain ':'") }
    self.init(
      name: name, socket: try Self.socket(field["endpoint"]),
      timeout: try field["timeout"].duration() ?? .seconds(3))
  }

  private static func socket(_ field: ConfigurationField) throws(ConfigurationFieldError) -> String {
    let endpoint = try field.required(field.string())
    var path = endpoint.dropFirst("unix:".count)
    // kube-apiserver ignores the host of the URL.
    if path.hasPrefix("//") { path = path.dropFirst(2).drop { $0 != "/" } }
    guard endpoint.hasPrefix("unix:"), path.hasPrefix("/"), path.count > 1,
      !path.contains(where: { "%?#\0".contains($0) })
    else { throw field.failure("must be unix:///PATH, or unix:///@NAME for an abstract socket") }
    if path.hasPrefix("/@") { path = path.dropFirst() }
    guard path.utf8.count <= maxSocketBytes else {
      throw field.failure("names a socket of more than \(maxSocketBytes) bytes")
    }
    return String(path)
  }
}
