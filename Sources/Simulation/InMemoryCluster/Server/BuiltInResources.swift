internal import Catalog
internal import KubeAccess
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema

/// What all in-memory clusters of a process share, because it takes time to build and never changes.
enum BuiltInResources {
  static let catalog = ServedCatalog(
    builtIn: ServedCatalog.usual(Schema.shared.resources).map { ServedResource($0) }, custom: [])

  static let policy = BootstrapPolicy.objects + TernPolicy.controlPlane + TernPolicy.certificates

  /// The aggregated discovery documents of `/api` and `/apis`.
  static let discovery: [JSONValue] = ["/api", "/apis"].map { path in
    let handler = DiscoveryHandler(serverAddress: "127.0.0.1:6443", serverVersion: "v1.36.0")
    let accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
    guard let response = try? handler.response(path: path, accept: accept, in: catalog),
      let document = try? JSONValue.parse(response.body, limits: .stored)
    else { preconditionFailure("the built-in resources have no discovery document at \(path)") }
    return document
  }

  /// Each stored resource in the version in which it is stored, by its storage prefix.
  private static let byPrefix: [String: ServedResource] = Dictionary(
    all.filter(\.isStored).map { ($0.storagePrefix, $0) }
  ) { first, second in first.kind == first.storedAs ? first : second }

  private static let byName: [GroupResource: ServedResource] = Dictionary(
    catalog.preferred.map { ($0.groupResource, $0) }
  ) { first, _ in first }

  private static var all: [ServedResource] { catalog.groups.flatMap { $0.versions.flatMap(\.resources) } }

  static func resource(_ name: GroupResource) -> ServedResource? { byName[name] }

  /// Returns the resource that a key of the store belongs to, or nil for the allocator's own records.
  static func resource(ofKey key: String) -> ServedResource? {
    var prefix = Substring(key).utf8
    while let slash = prefix.lastIndex(of: UInt8(ascii: "/")) {
      prefix = prefix[..<slash]
      if let served = byPrefix[String(Substring(prefix))] { return served }
    }
    return nil
  }
}
