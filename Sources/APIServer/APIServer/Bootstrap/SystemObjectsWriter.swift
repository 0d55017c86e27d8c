internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import ServiceAllocation
internal import TLS

/// Creates the objects that every cluster has, where they are missing.
struct SystemObjectsWriter: Sendable {
  let components: ServerComponents
  let credentials: CredentialsController

  /// - trustsCache: for the periodic check, which notices a deletion in its next round if the cache lags.
  func write(trustsCache: Bool = false) async throws(APIStatus) {
    let (options, writer) = (components.context.options, components.context.writer)
    try await components.allocator.ensureDefaults()
    let system = SystemObjects.Options(serviceRanges: options.serviceRanges, securePort: options.port)
    var left = SystemObjects.all(system, now: SystemClock.now())[...]
    // Objects refer only to those of earlier resources.
    while let resource = left.first?.resource {
      let objects = left.prefix { $0.resource == resource }.map(\.object)
      left.removeFirst(objects.count)
      try await SystemWriter.concurrently(objects) { (object) async throws(APIStatus) in
        try await writer.create(resource, object, trustsCache: trustsCache)
      }
    }
    let current = credentials.current
    let authentication = PublishedAuthentication(
      clientCAs: current.clientCA.value.certificates,
      requestHeaderCAs: current.requestHeaderCA.value.certificates,
      requestHeader: options.access.requestHeader)
    // If another server creates the ConfigMap at the same moment, the second round adds to that one.
    for _ in 0..<2 {
      try await writer.put(
        GroupVersionResource(group: "", version: "v1", resource: "configmaps"),
        namespace: PublishedAuthentication.namespace, name: PublishedAuthentication.name
      ) { authentication.merged(into: $0, now: SystemClock.now().seconds) }
    }
  }
}
