import Foundation
import NIOCore
import Testing

@testable import Member

@Suite struct ProcessPlatformTests {
  private static var hasSignalStack: Bool {
    var stack = stack_t()
    return sigaltstack(nil, &stack) == 0 && stack.ss_size == 64 << 10
  }

  @Test func `the event loop has a stack for signals, until that is removed`() async throws {
    let platform = ProcessPlatform()

    let states = try await platform.eventLoop.submit {
      let before = Self.hasSignalStack
      SignalStack.remove()
      return [before, Self.hasSignalStack]
    }.get()

    #expect(states == [true, false])
    await platform.shutDown()
  }

  @Test func `moving a log renames its directory`() async throws {
    let platform = ProcessPlatform()
    try withTemporaryFolder { folder in
      try FileManager.default.createDirectory(atPath: folder + "/log", withIntermediateDirectories: true)

      try platform.moveLog(folder + "/log", to: folder + "/moved")

      #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == ["moved"])
    }
    await platform.shutDown()
  }
}
