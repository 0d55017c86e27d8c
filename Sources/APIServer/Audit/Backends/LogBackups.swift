internal import Glibc
internal import HTTP
internal import Host
internal import KubeObject
internal import SystemPackage

/// The rotated files of an audit log. They have kube-apiserver's names: `audit-2026-01-02T15-04-05.000.log`.
struct LogBackups: Sendable {
  private let options: AuditLog.Options
  private let directory: FilePath
  private let prefix: String
  private let suffix: String

  init(_ options: AuditLog.Options) {
    let path = FilePath(options.path)
    self.options = options
    directory = path.removingLastComponent()
    prefix = (path.stem ?? "") + "-"
    suffix = path.extension.map { "." + $0 } ?? ""
  }

  func path(at time: Timestamp) -> String {
    let stamp: [Character] = time.microText.dropLast(4).map { $0 == ":" ? "-" : $0 }
    return directory.appending("\(prefix)\(String(stamp))\(suffix)").string
  }

  /// Divides the backups among `names` into those to keep and those that are too old or too many.
  func plan(_ names: [String], now: Timestamp) -> (kept: [String], expired: [String]) {
    let backups = names.sorted(by: >).compactMap { name in time(of: name).map { (name: name, time: $0) } }
    var times: Set<Timestamp> = []
    var plan: (kept: [String], expired: [String]) = ([], [])
    for (name, time) in backups {
      // A backup whose compression was interrupted has two files.
      times.insert(time)
      let isSurplus = options.maxBackups > 0 && times.count > options.maxBackups
      let isOld = options.maxAgeDays > 0 && (now.seconds - time.seconds) / 86_400 >= options.maxAgeDays
      if isSurplus || isOld { plan.expired.append(name) } else { plan.kept.append(name) }
    }
    return plan
  }

  func cleanUp(now: Timestamp) throws {
    let (kept, expired) = plan(try names(), now: now)
    for name in expired where unlink(directory.appending(name).string) != 0 { throw Errno(rawValue: errno) }
    for name in kept where options.compresses && !name.hasSuffix(".gz") {
      try Self.compress(directory.appending(name).string)
    }
  }

  private func time(of name: String) -> Timestamp? {
    let name = name.hasSuffix(suffix + ".gz") ? name.dropLast(3) : name[...]
    guard name.hasPrefix(prefix), name.hasSuffix(suffix) else { return nil }
    let stamp = name.dropFirst(prefix.count).dropLast(suffix.count)
    guard stamp.count == 23 else { return nil }
    return Timestamp(
      rfc3339: stamp.prefix(11) + String(stamp.dropFirst(11).map { $0 == "-" ? ":" : $0 }) + "Z")
  }

  private func names() throws -> [String] {
    try Directories.names(in: directory.isEmpty ? "." : directory.string)
  }

  private static func compress(_ path: String) throws {
    let source = try FileDescriptor.open(path, .readOnly, options: .closeOnExec)
    defer { try? source.close() }
    let target = try FileDescriptor.open(
      path + ".gz", .writeOnly, options: [.create, .truncate, .closeOnExec], permissions: .ownerReadWrite)
    defer { try? target.close() }
    let gzip = GzipStream()
    var buffer = [UInt8](repeating: 0, count: 1 << 20)
    var count = 0
    repeat {
      count = try buffer.withUnsafeMutableBytes { try source.read(into: $0) }
      guard let bytes = gzip.add(Array(buffer[..<count]), finishing: count == 0) else { throw Errno.ioError }
      try target.writeAll(bytes)
    } while count > 0
    guard fsync(target.rawValue) == 0, unlink(path) == 0 else { throw Errno(rawValue: errno) }
  }
}
