import Testing

@testable import Archive

@Suite final class ChangeRecorderTests {
  private let archive: ScriptedArchive
  private var recorder: ChangeRecorder

  /// The archiver is elected at revision 12, and its watch has verified the history up to 10.
  init() throws {
    archive = try ScriptedArchive()
    recorder = ChangeRecorder(
      ArchiveLineage(origin: "", clusterID: 1, timeline: 0), term: 12,
      policy: ArchivePolicy(flush: .seconds(5), every: .zero, keep: .zero), after: archive.store[10].point)
    receive(try recorder.resume(), 10)
  }

  private func receive(_ first: Int64, _ last: Int64, size: Int? = nil) {
    _ = archive.response(first, last, size: size).withUnsafeBytes { recorder.receive($0) }
  }

  private func mark(_ revisions: Int64..., wall: Int64 = 0, uptime: Int = 0, taking seconds: Int = 0) {
    let now = ClockReading(wall: moment(wall), uptime: .seconds(uptime))
    for revision in revisions { recorder.mark(revision, readFrom: .seconds(uptime - seconds), to: now) }
  }

  private func cut(through last: Int64) -> ChangeRecorder.Cut {
    receive(recorder.buffer.end.revision + 1, last)
    var cut = recorder.cut(at: ClockReading(wall: moment(0), uptime: .zero))
    recorder.attachManifest(to: &cut)
    return cut
  }

  private func marked(through last: Int64) -> [Int64] { cut(through: last).segment.marks.map(\.revision) }

  @Test func `marks ahead of the watch are repeated in the next segment, and the others are hashed`() {
    mark(10, 11, 13, 14)

    let first = cut(through: 13)

    #expect(first.marks.map(\.revision) == [10, 11, 13])
    #expect(HashBudget.revisions(of: first) == [13, 11])
    #expect(marked(through: 15) == [14])
  }

  @Test func `a disconnection ends the session, and drops the marks that the watch has not reached`() throws {
    let session = recorder.session
    mark(10, 11)

    recorder.disconnect()
    mark(12)
    let first = try recorder.resume()
    mark(13)
    receive(first, 10)
    mark(14)

    #expect(recorder.session != session)
    #expect(marked(through: 15) == [10, 14])
  }

  @Test func `a full buffer keeps the session, and its watch goes on without repeating`() throws {
    let session = recorder.session

    receive(11, 11, size: ChangeBuffer.maxBytes)

    #expect(recorder.session == session)
    #expect(try recorder.resume() == 12)
  }

  @Test func `lost revisions are skipped with their marks`() throws {
    mark(10, 15)

    recorder.skip(through: 20)

    #expect(try recorder.resume() == 21)
    #expect(marked(through: 21).isEmpty)
  }

  @Test func `a slow read leaves no mark, and the marks of a segment are limited`() {
    mark(10, taking: 3)
    mark(11, taking: 2)
    #expect(marked(through: 11) == [11])

    for _ in 0...3600 { mark(12) }
    #expect(marked(through: 12).count == 3600)
  }

  @Test(
    arguments: [(13, [10, 13]), (12, [10, 13, 12]), (10, [10, 13, 10]), (9, [10, 9])] as [(Int64, [Int64])])
  func `a step back of the clock always shows in the marks`(wall: Int64, times: [Int64]) {
    mark(10, wall: 10)
    mark(11, wall: wall, uptime: 3)

    #expect(cut(through: 11).segment.marks.map(\.time) == times.map(moment))
  }

  @Test func `a new manifest stops the marks until a cut, and is repeated beyond the election`() {
    recorder.observe(manifest: [1], after: 10)
    mark(11)

    let segments = (11...14).map { cut(through: $0).segment }

    #expect(segments.map(\.manifest) == [[1], [1], [1], []])
    #expect(segments[0].marks.isEmpty)
  }

  @Test(arguments: ["nothing", "time", "size", "manifest"])
  func `a cut is due by time, by size or for a new manifest`(cause: String) {
    _ = cut(through: 11)

    receive(12, 12, size: cause == "size" ? ChangeBuffer.segmentBytes : nil)
    if cause == "manifest" { recorder.observe(manifest: [1], after: 12) }

    #expect(recorder.isCutDue(at: .seconds(cause == "time" ? 5 : 4)) == (cause != "nothing"))
  }
}
