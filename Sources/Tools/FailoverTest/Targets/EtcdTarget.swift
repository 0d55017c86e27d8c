package import EtcdClient
import FoundationEssentials
import Host
import Synchronization

#if canImport(Glibc)
  import Glibc
#endif

/// Three members of a real etcd with its default settings, in a directory that goes with them.
package final class EtcdTarget: TargetCluster, Sendable {
  let title = "etcd"
  let allowsFrequentPings = false
  let members: [(name: String, endpoint: Endpoint)]
  let remoteMembers: [String] = []
  private let executable: String
  private let directory: String
  private let peerPorts: [Int]
  /// Nil once the cluster has been removed, which a signal may do at any time.
  private let processes = Mutex<[String: Int32]?>([:])

  /// Returns the path of `executable`, or without one that of the etcd in PATH.
  package static func locate(_ executable: String?) throws -> String {
    guard let found = executable ?? find("etcd"), access(found, X_OK) == 0 else {
      throw CommandFailure(
        """
        etcd not found\(executable.map { " at \($0)" } ?? " in PATH"). Give its path with --etcd.
        Installing Debian's package starts a server on port 2379, so only unpack it:
          apt-get download etcd-server && dpkg -x etcd-server_*.deb etcd-server
        Then add `--etcd etcd-server/usr/bin/etcd`.
        """)
    }
    return found
  }

  /// Starts the members.
  package init(executable: String?) throws {
    self.executable = try Self.locate(executable)
    // /tmp is often in memory, where a sync would cost etcd nothing.
    directory = Directories.temporary + "/tern-etcd-\(UUID())"
    let ports = try Self.freePorts(6)
    peerPorts = Array(ports[3...])
    members = ["a", "b", "c"].enumerated().map { ($1, Endpoint(host: "127.0.0.1", port: ports[$0])) }
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: false)
    for member in members { try restart(member.name) }
  }

  package var store: StoreAccess { StoreAccess(endpoints: members.map(\.endpoint)) }

  func process(of member: String) -> Int32? {
    processes.withLock { $0?[member] }.flatMap { waitpid($0, nil, WNOHANG) == 0 ? $0 : nil }
  }

  func logFile(of member: String) -> String { "\(directory)/\(member).log" }

  func restart(_ member: String) throws {
    guard let index = members.firstIndex(where: { $0.name == member }) else { return }
    let client = "http://\(members[index].endpoint)"
    let peers = members.indices.map { "\(members[$0].name)=http://127.0.0.1:\(peerPorts[$0])" }
    let arguments = [
      "--name", member, "--data-dir", "\(directory)/\(member)", "--listen-client-urls", client,
      "--advertise-client-urls", client, "--listen-peer-urls", "http://127.0.0.1:\(peerPorts[index])",
      "--initial-advertise-peer-urls", "http://127.0.0.1:\(peerPorts[index])",
      "--initial-cluster", peers.joined(separator: ","), "--initial-cluster-token", directory,
    ]
    try processes.withLock {
      $0?[member] = try ChildProcess.start(
        arguments, output: .appended(to: logFile(of: member)), program: executable)
    }
  }

  /// A second signal calls this while the command may be in it already, and then exits. So the lock is held to the
  /// end: neither caller returns before the members are gone.
  package func remove() {
    processes.withLock { processes in
      let started: [String: Int32] = processes.take() ?? [:]
      for process in started.values where waitpid(process, nil, WNOHANG) == 0 {
        kill(process, SIGKILL)
        waitpid(process, nil, 0)
      }
      try? FileManager.default.removeItem(atPath: directory)
    }
  }

  private static func find(_ name: String) -> String? {
    let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
    return path.split(separator: ":").map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
  }

  /// Ports of 127.0.0.1 that are free now; held together until all are found, so that they differ.
  private static func freePorts(_ count: Int) throws -> [Int] {
    var descriptors: [Int32] = []
    defer { for descriptor in descriptors { close(descriptor) } }
    return try (0..<count).map { _ in
      let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
      descriptors.append(descriptor)
      var address = sockaddr_in()
      address.sin_family = sa_family_t(AF_INET)
      address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
      var size = socklen_t(MemoryLayout<sockaddr_in>.size)
      let bound = withUnsafeMutablePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { generic in
          bind(descriptor, generic, size) == 0 && getsockname(descriptor, generic, &size) == 0
        }
      }
      guard bound else { throw CommandFailure("no free port on 127.0.0.1 for etcd") }
      return Int(UInt16(bigEndian: address.sin_port))
    }
  }
}
