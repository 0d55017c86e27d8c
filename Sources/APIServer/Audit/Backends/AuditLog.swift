internal import Glibc
internal import Host
package import KubeObject
package import Logging
internal import NIOPosix
internal import Synchronization
internal import SystemPackage

/// Writes one line for each event to a file, on a thread of its own.
package final class AuditLog: AuditSink {
  package enum Format: String, CaseIterable, Sendable {
    case json, legacy
  }

  package struct Options: Sendable {
    /// `-` is standard output.
    package var path: String
    package var format = Format.json
    /// For each of these three, 0 means no limit.
    package var maxBytes = 100 << 20
    package var maxBackups = 100
    package var maxAgeDays = 366
    package var compresses = false

    package init(path: String) { self.path = path }
  }

  private let options: Options
  private let backups: LogBackups
  private let now: @Sendable () -> Timestamp
  private let logger: Logger
  /// Nil after a rotation that could not open the new file.
  private let file: Mutex<FileDescriptor?>
  private let writer = NIOThreadPool(numberOfThreads: 1)
  /// Compressing a backup takes seconds, which requests must not wait for.
  private let cleaner = NIOThreadPool(numberOfThreads: 1)

  package init(_ options: Options, now: @escaping @Sendable () -> Timestamp, logger: Logger) throws {
    self.options = options
    self.now = now
    self.logger = logger
    backups = LogBackups(options)
    file = Mutex(options.path == "-" ? .standardOutput : try Self.open(options.path))
    writer.start()
    cleaner.start()
    if options.path != "-" { cleanUp() }
  }

  package func write(_ records: [AuditRecord]) async throws {
    try await writer.runIfActive { [self] in
      var lines: [UInt8] = []
      for record in records {
        switch options.format {
        case .json: record.json.write(into: &lines)
        case .legacy: lines += record.event.legacyText.utf8
        }
        lines.append(0x0A)
      }
      do {
        try file.withLock { try append(lines, to: &$0) }
      } catch let error as Errno {
        throw CommandFailure("cannot write \(options.path): \(error)")
      }
    }
  }

  package func close() async {
    try? await writer.shutdownGracefully()
    try? await cleaner.shutdownGracefully()
    if options.path != "-" { try? file.withLock { $0.take() }?.close() }
  }

  private func append(_ lines: [UInt8], to file: inout FileDescriptor?) throws {
    guard options.path != "-" else {
      try file?.writeAll(lines)
      return
    }
    var current = try file ?? Self.open(options.path)
    file = current
    // A pipe or a device has no size, and is never rotated.
    var size = (try? current.seek(offset: 0, from: .end)) ?? 0
    if options.maxBytes > 0, size > 0, Int(size) + lines.count > options.maxBytes {
      // Somebody else may have moved or deleted the file.
      guard rename(options.path, backups.path(at: now())) == 0 || errno == ENOENT else {
        throw Errno(rawValue: errno)
      }
      try? file.take()?.close()
      current = try Self.open(options.path)
      (file, size) = (current, 0)
      cleanUp()
    }
    do {
      try current.writeAll(lines)
    } catch {
      // Half a line, as a full disk leaves it, would also spoil the next one.
      try? current.resize(to: size)
      throw error
    }
  }

  private func cleanUp() {
    cleaner.submit { [backups, logger, now] state in
      guard state == .active else { return }
      do {
        try backups.cleanUp(now: now())
      } catch {
        logger.warning("failed to remove or compress old audit logs", metadata: ["error": "\(error)"])
      }
    }
  }

  private static func open(_ path: String) throws -> FileDescriptor {
    // If this fails, opening the file says why.
    try? Directories.create(FilePath(path).removingLastComponent().string)
    do {
      return try FileDescriptor.open(
        path, .writeOnly, options: [.append, .create, .closeOnExec], permissions: .ownerReadWrite)
    } catch {
      throw CommandFailure("cannot open the audit log \(path): \(error). Check --audit-log-path.")
    }
  }
}
