import BackupFile
import EtcdAPI
import Foundation
import SwiftProtobuf
import Testing

@testable import Archive

@Suite final class ChangeBufferTests {
  private var buffer = ChangeBuffer(clusterID: 1, after: HistoryPoint(revision: 10))

  init() throws { _ = try buffer.resume() }

  /// Revision 11 is an anchor.
  @discardableResult
  private func receive(_ revisions: [Int64], _ edit: (inout Etcdserverpb_WatchResponse) -> Void = { _ in })
    throws -> ChangeBuffer.Ending?
  {
    var response = Etcdserverpb_WatchResponse()
    response.header.clusterID = 1
    (response.header.memberID, response.header.revision, response.watchID) = (7, 30, 7)
    response.events = revisions.map { revision in
      .with {
        ($0.type, $0.kv.modRevision, $0.kv.lease) = (revision == 11 ? .put : .delete, revision, 7)
        $0.kv.key = Data(ArchiveStatus.key.utf8)
        $0.kv.version = 7
      }
    }
    edit(&response)
    return (try response.serializedBytes() as [UInt8]).withUnsafeBytes { buffer.receive($0) }
  }

  private func take() throws -> [Int64] {
    let taken = buffer.take()
    #expect(taken.leases == [7])
    return try Etcdserverpb_WatchResponse(serializedBytes: taken.responses).events.map(\.kv.modRevision)
  }

  @Test func `a transaction in fragments is never split`() throws {
    try receive([11, 11])
    try receive([12]) { $0.fragment = true }
    #expect(try take() == [11, 11])

    try receive([12, 13])
    #expect(try take() == [12, 12, 13])
  }

  @Test func `a new watch repeats what was incomplete`() throws {
    try receive([11])
    try receive([12, 13]) { $0.fragment = true }

    buffer.disconnect()
    #expect(try buffer.resume() == 11)
    try receive([11, 12])
    #expect(try take() == [11, 12])
  }

  @Test(arguments: [[11, 12, 13], [11, 12, 13, 14]] as [[Int64]])
  func `a new connection that shows other writes since the anchor adds nothing`(revisions: [Int64]) throws {
    try receive([11, 12, 13])
    buffer.disconnect()
    _ = try buffer.resume()

    #expect(try receive(revisions) { $0.events[1].kv.key = Data([1]) } == .diverged)
    #expect(try take() == [11, 12, 13])
  }

  @Test(arguments: [([10], 1), ([12], 1), ([11, 13], 1), ([11], 2)] as [([Int64], UInt64)])
  func `events out of order or of another cluster are refused`(revisions: [Int64], cluster: UInt64) throws {
    #expect(try receive(revisions) { $0.header.clusterID = cluster } != nil)
    #expect(buffer.completeCount == 0)
    #expect(try buffer.resume() == 11)
  }

  @Test(
    arguments: [
      (20, "", .lost(through: 20)), (20, "response limit", .lost(through: 20)),
      (0, "over the response limit", .lost(through: 30)), (0, "denied", .failed("denied")),
      (.max - 1, "", .lost(through: .max - 1)), (.max, "", .failed("")),
    ] as [(Int64, String, ChangeBuffer.Ending)])
  func `a canceled watch loses revisions only if they are compacted or too large`(
    compacted: Int64, reason: String, expected: ChangeBuffer.Ending
  ) throws {
    let ending = try receive([]) {
      ($0.canceled, $0.compactRevision, $0.cancelReason) = (true, compacted, reason)
    }

    #expect(ending == expected && buffer.state == .disconnected)
  }

  @Test(arguments: [[], [13, 14]] as [[Int64]])
  func `a new connection is verified once it has repeated the whole last revision`(new: [Int64]) throws {
    try receive([11, 12, 12])
    buffer.disconnect()
    _ = try buffer.resume()

    try receive([11])
    try receive([12]) { $0.fragment = true }
    #expect(buffer.state == .verifying && buffer.end.revision == 12)

    try receive([12] + new)
    #expect(buffer.state == .following)
    #expect(try take() == [11, 12, 12] + new)
  }

  @Test func `a new connection cannot continue revisions without an anchor`() throws {
    try receive([11]) { $0.events[0].type = .delete }

    buffer.disconnect()

    #expect(throws: ChangeBuffer.Ending.lost(through: 11)) { try self.buffer.resume() }
  }

  @Test(arguments: [true, false])
  func `a lease stays for the next segment only if a fragment may need it`(isFragment: Bool) throws {
    try receive([11])
    try receive([12]) { $0.fragment = isFragment }
    _ = buffer.take()

    try receive([13]) { $0.events[0].kv.lease = 0 }

    #expect(buffer.take().leases == (isFragment ? [7] : []))
  }

  @Test func `a full buffer ends the watch and loses nothing`() throws {
    let message = try ScriptedArchive().response(11, 11, size: ChangeBuffer.maxBytes)

    #expect(message.withUnsafeBytes { buffer.receive($0) } == .full)
    #expect(try buffer.resume() == 12)
  }
}
