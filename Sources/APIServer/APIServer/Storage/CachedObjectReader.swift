internal import AdmissionPolicies
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import WatchCache

/// Other objects, as decisions need them, from the caches and the store of this replica.
struct CachedObjectReader: ObjectReader {
  /// Admission reads these for every pod. Each has one version, and they rarely change.
  private static let keptDecoded: Set<GroupResource> = [
    GroupResource(group: "", resource: "namespaces"), GroupResource(group: "", resource: "serviceaccounts"),
    GroupResource(group: "", resource: "limitranges"),
    GroupResource(group: "scheduling.k8s.io", resource: "priorityclasses"),
  ]
  /// A quota changes with each object that is charged to it, so its old trees would fill `DecodedObjects`.
  /// `RecentReads` holds only the latest result of a query.
  private static let keptRecent = keptDecoded.union([GroupResource(group: "", resource: "resourcequotas")])

  private let handlers: HandlerTable
  private let decoded = DecodedObjects()
  private let recent = RecentReads()

  init(_ handlers: HandlerTable) { self.handlers = handlers }

  /// Drops all that was kept of earlier reads. What is still in use is decoded again at its next read.
  func forgetReads() {
    decoded.removeAll()
    recent.removeAll()
  }

  func object(
    _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
  ) async throws(APIStatus) -> JSONValue? {
    let query = RecentReads.Query(resource: resource, namespace: namespace, name: name)
    if !isNewest, let known = recent[query] { return known.first }
    guard let handler = handlers.current.handler(resource) else { return nil }
    let key = ObjectScope(handler.served, namespace: namespace, name: name).key
    let codec = handler.registry.codec
    if isNewest {
      return try await handler.registry.storage.get(key).map { stored throws(APIStatus) in
        try codec.decode(stored, key: key)
      }
    }
    let version = Self.version(of: handler, resource)
    do throws(CacheFailure) {
      guard let found = try await handler.cache.get(Array(key.utf8), version: .any).object else {
        return nil
      }
      guard Self.keptDecoded.contains(resource) else {
        if found.valueCount > RequestWork.inlineBytes { await RequestWork.offload() }
        return try? codec.decode(found.stored, key: key)
      }
      guard let tree = try? await decoded.tree(of: found, handler) else { return nil }
      if let version { recent.keep([tree], storedBytes: found.valueCount, for: query, at: version) }
      return tree
    } catch {
      throw error.status
    }
  }

  func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] {
    if let known = recent[RecentReads.Query(resource: resource, namespace: namespace, name: nil)] {
      return known
    }
    return try await objects(resource, namespace: namespace, isNewest: false)
  }

  /// Decodes none of the rest, which for a Node has its images and managed fields.
  func labels(_ resource: GroupResource, name: String) async throws(APIStatus) -> [String: String] {
    guard let handler = handlers.current.handler(resource) else { return [:] }
    let key = Array(ObjectScope(handler.served, name: name).key.utf8)
    do throws(CacheFailure) {
      guard let found = try await handler.cache.get(key, version: .any).object else { return [:] }
      if found.valueCount > RequestWork.inlineBytes { await RequestWork.offload() }
      return found.attributes?.labels ?? [:]
    } catch {
      throw error.status
    }
  }

  /// Returns nil unless the results of reads are worth keeping.
  private static func version(of handler: ResourceHandler, _ resource: GroupResource) -> RecentReads.Version?
  {
    keptRecent.contains(resource) ? (handler.cache as? StoreCache).flatMap(RecentReads.Version.init) : nil
  }

  /// Returns those whose names begin with `namePrefix`.
  func objects(
    _ resource: GroupResource, namespace: String, isNewest: Bool, namePrefix: String = ""
  ) async throws(APIStatus) -> [JSONValue] {
    guard let handler = handlers.current.handler(resource) else { return [] }
    let scope = ObjectScope(handler.served, namespace: namespace)
    let codec = handler.registry.codec
    let version = isNewest || !namePrefix.isEmpty ? nil : Self.version(of: handler, resource)
    do throws(CacheFailure) {
      let request = ListRequest(
        scope: CacheScope(prefix: Array(scope.keyPrefix.utf8)), version: isNewest ? .consistent : .any)
      let prefix = Array((scope.keyPrefix + namePrefix).utf8)
      let found = try await handler.cache.list(request).items.filter { $0.key.starts(with: prefix) }
      let storedBytes = found.reduce(0) { $0 + $1.valueCount }
      if storedBytes > RequestWork.inlineBytes { await RequestWork.offload() }
      var trees: [JSONValue] = []
      if Self.keptDecoded.contains(resource) {
        for object in found {
          if let tree = try? await decoded.tree(of: object, handler) { trees.append(tree) }
        }
      } else {
        trees = found.compactMap { try? codec.decode($0.stored) }
      }
      if let version {
        let query = RecentReads.Query(resource: resource, namespace: namespace, name: nil)
        recent.keep(trees, storedBytes: storedBytes, for: query, at: version)
      }
      return trees
    } catch {
      throw error.status
    }
  }
}

extension CachedObjectReader: ParameterSource {
  func resource(of kind: GroupVersionKind) -> ServedResource? {
    handlers.current.catalog.resource(of: kind).flatMap { $0.isStored ? $0 : nil }
  }

  func parameters(_ scope: ObjectScope, _ selector: LabelSelector) async throws(APIStatus) -> [JSONValue] {
    guard let handler = handlers.current[scope.served.name] else { throw .noSuchPath }
    let found: [CachedObject]
    do throws(CacheFailure) {
      if scope.name.isEmpty {
        var selected = CacheScope(prefix: Array(scope.keyPrefix.utf8))
        selected.matches = { attributes in selector.matches { attributes.labels[$0] } }
        found = try await handler.cache.list(ListRequest(scope: selected, version: .any)).items
      } else {
        found = try await handler.cache.get(Array(scope.key.utf8), version: .any).object.map { [$0] } ?? []
      }
    } catch {
      throw error.status
    }
    var parameters: [JSONValue] = []
    for object in found { parameters.append(try await decoded.tree(of: object, handler)) }
    return parameters
  }
}
