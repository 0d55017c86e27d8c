import EtcdAPI
import Foundation
import HTTP2
import NIOCore
import NIOEmbedded
import SwiftProtobuf
import Synchronization
import Testing

@testable import EtcdClient

private final class LongCall: PendingCall, CallReceiver {
  let avoidedEndpoint: Int? = nil

  func begin(on connection: any ClientConnection, endpoint: Int) {
    _ = connection.start(path: RPC.Watch.watch.path, metadata: Headers(), timeout: nil, receiver: self)
  }
  func waits(after failure: CallFailure) -> Bool { true }
  func received(_ message: ByteBuffer) {}
  func ended(_ status: GRPCStatus) {}
}

@Suite struct LoopClientTests {
  private func ask(
    _ client: LoopClient, _ kind: RetryPolicy.Kind, _ heard: @escaping (String) -> Void
  ) {
    client.call(RPC.KV.put, ByteBuffer(string: "?"), kind: kind) { result in
      switch result {
      case .success(let bytes): heard(String(buffer: bytes))
      case .failure(let failure): heard("failed: \(failure)\(failure.isSurelyUndone ? " (undone)" : "")")
      }
    }
  }

  @Test func `An abandoned member loses all its connections, and the next call goes to another`() {
    let cluster = FakeCluster()
    cluster.callLimit = 2
    let client = cluster.client("a", "b", strategy: .sticky)
    for _ in 0..<3 { client.dispatch(LongCall()) }
    let used = cluster.opened.filter { !$0.calls.isEmpty }

    client.abandon(0)
    ask(client, .write) { _ in }

    #expect(used.map(\.isUsable) == [false, false])
    #expect(cluster.connections["b"]?.calls.map(\.summary) == ["Put -"])
    client.shutdown()
  }

  @Test func `Watches beyond the stream limit get further connections, and leave room for calls`() {
    let cluster = FakeCluster()
    cluster.callLimit = 4
    let client = cluster.client("a")

    for _ in 0..<9 { client.dispatch(LongCall()) }
    ask(client, .write) { _ in }

    #expect(cluster.opened.map(\.openCalls) == [3, 4, 3])
    #expect(cluster.opened[0].calls.last?.summary == "Put -")
    client.shutdown()
    #expect(cluster.opened.allSatisfy { !$0.isUsable })
  }

  @Test func `A further connection that is refused is reported once, and retried`() {
    let cluster = FakeCluster()
    let warnings = Mutex<[String]>([])
    cluster.callLimit = 2
    cluster.warn = { message in warnings.withLock { $0.append(message) } }
    let client = cluster.client("a")
    client.dispatch(LongCall())
    cluster.refusing = ["a"]

    for _ in 0..<2 { client.dispatch(LongCall()) }
    cluster.refusing = []
    cluster.loop.advanceTime(to: .now() + .seconds(1))

    #expect(warnings.withLock { $0 }.map { $0.contains("a:2379 refuses") } == [true])
    #expect(cluster.opened.map(\.openCalls) == [1, 2])
    client.shutdown()
  }

  @Test func `A read on a connection that breaks is answered by another member`() throws {
    let cluster = FakeCluster()
    let client = cluster.client("a", "b")
    var heard: [String] = []
    ask(client, .read) { heard.append($0) }
    try #require(cluster.connections["a"]).lose()
    try #require(cluster.connections["b"]).answer(0, "from b")
    #expect(heard == ["from b"])
  }

  @Test func `A write on a connection that breaks fails, since it may have been done`() throws {
    let cluster = FakeCluster()
    let client = cluster.client("a", "b")
    var heard: [String] = []
    ask(client, .write) { heard.append($0) }
    try #require(cluster.connections["a"]).lose()
    #expect(heard == ["failed: unavailable: connection closed"])
    #expect(cluster.connections["b"] == nil)
  }

  @Test func `A write that the member surely didn't take goes to another`() throws {
    let cluster = FakeCluster()
    let client = cluster.client("a", "b", strategy: .roundRobin)
    var heard: [String] = []
    ask(client, .write) { heard.append($0) }
    let goingAway = GRPCStatus(.unavailable, "goes away", isUnprocessed: true)
    let first = try #require(cluster.connections["a"])
    first.isUsable = false
    first.calls[0].receiver.ended(goingAway)
    try #require(cluster.connections["b"]).answer(0, "from b")
    #expect(heard == ["from b"])
  }

  @Test func `A member that refuses connections is passed over`() throws {
    let cluster = FakeCluster()
    cluster.refusing = ["a"]
    let client = cluster.client("a", "b")
    var heard: [String] = []
    ask(client, .write) { heard.append($0) }
    try #require(cluster.connections["b"]).answer(0, "from b")
    #expect(heard == ["from b"])
  }

  @Test func `With one try, a refusal by all is told at once`() {
    let cluster = FakeCluster()
    cluster.refusing = ["a", "b"]
    let client = cluster.client("a", "b", maxTries: 1)
    var heard: [String] = []
    ask(client, .write) { heard.append($0) }
    #expect(heard == ["failed: unavailable: b:2379 refuses (undone)"])
  }

  @Test func `A watch moves to another member and goes on where it was`() throws {
    let cluster = FakeCluster()
    let client = cluster.client("a", "b")
    var revisions: [Int64] = []
    let watch = WatchCall(client, WatchOptions(key: Data("k".utf8))) { output in
      if case .events(_, let revision) = output { revisions.append(revision) }
    }
    watch.start()
    let first = try #require(cluster.connections["a"])
    first.calls[0].receiver.received(
      response {
        $0.created = true; $0.header.revision = 4
      })
    first.calls[0].receiver.received(response { $0.events = [.with { $0.kv.modRevision = 6 }] })
    first.lose()
    cluster.loop.advanceTime(by: .seconds(1))

    let second = try #require(cluster.connections["b"])
    let request = try Etcdserverpb_WatchRequest(
      serializedBytes: Array(second.calls[0].sent[0].readableBytesView))
    #expect(request.createRequest.startRevision == 7)
    second.calls[0].receiver.received(
      response {
        $0.created = true; $0.header.revision = 9
      })
    second.calls[0].receiver.received(response { $0.events = [.with { $0.kv.modRevision = 8 }] })
    #expect(revisions == [6, 8])
  }

  @Test(arguments: [
    (GRPCStatus.Code.failedPrecondition, "rpc not supported for learner"), (.dataLoss, "corrupt cluster"),
    (.unavailable, "the member has been permanently removed from the cluster"),
  ])
  func `A pinned client leaves a member that cannot serve`(code: GRPCStatus.Code, message: String) throws {
    let cluster = FakeCluster()
    var heard: [String] = []
    ask(cluster.client("a", "b"), .write) { heard.append($0) }
    try #require(cluster.connections["a"]).refuse(0, code, message)
    try #require(cluster.connections["b"]).answer(0, "from b")
    #expect(heard == ["from b"])
  }

  @Test func `Calls that find their token stale share one new token and are repeated`() throws {
    let cluster = FakeCluster()
    cluster.credentials = Credentials(user: "u", password: "p")
    let client = cluster.client("a", maxTries: 1)
    var heard: [String] = []
    for _ in 0..<2 { ask(client, .write) { heard.append($0) } }
    let member = try #require(cluster.connections["a"])

    member.grant(0, token: "old")
    member.refuse(1, .unauthenticated, "invalid auth token")
    member.grant(3, token: "new")
    member.refuse(2, .invalidArgument, "revision of auth store is old")
    for index in 4...5 { member.answer(index, "done") }

    let expected = ["Authenticate -", "Put old", "Put old", "Authenticate -", "Put new", "Put new"]
    #expect(member.calls.map(\.summary) == expected && heard == ["done", "done"])
  }

  @Test func `A watch that is refused once authentication is enabled logs in and goes on`() throws {
    let cluster = FakeCluster()
    cluster.credentials = Credentials(user: "u", password: "p")
    WatchCall(cluster.client("a"), WatchOptions(key: Data("k".utf8))) { Issue.record("\($0)") }.start()
    let member = try #require(cluster.connections["a"])

    member.refuse(0, .failedPrecondition, "authentication is not enabled")
    member.calls[1].receiver.received(
      response { ($0.canceled, $0.cancelReason) = (true, "rpc error: desc = etcdserver: user name is empty") }
    )
    member.calls[1].receiver.ended(GRPCStatus(.cancelled))
    cluster.loop.run()
    member.grant(2, token: "t")

    #expect(member.calls.map(\.summary) == ["Authenticate -", "Watch -", "Authenticate -", "Watch t"])
  }

  @Test func `A wrong password fails the call without another attempt`() throws {
    let cluster = FakeCluster()
    cluster.credentials = Credentials(user: "u", password: "p")
    var heard: [String] = []
    ask(cluster.client("a"), .write) { heard.append($0) }
    try #require(cluster.connections["a"]).refuse(0, .invalidArgument, "authentication failed")
    #expect(heard == ["failed: invalidArgument: etcdserver: authentication failed (undone)"])
  }

  private func response(_ fill: (inout Etcdserverpb_WatchResponse) -> Void) -> ByteBuffer {
    var response = Etcdserverpb_WatchResponse()
    fill(&response)
    return ProtobufBytes.encode(response)
  }
}
