import Foundation
import Testing

@testable import Member

/// A power cut may undo any change to a directory that has not been synced since.
@Suite struct DirectorySyncTests {
  /// Returns what `body` does in the directory: `+NAME`, `-NAME`, `sync`, or `sync:NAME` for a subdirectory.
  /// inotify reports no syncs, so a directory counts as synced if it is opened and not listed.
  private func steps(in directory: String, _ body: () throws -> Void) throws -> String {
    let queue = inotify_init1(O_NONBLOCK | O_CLOEXEC)
    defer { close(queue) }
    let (added, removed) = (IN_CREATE | IN_MOVED_TO, IN_DELETE | IN_MOVED_FROM)
    // Closes are watched because the kernel merges equal events that follow each other.
    let watched = added | removed | IN_OPEN | IN_ACCESS | IN_CLOSE_NOWRITE
    try #require(inotify_add_watch(queue, directory, UInt32(watched)) >= 0)
    try body()

    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    let count = max(0, read(queue, &buffer, buffer.count))
    var (rest, steps, previous) = (buffer[..<count], [String](), Int32(0))
    while !rest.isEmpty {
      let event = rest.withUnsafeBytes { $0.loadUnaligned(as: inotify_event.self) }
      let text = rest.dropFirst(MemoryLayout<inotify_event>.size).prefix(Int(event.len))
      let (name, mask) = (String(decoding: text.prefix { $0 != 0 }, as: UTF8.self), Int32(event.mask))
      if mask & added != 0 { steps.append("+" + name) }
      if mask & removed != 0 { steps.append("-" + name) }
      if mask == IN_OPEN | IN_ISDIR { steps.append(name.isEmpty ? "sync" : "sync:" + name) }
      if mask == IN_ACCESS | IN_ISDIR, previous == IN_OPEN | IN_ISDIR { steps.removeLast() }
      (rest, previous) = (rest[text.endIndex...], mask)
    }
    return steps.joined(separator: " ")
  }

  private func expect(
    _ expected: String, in directory: String, at place: SourceLocation = #_sourceLocation,
    _ body: () throws -> Void
  ) throws {
    let found = try steps(in: directory, body)
    #expect(found == expected, sourceLocation: place)
  }

  @Test func `markers and the identity are durable before anything relies on them`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.kill()
      var options = cluster.options
      options.forcesNewCluster = true
      let folder = cluster.folder
      mkdir(folder + "/damage.new", 0o700)

      let forcing = try steps(in: folder) { try ForcedCluster.prepare(options, on: cluster.platform) }

      #expect(forcing.hasSuffix("+identity sync +cluster-forced sync"))
      try expect("-cluster-forced sync", in: folder) {
        try ForcedCluster.prepare(cluster.options, on: cluster.platform)
      }
      try expect("sync", in: folder) { _ = try options.readIdentity() }
      try expect("+suspect sync", in: folder) { Suspicion.write("", in: folder) }
      try expect("-suspect sync", in: folder) { try Suspicion.remove(in: folder) }
      try expect("+downgrade sync", in: folder) { try DowngradeMarker.write(in: folder) }
      try expect("+damage sync", in: folder) { Quarantine.note("", in: folder, options.logger) }
    }
  }

  @Test func `each step of a quarantine is durable before the next, and its marker is written once`() throws {
    try MemberFixture.with { cluster in
      let (folder, target) = (cluster.folder, "damaged-19700101T000000Z")
      for path in ["", "/log", "/" + target] { mkdir(folder + path, 0o700) }
      try Quarantine.note("noted", in: folder)

      try expect("+\(target)-2 sync -log sync:\(target)-2 sync +identity -damage sync", in: folder) {
        _ = try Quarantine.quarantine(
          directory: folder, because: "", at: 0, moveLog: { try Quarantine.move(folder + "/log", to: $0) },
          replaceIdentity: { close(creat(folder + "/identity", 0o600)) })
      }
    }
  }

  @Test func `the marker of a restore is durable for as long as incomplete data may be`() throws {
    try MemberFixture.with { cluster in
      let data = RestoredData(directory: cluster.folder + "/a")
      for path in [cluster.folder, data.directory] { mkdir(path, 0o700) }

      try expect("+restoring sync +keyspace sync", in: data.directory) { _ = try data.begin() }
      close(creat(data.directory + "/identity.new", 0o600))
      try expect("-keyspace -identity.new sync -restoring sync", in: data.directory, data.rollBack)
      try expect("sync:a sync sync:a", in: cluster.folder) { _ = try data.begin() }
    }
  }
}
