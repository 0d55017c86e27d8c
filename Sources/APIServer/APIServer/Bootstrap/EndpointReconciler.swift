internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Logging
internal import PKI
internal import Registry
internal import TLS

/// Publishes this API server in the endpoints of the Service `kubernetes`, removes failed ones from them, and
/// renews its identity Lease.
struct EndpointReconciler: Sendable {
  let components: ServerComponents
  let options: APIServerOptions
  let credentials: CredentialsController
  let writer: SystemWriter
  let logger: Logger

  private static let endpoints = GroupVersionResource(group: "", version: "v1", resource: "endpoints")
  private static let slices = GroupVersionResource(
    group: "discovery.k8s.io", version: "v1", resource: "endpointslices")
  private static let leases = GroupVersionResource(
    group: "coordination.k8s.io", version: "v1", resource: "leases")
  private static let leaseKind = GroupVersionKind(group: "", version: "v1", kind: "Endpoints")
  private static let retryPause = Duration.milliseconds(200)

  private var prefix: [UInt8] { Array("\(options.storePrefix)/\(KubernetesEndpoints.leasePrefix)".utf8) }

  /// Runs until the task is cancelled, and then withdraws this server.
  func run() async {
    // Pods cannot reach a loopback address, and endpoints cannot name one.
    guard let address = IPAddress(options.advertisedAddress), !address.isLoopback else {
      logger.notice(
        """
        the kubernetes Service gets no endpoint for a loopback address; \
        set --advertise-address to an address that nodes can reach
        """,
        metadata: ["address": "\(options.advertisedAddress)"])
      return await renewIdentity {}
    }
    let server = KubernetesEndpoints.Server(address: address, port: options.port)
    let key = prefix + server.key.utf8
    let (changes, trigger) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    await withDiscardingTaskGroup { group in
      // Its rounds also restore endpoints that somebody has changed.
      group.addTask { await renewIdentity { trigger.yield() } }
      group.addTask {
        await watchServers(ownKey: key) { mayBeDeleted in
          if mayBeDeleted { components.servers.recordOwnDeletion() }
          trigger.yield()
        }
      }
      group.addTask {
        for await _ in components.servers.failures.stream { await removeFailedServers(ownKey: key) }
      }
      group.addTask { for await _ in components.servers.withdrawals.stream { trigger.yield() } }
      var holder = Task { await hold(key, server) }
      for await _ in changes {
        let isWritten = await succeeds("write the endpoints") { () async throws(APIStatus) in
          let entries = try await storedServers()
          components.servers.include(entries, own: server)
          if components.servers.givesUpLease(of: entries.first { $0.server == server }) {
            holder.cancel()
            holder = Task { await hold(key, server) }
          }
          try await write(entries)
        }
        if !isWritten {
          try? await Task.sleep(for: Self.retryPause)
          trigger.yield()
        }
      }
      holder.cancel()
      await holder.value
    }
    await Task.detached {
      guard let there = try? await components.store.get(key).object else { return }
      _ = try? await components.store.delete(key, at: there.modRevision)
      try? await write(storedServers())
    }.value
  }

  private func renewIdentity(then renewed: () -> Void) async {
    // It goes into a label, which takes no colons.
    let host = options.advertisedAddress.split(separator: ":").joined(separator: "-")
    let identity = IdentityLease(
      identity: "\(options.advertisedAddress):\(options.port)", host: host, run: SecureRandom.uuid())
    while !Task.isCancelled {
      let served = credentials.current.serving.value.chain.first?.alternativeNames ?? AlternativeNames()
      let names = served.dns + served.addresses.compactMap { IPAddress(bytes: $0)?.text }
      let isRenewed = await succeeds("renew the identity Lease") { () async throws(APIStatus) in
        try await writer.put(Self.leases, namespace: "kube-system", name: identity.name) { existing in
          identity.renewed(existing, names: names, now: SystemClock.now())
        }
      }
      renewed()
      try? await Task.sleep(for: isRenewed ? .seconds(IdentityLease.renewalSeconds) : Self.retryPause)
    }
  }

  private static func encoded(_ entry: JSONValue) -> [UInt8] {
    guard let type = Schema.shared.type(of: leaseKind),
      let value = try? Protobuf.envelope(entry, kind: leaseKind, type: type)
    else { preconditionFailure("an Endpoints can be encoded") }
    return value
  }

  /// Keeps this server's key in the store, and writes it only while the server may join. Renewals write nothing.
  private func hold(_ key: [UInt8], _ server: KubernetesEndpoints.Server) async {
    let value = Self.encoded(server.lease)
    while !Task.isCancelled {
      if components.servers.mayJoin {
        try? await components.store.hold(key, value: value, seconds: KubernetesEndpoints.leaseSeconds)
      }
      try? await Task.sleep(for: Self.retryPause)
    }
  }

  /// What fails here stays due, and is tried again.
  private func removeFailedServers(ownKey: [UInt8]) async {
    guard let entries = try? await storedServers() else { return }
    for removal in components.servers.removals(among: entries) {
      let (server, conditions) = (removal.server, removal.conditions)
      let write = StoreWrite(
        key: prefix + server.key.utf8, value: removal.cuts ? Self.encoded(server.failureReport) : nil,
        modRevision: conditions.replacedRevision, ttl: removal.cuts ? KubernetesEndpoints.reportSeconds : nil)
      let condition = WriteCondition(key: ownKey, modRevision: conditions.ownRevision)
      guard case .done = try? await components.store.commit(write, if: condition) else { continue }
      logger.notice(
        removal.cuts
          ? "an API server has not recovered; its connections from pods are reset"
          : "an API server is silent or unfit; pods now use the others",
        metadata: ["endpoint": "\(server.endpoint)"])
    }
  }

  private func watchServers(ownKey: [UInt8], _ changed: (_ mayBeDeleted: Bool) -> Void) async {
    var isFirst = true
    while !Task.isCancelled {
      let store = components.store
      if let revision = try? await store.currentRevision(),
        let watch = try? await store.watch(prefix: prefix, after: revision)
      {
        defer { watch.cancel() }
        changed(!isFirst)
        isFirst = false
        while let event = try? await watch.next() {
          guard case .changes(let changes, _) = event else { continue }
          changed(changes.contains { $0.kind == .delete && $0.object.key == ownKey })
        }
      }
      try? await Task.sleep(for: Self.retryPause)
    }
  }

  private func storedServers() async throws(APIStatus) -> [ServerEntry] {
    guard let codec = writer.handlers.current[Self.endpoints]?.registry.codec else { return [] }
    let stored: [StoredObject]
    do {
      stored = try await components.store.page(prefix: prefix, from: nil, limit: 0, revision: 0).objects
    } catch {
      throw error.status
    }
    return stored.compactMap { object in
      (try? codec.decode(object)).flatMap { ServerEntry($0, modRevision: object.modRevision) }
    }
  }

  private func write(_ entries: [ServerEntry]) async throws(APIStatus) {
    guard let wanted = KubernetesEndpoints(entries) else { return }
    for name in wanted.sliceNames {
      try await writer.put(Self.slices, namespace: "default", name: name) {
        wanted.slice(named: name, existing: $0)
      }
    }
    let present = try await CachedObjectReader(writer.handlers)
      .objects(
        Self.slices.groupResource, namespace: "default", isNewest: false,
        namePrefix: KubernetesEndpoints.name + "-")
    for slice in present.filter(wanted.isObsolete) {
      try await writer.delete(Self.slices, namespace: "default", name: slice.name)
    }
    try await writer.put(Self.endpoints, namespace: "default", name: KubernetesEndpoints.name) {
      wanted.endpoints(existing: $0)
    }
  }

  private func succeeds(_ purpose: String, _ body: () async throws(APIStatus) -> Void) async -> Bool {
    do {
      try await body()
      return true
    } catch {
      logger.debug("failed to \(purpose)", metadata: ["error": "\(error.message)"])
      return false
    }
  }
}
