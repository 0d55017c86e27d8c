internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import PKI

/// Publishes this API server in the endpoints of the Service `kubernetes`, and renews its identity Lease.
struct EndpointReconciler: Sendable {
  let components: ServerComponents
  let options: APIServerOptions
  let writer: SystemWriter
  let logger: Logger

  private static let endpoints = GroupVersionResource(group: "", version: "v1", resource: "endpoints")
  private static let slices = GroupVersionResource(
    group: "discovery.k8s.io", version: "v1", resource: "endpointslices")
  private static let leases = GroupVersionResource(
    group: "coordination.k8s.io", version: "v1", resource: "leases")
  private static let leaseKind = GroupVersionKind(group: "", version: "v1", kind: "Endpoints")

  /// Pods can't reach a loopback address, and endpoints can't name one.
  private var isReachable: Bool {
    !options.advertisedAddress.hasPrefix("127.") && options.advertisedAddress != "::1"
  }

  /// Until the task is cancelled; the replica's own mark goes then.
  func run() async {
    // It goes into a label, which takes no colons.
    let host = options.advertisedAddress.split(separator: ":").joined(separator: "-")
    let identity = IdentityLease(
      identity: "\(options.advertisedAddress):\(options.port)", host: host,
      run: SecureRandom.uuid())
    if !isReachable {
      logger.notice(
        """
        the kubernetes Service gets no endpoint for a loopback address; \
        set --advertise-address to an address that nodes can reach
        """,
        metadata: ["address": "\(options.advertisedAddress)"])
    }
    var generation = 1
    var pause = Duration.milliseconds(200)
    while !Task.isCancelled {
      do throws(APIStatus) {
        try await writer.put(Self.leases, namespace: "kube-system", name: identity.name) { existing in
          identity.renewed(existing, now: SystemClock.now())
        }
        if isReachable {
          try await renewMark(generation)
          try await writeEndpoints(try await livingAddresses())
        }
        generation += 1
        pause = .seconds(KubernetesEndpoints.renewalSeconds)
      } catch {
        logger.debug("failed to renew the API server lease", metadata: ["error": "\(error.message)"])
      }
      try? await Task.sleep(for: pause)
    }
    if isReachable { await Task.detached { await removeMark() }.value }
  }

  private var markPrefix: [UInt8] { Array("\(options.storePrefix)/\(KubernetesEndpoints.leasePrefix)".utf8) }
  private var markKey: [UInt8] { markPrefix + Array(options.advertisedAddress.utf8) }

  private func renewMark(_ generation: Int) async throws(APIStatus) {
    guard let type = Schema.shared.type(of: Self.leaseKind) else { return }
    let mark = KubernetesEndpoints.lease(address: options.advertisedAddress, generation: generation)
    guard let value = try? Protobuf.envelope(mark, kind: Self.leaseKind, type: type) else { return }
    do throws(StoreFailure) {
      let ttl = KubernetesEndpoints.leaseSeconds
      if let there = try await components.store.get(markKey).object {
        _ = try await components.store.update(markKey, value: value, at: there.modRevision, ttl: ttl)
      } else {
        _ = try await components.store.create(markKey, value: value, ttl: ttl)
      }
    } catch {
      throw error.status
    }
  }

  private func removeMark() async {
    guard let there = try? await components.store.get(markKey).object else { return }
    _ = try? await components.store.delete(markKey, at: there.modRevision)
    if let left = try? await livingAddresses() { try? await writeEndpoints(left) }
  }

  private func livingAddresses() async throws(APIStatus) -> [String] {
    do throws(StoreFailure) {
      let marks = try await components.store.page(prefix: markPrefix, from: nil, limit: 0, revision: 0)
        .objects
      return marks.map { String(decoding: $0.key.dropFirst(markPrefix.count), as: UTF8.self) }
    } catch {
      throw error.status
    }
  }

  private func writeEndpoints(_ addresses: [String]) async throws(APIStatus) {
    let port = options.port
    try await writer.put(Self.endpoints, namespace: "default", name: "kubernetes") { existing in
      KubernetesEndpoints.endpoints(addresses: addresses, port: port, existing: existing)
    }
    try await writer.put(Self.slices, namespace: "default", name: "kubernetes") { existing in
      KubernetesEndpoints.slice(addresses: addresses, port: port, existing: existing)
    }
  }
}
