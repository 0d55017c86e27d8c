import EtcdAPI
import EtcdClient
import Foundation
import HTTP2
import NIOCore
import SwiftProtobuf
import TestSupport
import Testing

@testable import KubeStorage

/// The members of an `EtcdStore`, played by the test: it sees each call, and decides when and how that ends.
///
/// These classes need no locks, because only the test's task runs the loop.
final class ScriptedCluster: @unchecked Sendable {
  final class Call: ClientCall, @unchecked Sendable {
    /// For example "Range".
    let method: String
    let member: Int
    private(set) var sent: [ByteBuffer] = []
    private(set) var receiver: (any CallReceiver)?
    private let time: VirtualScheduler

    init(_ method: String, at member: Int, _ receiver: any CallReceiver, _ time: VirtualScheduler) {
      (self.method, self.member, self.receiver, self.time) = (method, member, receiver, time)
    }

    func send(_ message: ByteBuffer) { sent.append(message) }
    func sendLast(_ message: ByteBuffer) { send(message) }
    func halfClose() {}
    func cancel() { receiver.take()?.ended(GRPCStatus(.cancelled)) }

    func request<Request: Message>(_: Request.Type) throws -> Request {
      try ProtobufBytes.decode(Request.self, try #require(sent.first))
    }

    func stream(_ bytes: ByteBuffer) {
      time.execute { self.receiver?.received(bytes) }
      time.run()
    }

    func end(_ code: GRPCStatus.Code, _ message: String = "") {
      time.execute { self.receiver.take()?.ended(GRPCStatus(code, message)) }
      time.run()
    }

    func respond(_ message: some Message) {
      #expect(sent.count == 1)
      stream(ProtobufBytes.encode(message))
      end(.ok)
    }
  }

  final class Connection: ClientConnection {
    private let cluster: ScriptedCluster
    let member: Int
    var isUsable = true
    var onClose: ((GRPCStatus) -> Void)?

    init(_ cluster: ScriptedCluster, _ member: Int) { (self.cluster, self.member) = (cluster, member) }

    var eventLoop: any EventLoop { cluster.loop }
    var lastHeard: NIODeadline { eventLoop.now }
    var openCalls: Int { 0 }
    var callLimit: Int { .max }

    func start(path: String, metadata: Headers, timeout: TimeAmount?, receiver: any CallReceiver)
      -> any ClientCall
    {
      let call = Call(String(path.split(separator: "/")[1]), at: member, receiver, cluster.time)
      cluster.calls.append(call)
      return call
    }

    func ping(_ done: @escaping (Result<TimeAmount, GRPCStatus>) -> Void) {}
    func closeGracefully() { isUsable = false }
    func close() { isUsable = false }
  }

  private let loop = VirtualLoop()
  private var calls: [Call] = []
  private(set) var connections: [Connection] = []
  private(set) var store: EtcdStore!

  /// The store has seen revision 10.
  init(members: Int = 1, _ configure: (inout EtcdStore.Options) -> Void = { _ in }) {
    var options = EtcdStore.Options()
    // The deadlines of calls are on the real clock.
    options.timeout = .hours(1)
    configure(&options)
    let access = StoreAccess(endpoints: (0..<members).map { Endpoint(host: "127.0.0.1", port: $0) })
    store = EtcdStore(access, on: loop, options: options, warn: { Issue.record("\($0)") }) {
      endpoint, _, done in
      let connection = Connection(self, endpoint.port)
      self.connections.append(connection)
      done(.success(connection))
    }
    store.epoch.record(revision: 10)
  }

  var time: VirtualScheduler { loop.time }

  var open: [Call] {
    time.run()
    calls.removeAll { $0.receiver == nil }
    return calls
  }

  /// Returns the only open call of this method.
  func call(_ method: String, sourceLocation: SourceLocation = #_sourceLocation) throws -> Call {
    let found = open.filter { $0.method == method }
    try #require(found.count == 1, "\(method) among \(open.map(\.method))", sourceLocation: sourceLocation)
    return found[0]
  }

  /// The same for a call that comes from another thread or after a real timer.
  func eventualCall(_ method: String) async throws -> Call {
    try await eventually { open.contains { $0.method == method } }
    return try call(method)
  }

  @discardableResult
  func start<Value>(_ body: @escaping @Sendable (EtcdStore) async throws -> Value) -> VirtualTask<Value> {
    time.start { try await body(self.store) }
  }

  @discardableResult
  func create(ttl: Int64? = nil) -> VirtualTask<WriteOutcome> {
    start { try await $0.create(key("a"), value: [1], ttl: ttl) }
  }

  func avoid(_ member: Int) {
    store.lane.enter { $0.client.avoid(member, because: .stale) }
    time.run()
  }
}

extension VirtualTask {
  var failure: StoreFailure? { error as? StoreFailure }
}

func keyValue(_ key: [UInt8], _ value: [UInt8] = [], at revision: Int64 = 1) -> Mvccpb_KeyValue {
  .with { ($0.key, $0.value, $0.modRevision) = (Data(key), Data(value), revision) }
}

extension ScriptedCluster.Call {
  var range: Etcdserverpb_RangeRequest { get throws { try request(Etcdserverpb_RangeRequest.self) } }
  var transaction: Etcdserverpb_TxnRequest { get throws { try request(Etcdserverpb_TxnRequest.self) } }
  var watch: Etcdserverpb_WatchCreateRequest {
    get throws { try request(Etcdserverpb_WatchRequest.self).createRequest }
  }

  func find(_ found: [Mvccpb_KeyValue] = [], at revision: Int64, remaining: Int = 0) {
    respond(
      Etcdserverpb_RangeResponse.with {
        ($0.kvs, $0.header.revision) = (found, revision)
        ($0.count, $0.more) = (Int64(found.count + remaining), remaining > 0)
      })
  }

  func apply(at revision: Int64) {
    respond(Etcdserverpb_TxnResponse.with { ($0.succeeded, $0.header.revision) = (true, revision) })
  }

  func reject(finding found: [Mvccpb_KeyValue]) {
    var response = Etcdserverpb_TxnResponse()
    response.header.revision = 50
    response.responses = found.map { object in .with { $0.responseRange.kvs = [object] } }
    respond(response)
  }

  func grant(_ id: Int64) { respond(Etcdserverpb_LeaseGrantResponse.with { ($0.id, $0.ttl) = (id, 3600) }) }

  @discardableResult
  func notify(_ fill: (inout Etcdserverpb_WatchResponse) -> Void) -> Self {
    stream(ProtobufBytes.encode(Etcdserverpb_WatchResponse.with(fill)))
    return self
  }

  @discardableResult
  func accept() -> Self { notify { $0.created = true } }

  func change(_ objects: Mvccpb_KeyValue...) {
    notify { $0.events = objects.map { object in .with { $0.kv = object } } }
  }

  func progress(_ revision: Int64, isRequested: Bool = true) {
    notify { ($0.header.revision, $0.watchID) = (revision, isRequested ? -1 : 0) }
  }
}
