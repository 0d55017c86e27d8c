import ControllerRuntime
import HTTP
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import ComponentHost

@Suite struct RequestSenderTests {
  @Test func `a request waits until a suspension is over`() async throws {
    let cluster = FakeCluster()
    let server = try await cluster.serve()
    let config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false))
    let executor = ComponentExecutor(clientGroup.next())
    let clients = try ComponentClients(.init(name: "test", config: config), on: executor.loop)
    let sender = RequestSender(clients, executor: executor)

    let startedEarly = await executor.run {
      sender.isSuspended = { true }
      sender.send(RequestID(1), .create(ConfigMap(configMap("m"))), as: nil)
      return sender.inFlight
    }
    await executor.run {
      sender.isSuspended = { false }
      sender.startPending()
    }

    #expect(startedEarly == 0)
    try await eventually { cluster.objects("configmaps").count == 1 }
    clients.close()
    await server.drain(deadline: .now())
  }

  @Test func `a Lease and a watch pass a full queue and a spent rate limit`() async throws {
    let cluster = FakeCluster()
    let server = try await cluster.serve()
    let address = ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false)
    var options = ComponentHost.Options(name: "test", config: KubeConfig(server: address))
    options.rateLimit = (rate: 0.0001, burst: 0)
    let executor = ComponentExecutor(clientGroup.next())
    let clients = try ComponentClients(options, on: executor.loop)
    let sender = RequestSender(clients, executor: executor)
    let lease = Lease.with { ($0.metadata.namespace, $0.metadata.name) = ("kube-node-lease", "a") }
    let isListed = Mutex(false)

    await executor.run {
      for number in 1...200 { sender.send(RequestID(number), .create(ConfigMap(configMap("m"))), as: nil) }
      sender.send(RequestID(0), .create(lease), as: nil)
    }
    let watch = ObjectWatch(Subscription(ConfigMap.resource), client: clients.requests, on: executor.loop) {
      if case .replace = $0[0] { isListed.withLock { $0 = true } }
    }

    try await eventually { cluster.objects("leases").count == 1 && isListed.withLock { $0 } }
    #expect(cluster.objects("configmaps").isEmpty)
    watch.stop()
    clients.close()
    await server.drain(deadline: .now())
  }
}
