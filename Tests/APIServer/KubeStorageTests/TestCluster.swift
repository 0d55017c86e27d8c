import EtcdClient
import Foundation
import KubeStorage
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

/// Real processes that keep an `EtcdStore`'s objects, on ports of the loopback.
final class TestCluster: @unchecked Sendable {
  enum System: String, CaseIterable, Sendable, CustomTestStringConvertible {
    case etcd, tern
    var testDescription: String { rawValue }

    /// Named by TERN_TEST_ETCD and TERN; else an etcd of this checkout's tools or the machine's, and the tern
    /// that was built with these tests.
    var binary: String? {
      let environment = ProcessInfo.processInfo.environment
      let checkout = Checkout.root.path
      let candidates =
        switch self {
        case .etcd:
          [environment["TERN_TEST_ETCD"] ?? "", checkout + "/.build-tools/usr/bin/etcd"]
            + (environment["PATH"] ?? "").split(separator: ":").map { "\($0)/etcd" }
        case .tern:
          [environment["TERN"] ?? ""]
            + CommandLine.arguments.filter { $0.hasSuffix(".xctest") }.map {
              URL(filePath: $0).deletingLastPathComponent().appending(path: "tern").path
            }
        }
      return candidates.first { access($0, X_OK) == 0 }
    }
  }

  /// The systems whose binaries were found. In CI all are required, so that a missing binary fails the tests.
  static let systems = System.allCases.filter { Checkout.isCI || $0.binary != nil }

  private struct Member {
    let name: String
    let client: Int
    let peer: Int
    let metrics: Int
    var process: pid_t = 0
  }

  private let system: System
  private let binary: String
  private let directory: URL
  private var members: [Member]

  private init(_ system: System, size: Int) throws {
    self.system = system
    binary = try #require(system.binary)
    directory = URL(filePath: NSTemporaryDirectory()).appending(path: "tern-store-\(UUID())")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let ports = try Self.freePorts(3 * size)
    members = (0..<size).map {
      Member(name: "m\($0)", client: ports[3 * $0], peer: ports[3 * $0 + 1], metrics: ports[3 * $0 + 2])
    }
    try configuration.write(to: directory.appending(path: "cluster.conf"), atomically: true, encoding: .utf8)
  }

  /// Ready for calls.
  static func start(_ system: System, size: Int = 1) async throws -> TestCluster {
    let cluster = try TestCluster(system, size: size)
    for index in 0..<size { try cluster.start(index) }
    let store = cluster.store()
    _ = try await store.currentRevision()
    await store.shutdown()
    return cluster
  }

  deinit {
    for index in members.indices { kill(index) }
    try? FileManager.default.removeItem(at: directory)
  }

  var endpoints: [Endpoint] { members.map { Endpoint(host: "127.0.0.1", port: $0.client) } }

  func store(_ change: (inout EtcdStore.Options) -> Void = { _ in }) -> EtcdStore {
    var options = EtcdStore.Options()
    options.timeout = .seconds(20)
    change(&options)
    return EtcdStore(
      StoreAccess(endpoints: endpoints), on: MultiThreadedEventLoopGroup.singleton, options: options)
  }

  func kill(_ index: Int) {
    let process = members[index].process
    guard process > 0 else { return }
    Foundation.kill(process, SIGKILL)
    var status: Int32 = 0
    waitpid(process, &status, 0)
    members[index].process = 0
  }

  func start(_ index: Int) throws {
    let arguments = [binary] + arguments(members[index])
    var files = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&files)
    defer { posix_spawn_file_actions_destroy(&files) }
    let log = directory.appending(path: "\(members[index].name).log").path
    posix_spawn_file_actions_addopen(&files, 1, log, O_WRONLY | O_CREAT | O_APPEND, 0o644)
    posix_spawn_file_actions_adddup2(&files, 1, 2)
    var strings: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) } + [nil]
    defer { for string in strings { free(string) } }
    let failure = posix_spawn(&members[index].process, binary, &files, nil, &strings, environ)
    try #require(failure == 0, "\(binary) does not start: \(failure)")
  }

  private func arguments(_ member: Member) -> [String] {
    if system == .tern {
      return ["master", "--config", directory.appending(path: "cluster.conf").path, "--name", member.name]
    }
    let client = "http://127.0.0.1:\(member.client)"
    let peer = "http://127.0.0.1:\(member.peer)"
    let all = members.map { "\($0.name)=http://127.0.0.1:\($0.peer)" }.joined(separator: ",")
    return [
      "--name", member.name, "--data-dir", directory.appending(path: member.name).path,
      "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
      "--initial-advertise-peer-urls", peer, "--initial-cluster", all, "--log-level", "error",
    ]
  }

  private var configuration: String {
    members.reduce("cluster = \"store-test\"\n") { text, member in
      text + """
        [[members]]
        name = "\(member.name)"
        client = "127.0.0.1:\(member.client)"
        peer = "127.0.0.1:\(member.peer)"
        metrics = "127.0.0.1:\(member.metrics)"
        data-dir = "\(directory.appending(path: member.name).path)"

        """
    }
  }

  /// Below those that the kernel gives to whoever asks for any, and above those of members within this process.
  /// Two modules have this file, and their tests run side by side.
  private static let firstPort = #fileID.hasPrefix("KubeStorageTests") ? 30_001 : 31_301
  /// A port that is free may be promised to a member that is starting, or killed: none is given out twice.
  private static let portsTried = Atomic(Int.random(in: 0..<1300))

  private static func freePorts(_ count: Int) throws -> [Int] {
    var found: Set<Int> = []
    while found.count < count {
      let port = firstPort + portsTried.add(1, ordering: .relaxed).newValue % 1300
      let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
      defer { close(descriptor) }
      var address = sockaddr_in()
      address.sin_family = sa_family_t(AF_INET)
      address.sin_port = in_port_t(port).bigEndian
      address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
      let isFree = withUnsafePointer(to: &address) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
        }
      }
      if isFree { found.insert(port) }
    }
    return Array(found)
  }
}

func key(_ text: String) -> [UInt8] { Array("/registry/\(text)".utf8) }
func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

extension StoredObject {
  var text: String { String(decoding: value, as: UTF8.self) }
  var name: String { String(decoding: key.dropFirst(10), as: UTF8.self) }
}
