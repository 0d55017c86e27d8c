import EtcdAPI
import HTTP2
import NIOCore
import NIOEmbedded
import Testing

@testable import EtcdClient

@Suite final class AvoidanceTests {
  private let cluster = FakeCluster()
  private var results: [String] = []

  /// Returns a client with one call under way at its first member.
  private func start(
    _ kind: RetryPolicy.Kind, _ options: CallOptions = CallOptions()
  ) throws -> (client: LoopClient, first: FakeCluster.Connection, second: FakeCluster.Connection) {
    (cluster.timeout, cluster.gracePeriod) = (.hours(1), .hours(1))
    cluster.loop.advanceTime(by: .seconds(1))
    let client = cluster.client("a", "b", strategy: .sticky)
    call(client, kind, options)
    return (client, try #require(cluster.connections["a"]), try #require(cluster.connections["b"]))
  }

  private func call(_ client: LoopClient, _ kind: RetryPolicy.Kind, _ options: CallOptions = CallOptions()) {
    client.call(RPC.KV.txn, ByteBuffer(), kind: kind, options: options) { result in
      switch result {
      case .success(let bytes): self.results.append(String(buffer: bytes))
      case .failure(let failure): self.results.append(failure.isSurelyUndone ? "undone" : "unknown")
      }
    }
  }

  @Test(arguments: [true, false])
  func `a read is repeated elsewhere, and the first response counts`(firstWins: Bool) throws {
    let (client, first, second) = try start(.read)
    defer { client.shutdown() }
    let (winner, loser) = firstWins ? (first, second) : (second, first)

    client.avoid(0, because: .silent)
    cluster.loop.advanceTime(by: .seconds(1))
    #expect(second.calls.count == 1 && !first.calls[0].isCancelled)
    winner.answer(0, "early")
    loser.answer(0, "late")

    #expect(results == ["early"] && loser.calls[0].isCancelled)
  }

  @Test(arguments: [true, false])
  func `a repeated read fails only if both tries do`(firstFails: Bool) throws {
    let (client, first, second) = try start(.read)
    defer { client.shutdown() }
    client.avoid(0, because: .silent)

    (firstFails ? first : second).refuse(0, .resourceExhausted, "too many requests")
    (firstFails ? second : first).answer(0, "done")

    #expect(results == ["done"])
  }

  @Test func `a large write is not cut while it may still be uploading`() throws {
    let (client, first, _) = try start(.write)
    defer { client.shutdown() }
    client.call(RPC.KV.txn, ByteBuffer(repeating: 0, count: 500_000), kind: .write) { _ in }

    client.avoid(0, because: .silent)

    cluster.loop.advanceTime(by: .seconds(5))
    #expect(first.isUsable)
    cluster.loop.advanceTime(by: .seconds(2))
    #expect(!first.isUsable)
  }

  @Test func `a write outlasts a pause of its member, while new calls go elsewhere`() throws {
    let (client, first, second) = try start(.write)
    defer { client.shutdown() }

    client.avoid(0, because: .silent)
    call(client, .write)
    cluster.loop.advanceTime(by: .milliseconds(1500))
    first.answer(0, "done")

    #expect(results == ["done"] && first.isUsable && second.calls.count == 1)
  }

  @Test func `nothing moves while data arrives, and the cut comes two seconds after the last`() throws {
    let (client, first, _) = try start(.write, CallOptions(isImpatient: true))
    defer { client.shutdown() }

    for _ in 0..<200 {
      first.lastHeard = cluster.loop.now
      client.avoid(0, because: .silent)
      cluster.loop.advanceTime(by: .milliseconds(50))
    }
    #expect(results == [])
    cluster.loop.advanceTime(by: .seconds(1))
    #expect(results == ["unknown"] && first.isUsable)
    cluster.loop.advanceTime(by: .seconds(1))
    #expect(!first.isUsable)
  }

  @Test func `calls leave a stale member although it sends data`() throws {
    let (client, first, second) = try start(.read)
    defer { client.shutdown() }
    first.lastHeard = cluster.loop.now

    client.avoid(0, because: .stale)

    #expect(second.calls.count == 1)
  }

  @Test func `the last member is neither left nor cut`() throws {
    let (client, first, second) = try start(.write, CallOptions(isImpatient: true))
    defer { client.shutdown() }
    cluster.refusing = ["b"]
    second.lose()

    client.avoid(0, because: .silent)
    cluster.loop.advanceTime(by: .seconds(5))
    call(client, .write)

    #expect(results == [] && first.isUsable && first.calls.count == 2)
  }

  @Test(arguments: [true, false])
  func `a try that is under way at the timeout may succeed, but none follows it`(succeeds: Bool) throws {
    let (client, first, second) = try start(.read)
    defer { client.shutdown() }

    client.deadlines.holders[0].deadlinePassed()
    if succeeds { first.answer(0, "late") } else { first.refuse(0, .unavailable, "no leader") }

    #expect(results == [succeeds ? "late" : "undone"] && second.calls.isEmpty)
  }

  @Test func `a refused write is not sent again when its caller has gone`() throws {
    let cancellation = CallCancellation()
    let (client, first, second) = try start(.write, CallOptions(cancellation: cancellation))
    defer { client.shutdown() }

    cancellation.cancel()
    first.refuse(0, .unavailable, "no leader")

    #expect(results == ["undone"] && second.calls.isEmpty)
  }
}
