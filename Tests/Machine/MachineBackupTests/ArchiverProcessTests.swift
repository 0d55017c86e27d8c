import Foundation
import Host
import Logging
import Testing

@testable import MachineBackup

@Suite struct ArchiverProcessTests {
  @Test(.timeLimit(.minutes(5)))
  func `a stopped archiver is reaped, and does not start again`() async throws {
    let directory = FileManager.default.temporaryDirectory.path + "/tern-archiver-\(UUID())"
    try Directories.create(directory)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let (program, pidFile) = (directory + "/program", directory + "/archiver.pid")
    try SmallFile.replace(program, with: Array("#!/bin/sh\necho $$ >$0.pid\nexec sleep 3600\n".utf8))
    try #require(chmod(program, 0o700) == 0)
    let archiver = try ArchiverProcess(
      program: program, runDirectory: directory, logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() })
    let running = Task { try await BlockingThread.run { archiver.run() } }
    func child() -> Int32? { (try? SmallFile.readText(program + ".pid")).flatMap { Int32($0.dropLast()) } }
    while child() == nil { try await Task.sleep(for: .milliseconds(10)) }

    try await BlockingThread.run {
      archiver.stop()
      archiver.run()
    }

    try await running.value
    #expect(kill(try #require(child()), 0) != 0)
    #expect(access(pidFile, F_OK) != 0)
  }
}
