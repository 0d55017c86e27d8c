import FoundationEssentials
import Glibc
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import PluginRegistration

final class PluginSocketTests: Sendable {
  private let root: String
  private let listings = Mutex<[[String]]>([])

  init() {
    var template = Array("/tmp/tern-plugins-XXXXXX".utf8CString)
    root = template.withUnsafeMutableBufferPointer { String(cString: mkdtemp($0.baseAddress!)) }
  }

  deinit { try? FileManager.default.removeItem(atPath: root) }

  /// The period is too long to find anything in a test.
  private func follow(_ directory: String) -> Task<Void, Never> {
    Task {
      let loop = MultiThreadedEventLoopGroup.singleton.next()
      await PluginSocket.follow(directory, atLeastEvery: .hours(1), on: loop) { sockets in
        let paths = sockets.map(\.path).sorted()
        self.listings.withLock { $0.append(paths) }
      }
    }
  }

  private func awaitListing(_ paths: [String]) async throws {
    try await eventually { self.listings.withLock { $0.last } == paths }
  }

  private func makeSocket(_ path: String) { #expect(mknod(path, S_IFSOCK | 0o600, 0) == 0) }

  @Test func socketsAreNoticedInDirectoriesThatComeLater() async throws {
    let (registry, socket) = (root + "/registry", root + "/registry/driver/socket")
    let task = follow(registry)
    defer { task.cancel() }
    try await awaitListing([])

    mkdir(registry, 0o700)
    mkdir(registry + "/driver", 0o700)
    makeSocket(socket)
    try await awaitListing([socket])
    #expect(rename(socket, socket + "2") == 0)
    try await awaitListing([socket + "2"])
    unlink(socket + "2")
    try await awaitListing([])
  }

  @Test func aRegistryAtRestIsNotListedAgain() async throws {
    makeSocket(root + "/socket")
    let task = follow(root)
    try await awaitListing([root + "/socket"])

    // Without inotify, it would be listed again within this time.
    try await Task.sleep(for: .milliseconds(800))
    task.cancel()
    await task.value

    let count = listings.withLock { $0.count }
    #expect(count == 1)
  }
}
