import Glibc
import KubeObject

/// A TCP or UDP socket of a process.
struct ProcessSocket: Hashable {
  struct End: Hashable {
    /// Nil for any address.
    var address: IPAddress?
    var port: UInt16
  }

  /// `tcp` or `udp`.
  var transport: String
  var local: End
  /// Nil unless it is connected.
  var remote: End?

  static func all(of process: Int32) -> [ProcessSocket] {
    var buffer = [CChar](repeating: 0, count: 64)
    let files = SystemFile.names(in: "/proc/\(process)/fd").map { name in
      let count = readlink("/proc/\(process)/fd/\(name)", &buffer, buffer.count)
      return String(decoding: buffer[..<max(count, 0)].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
    return ["tcp", "tcp6", "udp", "udp6"].flatMap { table in
      all(
        in: SystemFile.text("/proc/\(process)/net/\(table)"), transport: String(table.prefix(3)),
        files: Set(files))
    }
  }

  /// proc_net_tcp(5): the two ends are fields 1 and 2, and the inode is field 9. `files` has the targets of
  /// the process's descriptors.
  static func all(in table: String, transport: String, files: Set<String>) -> [ProcessSocket] {
    table.utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
      let fields = line.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
      guard fields.count > 9, files.contains("socket:[\(fields[9])]"), let local = End(fields[1]) else {
        return nil
      }
      return ProcessSocket(transport: transport, local: local, remote: End(fields[2]))
    }
  }
}

extension ProcessSocket.End {
  /// Parses `0100007F:1F90`, whose address is in words of the machine's byte order. Port 0 is no end.
  fileprivate init?(_ text: String) {
    let parts = text.split(separator: ":")
    guard parts.count == 2, let port = UInt16(parts[1], radix: 16), port != 0 else { return nil }
    let bytes = stride(from: 0, to: parts[0].count, by: 8).flatMap { start -> [UInt8] in
      guard let word = UInt32(parts[0].dropFirst(start).prefix(8), radix: 16) else { return [] }
      return withUnsafeBytes(of: word) { Array($0) }
    }
    guard let address = IPAddress(bytes: bytes)?.unmapped else { return nil }
    self.init(address: address.isUnspecified ? nil : address, port: port)
  }
}
