internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// One pass over a namespace, which deletes its contents and finds out what remains. It advances in rounds of
/// concurrent requests. Pods come first and alone, so that what they use outlives them (KEP-5080).
///
/// Invariant: each resource is in `waiting`, in `active`, or accounted for in `remains`.
struct NamespaceSweep: Sendable {
  private enum Phase: Sendable {
    /// Looks whether there is anything to delete.
    case finding(Listing)
    case deleting([APIRequest])
    /// Lists what has survived its deletion.
    case counting(Listing)
  }

  private struct Listing: Sendable {
    var items: [ObjectMeta] = []
    var continuation = ""
  }

  private static let pageSize = 500

  private let namespace: String
  private let deletedAt: Timestamp
  private var active: [(resource: DiscoveredResource, phase: Phase)] = []
  private var waiting: [DiscoveredResource]
  private(set) var remains = NamespaceRemains()

  init(_ namespace: String, deletedAt: Timestamp, discovery: Discovery) {
    self.namespace = namespace
    self.deletedAt = deletedAt
    waiting = discovery.preferred.filter { $0.isNamespaced && $0.verbs.isSuperset(of: ["delete", "list"]) }
    remains.failedToDiscover(discovery.stale)
    start { $0.resource.groupResource == Pod.resource.groupResource }
    if active.isEmpty { start { _ in true } }
  }

  /// The requests of the current round. There are none when the pass is complete.
  var requests: [APIRequest] { active.flatMap { requests(for: $0.resource, in: $0.phase) } }

  /// Takes the responses to `requests`, in their order.
  mutating func advance(with responses: [APIResponse], at now: Timestamp) {
    var rest = responses[...]
    var next: [(resource: DiscoveredResource, phase: Phase)] = []
    for (resource, phase) in active {
      let own = rest.prefix(requests(for: resource, in: phase).count)
      rest = rest.dropFirst(own.count)
      do {
        if let phase = try self.phase(after: phase, of: resource, own, at: now) {
          next.append((resource, phase))
        }
      } catch {
        // A resource that has gone away, or that cannot do this after all, holds nothing up.
        if !error.isNotFound, error.code != 405 { remains.failed(error.message) }
      }
    }
    active = next
    if active.isEmpty, remains.isEmpty { start { _ in true } }
  }

  private mutating func start(_ isDue: (DiscoveredResource) -> Bool) {
    active = waiting.filter(isDue).map { ($0, .finding(Listing())) }
    waiting.removeAll(where: isDue)
  }

  private func requests(for found: DiscoveredResource, in phase: Phase) -> [APIRequest] {
    func page(_ listing: Listing, limit: Int) -> [APIRequest] {
      var options = ListOptions(limit: limit)
      options.onlyMetadata = true
      options.continuation = listing.continuation
      var request = APIRequest.list(found.resource, namespace: namespace, options)
      request.onlyMetadata = true
      return [request]
    }
    switch phase {
    case .finding(let listing): return page(listing, limit: found.deletesCollections ? 1 : Self.pageSize)
    case .deleting(let requests): return requests
    case .counting(let listing): return page(listing, limit: Self.pageSize)
    }
  }

  /// Returns nil when the resource is done.
  private mutating func phase(
    after phase: Phase, of found: DiscoveredResource, _ responses: ArraySlice<APIResponse>, at now: Timestamp
  ) throws(APIStatus) -> Phase? {
    switch phase {
    case .finding(let listing):
      let listing = try Self.extended(listing, by: responses.first)
      if listing.items.isEmpty { return listing.continuation.isEmpty ? nil : .finding(listing) }
      guard found.deletesCollections || listing.continuation.isEmpty else { return .finding(listing) }
      return .deleting(deletions(of: listing.items, in: found))
    case .deleting:
      for case .failure(let error) in responses where !error.isNotFound && !error.isConflict { throw error }
      return .counting(Listing())
    case .counting(let listing):
      let listing = try Self.extended(listing, by: responses.first)
      guard listing.continuation.isEmpty else { return .counting(listing) }
      let elapsed = Int(clamping: now.seconds - deletedAt.seconds)
      remains.add(found.resource, listing.items, in: namespace, elapsed: elapsed)
      return nil
    }
  }

  private func deletions(of items: [ObjectMeta], in found: DiscoveredResource) -> [APIRequest] {
    guard found.deletesCollections else {
      return items.map {
        .delete(
          found.resource, ObjectKey(namespace: namespace, name: $0.name),
          DeleteOptions(propagation: .background, uid: $0.uid))
      }
    }
    var request = APIRequest.deleteCollection(
      found.resource, namespace: namespace, ListOptions(), DeleteOptions(propagation: .background))
    request.onlyMetadata = true
    return [request]
  }

  private static func extended(_ listing: Listing, by response: APIResponse?) throws(APIStatus) -> Listing {
    let page = try response.body()
    // Thousands of objects may be held until the last page, so each keeps only what is read later.
    let items = page.array(at: "items").map { item in
      let metadata = Unstructured(item).metadata
      return ObjectMeta.with {
        $0.name = metadata.name
        $0.uid = metadata.uid
        $0.finalizers = metadata.finalizers
        $0.deletionGracePeriodSeconds = metadata.deletionGracePeriodSeconds
      }
    }
    return Listing(items: listing.items + items, continuation: page.string(at: "metadata", "continue"))
  }
}

extension DiscoveredResource {
  fileprivate var deletesCollections: Bool { verbs.contains("deletecollection") }
}
