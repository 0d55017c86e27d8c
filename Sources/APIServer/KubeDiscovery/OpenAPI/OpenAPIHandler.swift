internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import PKI
internal import Synchronization

/// Answers for `/openapi`. Documents are made when they are asked for, and forgotten soon after: an index
/// tells their hashes, by which clients keep them.
final class OpenAPIHandler: Sendable {
  private enum Form: String {
    case json = "application/json"
    case protobuf2 = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf"
    case protobuf3 = "application/com.github.proto-openapi.spec.v3.v1.0+protobuf"

    /// The name that clients have asked by since before it was found to be no valid one.
    var oldName: String { rawValue.replacing(".v1.0+", with: "@v1.0+") }
  }

  private typealias KeyedPart = (key: String, part: OpenAPIDocument.Part)

  private struct Known {
    /// What the document was made of.
    let versions: [ServedCatalog.Version]
    let fragments: [OpenAPIFragment]
    let hash: String

    func holds(for document: OpenAPIDocument) -> Bool {
      let versions = document.versions
      return fragments == document.fragments && versions.count == self.versions.count
        && zip(versions, self.versions).allSatisfy { $0.isLike($1) }
    }
  }

  private struct State {
    /// By document. Making all of them takes a tenth of a second, so it is done once.
    var hashes: [String: Known] = [:]
    /// The last document that was sent, for the clients that come together with the first.
    var recent: (name: String, body: [UInt8], compressed: DiscoveryResponse.CompressedBody)?
    /// How often `recent` was set.
    var uses = 0
  }

  private static let keepingTime = Duration.seconds(10)

  private let state = Mutex(State())
  private let serverVersion: String

  init(serverVersion: String) { self.serverVersion = serverVersion }

  /// - steps: of the path, after `openapi`.
  /// - wantedHash: of the document, by the address that the index gave.
  func response(
    _ steps: [String], wantedHash: String?, _ accepted: AcceptedTypes, known: String,
    in catalog: ServedCatalog, _ aggregated: AggregatedAPIs
  ) throws(APIStatus) -> DiscoveryResponse? {
    let parts = Self.parts(catalog, aggregated)
    // A hash retains the schemas that it was made of, so those of deleted CRDs must go.
    let keys = Set(parts.map(\.key))
    state.withLock { state in
      state.hashes = state.hashes.filter { keys.contains($0.key) || $0.key.hasPrefix("v2 ") }
    }
    switch steps.first {
    case "v2" where steps.count == 1:
      let form = try choose(accepted, .protobuf2)
      let document = OpenAPIDocument(
        edition: .v2, serverVersion: serverVersion, parts: parts.map(\.part),
        fragments: aggregated.entries.compactMap(\.remote?.openAPIV2))
      let hash = hash(of: document, key: "v2 " + form.rawValue, form)
      return response(document, hash, form, known)
    case "v3" where steps.count == 1: return index(parts, aggregated)
    case "v3":
      let key = steps.dropFirst().joined(separator: "/")
      guard let part = parts.first(where: { $0.key == key })?.part else { return nil }
      let form = try choose(accepted, .protobuf3)
      let document = OpenAPIDocument(edition: .v3, serverVersion: serverVersion, parts: [part])
      let hash = hash(of: document, key: key, .json)
      var response = response(document, hash, form, known)
      // Upstream sends a client with an old hash to the new address. Of several replicas one may be behind
      // the others and send it back, so here it gets what there is, and isn't told to keep it.
      if hash == wantedHash { response.cacheControl = "public, immutable, max-age=31536000" }
      return response
    default: return nil
    }
  }

  private func choose(_ accepted: AcceptedTypes, _ protobuf: Form) throws(APIStatus) -> Form {
    for choice in accepted.choices {
      if choice.takes(Form.json.rawValue) { return .json }
      if choice.takes(protobuf.rawValue) || choice.takes(protobuf.oldName) { return protobuf }
    }
    throw .notAcceptable([Form.json.rawValue, protobuf.rawValue])
  }

  private func response(
    _ document: OpenAPIDocument, _ hash: String, _ form: Form, _ known: String
  ) -> DiscoveryResponse {
    var response = DiscoveryResponse(contentType: form.rawValue, tag: "\"\(hash)\"", body: []).unless(known)
    if response.code == 304 { return response }
    let name = hash + form.rawValue
    let recent = state.withLock { $0.recent }
    if let recent, recent.name == name {
      response.body = recent.body
      response.compressed = recent.compressed
    } else {
      response.body = Self.bytes(of: document, form)
      keep(response.body, name, response.compressed)
    }
    return response
  }

  private static func bytes(of document: OpenAPIDocument, _ form: Form) -> [UInt8] {
    form == .json ? document.json() : document.protobuf()
  }

  private func keep(_ body: [UInt8], _ name: String, _ compressed: DiscoveryResponse.CompressedBody = .init())
  {
    let use = state.withLock { state in
      state.uses &+= 1
      state.recent = (name, body, compressed)
      return state.uses
    }
    Task { [weak self] in
      try? await Task.sleep(for: Self.keepingTime)
      self?.state.withLock { if $0.uses == use { $0.recent = nil } }
    }
  }

  /// - keeps: whether the document is asked for too.
  private func hash(of document: OpenAPIDocument, key: String, _ form: Form, keeps: Bool = true) -> String {
    if let known = state.withLock({ $0.hashes[key] }), known.holds(for: document) { return known.hash }
    let bytes = Self.bytes(of: document, form)
    let hash = Hex.encode(SHA256.hash(bytes)).uppercased()
    state.withLock {
      $0.hashes[key] = Known(versions: document.versions, fragments: document.fragments, hash: hash)
    }
    if keeps { keep(bytes, hash + form.rawValue) }
    return hash
  }

  /// What documents there are, with the hash of each in its address.
  private func index(_ parts: [KeyedPart], _ aggregated: AggregatedAPIs) -> DiscoveryResponse {
    let parts = parts.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
    var paths = JSONObject(minimumCapacity: parts.count)
    func add(_ key: String, _ hash: String) {
      paths[key] = ["serverRelativeURL": .string("/openapi/v3/\(key)?hash=\(hash)")]
    }
    for (key, part) in parts {
      let document = OpenAPIDocument(edition: .v3, serverVersion: serverVersion, parts: [part])
      add(key, hash(of: document, key: key, .json, keeps: false))
    }
    for entry in aggregated.entries {
      if let hash = entry.remote?.openAPIV3Hash { add("apis/" + entry.apiVersion, hash) }
    }
    let body: JSONValue = ["paths": .object(paths)]
    return DiscoveryResponse(contentType: Form.json.rawValue, body: body.encoded())
  }

  private static func parts(_ catalog: ServedCatalog, _ aggregated: AggregatedAPIs) -> [KeyedPart] {
    var parts: [KeyedPart] = [
      ("api", .listing(path: "/api/", OperationNames(group: "", version: ""), "APIVersions", "APIVersions")),
      ("apis", .listing(path: "/apis/", OperationNames(tag: "apis"), "APIVersions", "APIGroupList")),
      ("version", .listing(path: "/version/", OperationNames(tag: "version"), "CodeVersion", "Info")),
    ]
    for group in catalog.groups {
      let root = group.name.isEmpty ? "api/" : "apis/"
      let local = group.versions.filter { !aggregated.isRemote($0) }
      for version in local {
        parts.append((root + version.apiVersion, .version(version)))
      }
      let hasBuiltIn = local.contains { $0.resources.contains { $0.custom == nil } }
      guard hasBuiltIn, !group.name.isEmpty else { continue }
      let names = OperationNames(group: group.name, version: "")
      parts.append(
        (root + group.name, .listing(path: "/\(root)\(group.name)/", names, "APIGroup", "APIGroup")))
    }
    return parts
  }
}
