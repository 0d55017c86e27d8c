import EtcdAPI
import EtcdClient
import HTTP2
import NIOCore
import SwiftProtobuf
import TestSupport
import Testing

@testable import KubeStorage

@Suite struct WatchLinkTests {
  private let cluster = ScriptedCluster(members: 3) { $0.watchBufferBytes = 150 }
  private let watch: any StoreWatch

  init() throws { watch = try cluster.start { try await $0.watch(prefix: [1], after: 10) }.get() }

  private var stream: ScriptedCluster.Call { get throws { try cluster.call("Watch") } }
  private var progressRequests: Int? { (try? stream)?.sent.count { $0 == StoreRequests.progress } }

  private func next() -> VirtualTask<String> { cluster.time.start { try await watch.next().text } }
  private func requestProgress() { cluster.time.start { await watch.requestProgress() } }

  private func tellVersion(_ version: String = "3.6.0") throws {
    try cluster.call("Status").respond(Etcdserverpb_StatusResponse.with { $0.version = version })
  }

  @Test(arguments: ["failure", "garbage", "cancellation", "avoidance"])
  func `it resumes at another member after the last complete revision`(cause: String) throws {
    let (first, event) = (try stream.accept(), next())
    first.change(keyValue([1], at: 12))
    first.notify { ($0.fragment, $0.events) = (true, [.with { $0.kv.modRevision = 13 }]) }
    #expect(try stream === first)

    switch cause {
    case "failure": first.end(.unavailable)
    case "garbage": first.stream(ByteBuffer(bytes: [0xFF]))
    case "cancellation": first.notify { $0.canceled = true }
    default: cluster.avoid(first.member)
    }

    #expect(try stream.member != first.member && stream.watch.startRevision == 13)
    #expect(try Array(stream.watch.key) == [1] && !stream.watch.prevKv)
    try stream.accept().change(keyValue([1], at: 13))
    #expect([event.value, next().value] == ["[12] to 12", "[13] to 13"])
  }

  @Test(arguments: ["change", "progress", "move"]) func `streams that fail in a row are delayed until a`(
    success: String
  ) throws {
    for _ in 0..<2 { try stream.end(.unavailable) }
    #expect(cluster.open.isEmpty)
    cluster.time.advance(by: .milliseconds(20))

    if success == "change" { try stream.accept().change(keyValue([1], at: 12)) }
    if success == "progress" { try stream.accept().progress(12, isRequested: false) }
    if success == "move" { cluster.avoid(try stream.member) } else { try stream.end(.unavailable) }

    #expect(cluster.open.count == 1)
  }

  @Test func `a learner is left alone`() throws {
    let member = try stream.member

    try stream.end(.unavailable, "etcdserver: rpc not supported for learner")

    #expect(cluster.connections.filter { !$0.isUsable }.map(\.member) == [member])
  }

  @Test(arguments: [
    StoreFailure.cancelled, .compacted(oldest: 15), .refused("denied"), .refused("six times"),
  ])
  func `an end is final, and frees the watch`(failure: StoreFailure) throws {
    let event = next()

    switch failure {
    case .cancelled: watch.cancel()
    case .compacted: try stream.notify { ($0.canceled, $0.compactRevision) = (true, 15) }
    case .refused("denied"): try stream.end(.permissionDenied, "denied")
    default:
      for _ in 0..<6 {
        cluster.time.advance(by: .seconds(1))
        try stream.notify { ($0.canceled, $0.cancelReason) = (true, "six times") }
      }
    }

    #expect(event.failure == failure && cluster.open.isEmpty && cluster.time.timers == [])
  }

  @Test func `a watch that is dropped closes its stream and is freed`() throws {
    watch.cancel()
    let reader = cluster.start { try await $0.watch(prefix: [], after: 1).next() }
    weak let link = try stream.receiver
    #expect(try Array(stream.watch.key) == [0])

    reader.cancel()

    #expect(cluster.open.isEmpty && link == nil)
  }

  @Test(arguments: [true, false]) func `a full mailbox closes the stream until it is read`(isCancelled: Bool)
    throws
  {
    try stream.accept().change(keyValue([1], at: 11))
    try stream.change(keyValue([1], at: 12))
    #expect(cluster.open.isEmpty)
    if isCancelled { watch.cancel() }

    #expect(next().value == "[11, 12] to 12")

    #expect(try cluster.open.map { try $0.watch.startRevision } == (isCancelled ? [] : [13]))
  }

  @Test func `it waits for a connection only until it ends, and then takes none`() throws {
    let link = try #require(try stream.receiver as? WatchLink)
    let refusal = CallFailure(GRPCStatus(.unavailable), isSurelyUndone: true)
    #expect(link.waits(after: refusal))

    watch.cancel()
    cluster.time.run()
    link.begin(on: cluster.connections[0], endpoint: 0)

    #expect(!link.waits(after: refusal) && link.location == nil && cluster.open.isEmpty)
  }

  @Test func `progress is requested once the watch exists, and every 100 ms until it comes`() throws {
    requestProgress()
    try stream.progress(11)
    #expect(progressRequests == 0)
    try stream.accept()
    try tellVersion()
    requestProgress()
    let event = next()

    cluster.time.advance(by: .milliseconds(200))
    #expect(progressRequests == 3)
    try stream.progress(15)
    cluster.time.advance(by: .seconds(1))

    #expect(event.value == "progress 15" && progressRequests == 3 && cluster.open.count == 1)
  }

  @Test func `requests that come while one is under way share the next`() throws {
    try stream.accept()
    for _ in 0..<3 { requestProgress() }
    try tellVersion()
    try stream.progress(11, isRequested: false)
    #expect(progressRequests == 1 && next().value == "progress 11")
    cluster.time.advance(by: .milliseconds(50))

    try stream.progress(15)

    #expect(progressRequests == 2)
    cluster.time.advance(by: .milliseconds(99))
    #expect(progressRequests == 2 && next().value == "progress 15")
  }

  @Test(arguments: [
    ("3.4.30", 250), ("3.4.31", 0), ("3.5.12", 250), ("3.5.13-rc.0", 0), ("3.6.0", 0), ("4.0.0", 0),
    ("3.3.99", 250), ("3.6", 250),
  ])
  func `progress waits for the member's version, and then for the changes that an old one sends late`(
    version: String, delay: Int
  ) throws {
    let event = next()
    requestProgress()
    try stream.accept().progress(15)
    #expect(event.isWaiting)

    try tellVersion(version)

    #expect(event.isWaiting == (delay > 0))
    cluster.time.advance(by: .milliseconds(delay))
    #expect(event.value == "progress 15")
  }

  @Test(arguments: [nil, "3.5.0"]) func `progress that was not yet trusted is lost with its stream`(
    version: String?
  ) throws {
    let event = next()
    requestProgress()
    try stream.accept().progress(15)
    if let version { try tellVersion(version) }

    try stream.end(.unavailable)
    if version == nil { try tellVersion() }
    try stream.accept()
    try tellVersion()
    cluster.time.advance(by: .seconds(1))

    #expect(event.isWaiting)
  }

  @Test(arguments: [true, false]) func `delayed progress does not pass the changes that came meanwhile`(
    isFragment: Bool
  ) throws {
    requestProgress()
    try stream.accept().progress(15)
    try tellVersion("3.5.0")

    try stream.notify {
      ($0.fragment, $0.events) = (isFragment, [.with { $0.kv.modRevision = isFragment ? 15 : 16 }])
    }
    cluster.time.advance(by: .seconds(1))

    if !isFragment { #expect(next().value == "[16] to 16") }
    #expect(next().isWaiting)
  }
}
