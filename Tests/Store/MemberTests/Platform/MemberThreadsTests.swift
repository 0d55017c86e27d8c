import Foundation
import Keyspace
import StoreConfiguration
import TestSupport
import Testing

@testable import Member

@Suite struct MemberThreadsTests {
  /// The names, by ID, of the threads that a member or its platform may have started.
  private func threads() throws -> [String: String] {
    let tasks = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/task")
    let names = tasks.map {
      (try? String(contentsOfFile: "/proc/self/task/\($0)/comm", encoding: .utf8)) ?? ""
    }
    let prefixes = ["log-", "apply", "check", "snapshot", "hash", "NIO-ELT", "TP-"]
    return Dictionary(
      uniqueKeysWithValues: zip(tasks, names).filter { prefixes.contains(where: $0.1.hasPrefix) })
  }

  @Test func `a stop ends every thread, and leaves all data in the checkpoint`() async throws {
    let before = try threads()
    let cluster = try InProcessCluster(members: 2)
    defer { try? FileManager.default.removeItem(atPath: cluster.folder) }
    cluster.configuration.hashCheckInterval = .milliseconds(50)
    try await cluster.startAll()
    func started() throws -> [String] { try threads().filter { before[$0.key] == nil }.map(\.value) }
    try await eventually { try started().contains("hash\n") }
    let member = try #require(cluster.members["a"])

    for name in cluster.names { await cluster.stop(name) }

    try await eventually { try started().isEmpty }
    #expect(member.keyspace.store.checkpointPosition == member.keyspace.position)
    #expect(throws: Never.self) { try DataCheck.run(directory: cluster.folder + "/a") }
  }
}
