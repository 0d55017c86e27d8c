import Foundation
import Logging
import NIOCore
import StoreConfiguration
import Synchronization
import Testing

@testable import Member

/// These starts end before the member listens or dials.
@Suite struct MemberStartTests {
  private func options() throws -> Member.Options {
    let cluster = try InProcessCluster()
    return Member.Options(
      configuration: cluster.configuration, member: cluster.configuration.members[0],
      dataDirectory: cluster.folder,
      logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, seed: 1, knownCorruption: "checked",
      onFatal: { Issue.record($0) })
  }

  private func startCancelled(_ options: Member.Options, on platform: ProcessPlatform) async throws {
    try await Task {
      withUnsafeCurrentTask { $0?.cancel() }
      _ = try await Member.start(options, on: platform)
    }.value
  }

  @Test func `a cancelled wait for the peers shuts the platform down`() async throws {
    let platform = ProcessPlatform()
    let isShutDown = Mutex(false)
    platform.eventLoop.scheduleTask(in: .hours(1)) {}.futureResult.whenFailure { _ in
      isShutDown.withLock { $0 = true }
    }

    await #expect(throws: CancellationError.self) { try await startCancelled(options(), on: platform) }

    #expect(isShutDown.withLock { $0 })
  }

  @Test func `a forced start without data fails instead of waiting for the peers`() async throws {
    var options = try options()
    options.forcesNewCluster = true
    let platform = ProcessPlatform()

    await #expect(throws: RecoveryError.self) { try await startCancelled(options, on: platform) }

    await platform.shutDown()
  }
}
