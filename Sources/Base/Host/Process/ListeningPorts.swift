import Glibc

/// Finds out who listens on the TCP ports of this machine, without connecting to them.
package enum ListeningPorts {
  /// Whether a server that binds this address would find it in use. Other problems are left to that server.
  package static func isInUse(host: String, port: Int) -> Bool {
    ResolvedAddress.all(of: host, port: port).first?.bindError() == EADDRINUSE
  }

  /// The ports on which a process listens, or nil if /proc does not tell.
  package static func of(process: Int32) -> Set<Int>? {
    guard let files = openFiles(of: process) else { return nil }
    // To list the sockets, the kernel walks a hash table of all connections, which takes milliseconds.
    guard files.contains(where: { $0.hasPrefix("socket:") }) else { return [] }
    let tables = ["tcp", "tcp6"].compactMap { try? SmallFile.read("/proc/net/\($0)", limit: 256 << 20) }
    guard !tables.isEmpty else { return nil }
    var ports: Set<Int> = []
    for line in tables.flatMap({ $0.split(separator: UInt8(ascii: "\n")) }) {
      // proc_net_tcp(5): the local ADDRESS:PORT is field 1, the state field 3 and the inode field 9.
      let fields = line.split(separator: UInt8(ascii: " "))
      guard fields.count > 9, fields[3].elementsEqual("0A".utf8),
        files.contains("socket:[\(String(decoding: fields[9], as: UTF8.self))]"),
        let port = Int(String(decoding: fields[1].suffix(4), as: UTF8.self), radix: 16)
      else { continue }
      ports.insert(port)
    }
    return ports
  }

  /// The targets of the process's descriptors. A process that has exited has none.
  private static func openFiles(of process: Int32) -> Set<String>? {
    guard let directory = opendir("/proc/\(process)/fd") else {
      return access("/proc/self/fd", R_OK) == 0 && !isRunning(process) ? [] : nil
    }
    defer { closedir(directory) }
    var targets: Set<String> = []
    var buffer = [CChar](repeating: 0, count: 64)
    while let entry = readdir(directory) {
      let count = withUnsafePointer(to: &entry.pointee.d_name.0) {
        readlinkat(dirfd(directory), $0, &buffer, buffer.count)
      }
      if count < 0, errno == EACCES { return isRunning(process) ? nil : [] }
      guard count > 0 else { continue }
      targets.insert(String(decoding: buffer[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
    }
    return targets
  }

  /// A process that is exiting or is a zombie has released its memory.
  private static func isRunning(_ process: Int32) -> Bool {
    guard let sizes = try? SmallFile.read("/proc/\(process)/statm") else { return false }
    return sizes.first != UInt8(ascii: "0")
  }
}
