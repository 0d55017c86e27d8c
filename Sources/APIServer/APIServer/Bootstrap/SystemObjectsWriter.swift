internal import KubeObject
internal import KubeSchema
internal import ServiceAllocation
internal import TLS

/// Creates the objects that every cluster has, where they are missing.
struct SystemObjectsWriter: Sendable {
  let components: ServerComponents
  let credentials: CredentialsController

  func write() async throws(APIStatus) {
    let (options, writer) = (components.context.options, components.context.writer)
    try await components.allocator.ensureDefaults()
    var system = SystemObjects.Options(serviceRanges: options.serviceRanges, securePort: options.port)
    let clientCA = credentials.current.clientCA.value
    system.clientCABundle = clientCA.pem
    for (resource, object) in SystemObjects.all(system, now: SystemClock.now()) {
      try await writer.create(resource, object)
    }
    try await writer.put(
      GroupVersionResource(group: "", version: "v1", resource: "configmaps"),
      namespace: PublishedClientCA.namespace, name: PublishedClientCA.name
    ) { existing in
      existing.flatMap {
        PublishedClientCA.merging(clientCA.certificates, into: $0, now: SystemClock.now().seconds)
      }
    }
  }
}
