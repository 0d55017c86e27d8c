import EtcdClient
import Glibc
import Host

/// Recognizes a store on this machine that the packet filter of `tern up` closes to this user. The filter answers
/// with a reset, so a client would take the members for dead, and advise a restart of a healthy cluster.
enum StoreFilterProbe {
  static func check(_ endpoints: [Endpoint]) throws(CommandFailure) {
    guard geteuid() != 0 else { return }
    let ports = portsOfRoot()
    let barred = endpoints.first { endpoint in
      var isListening: Bool { ListeningPorts.isInUse(host: endpoint.host, port: endpoint.port) }
      // The second look tells it from a member that has just exited.
      return ports.contains(endpoint.port) && isListening && isRefused(endpoint) && isListening
    }
    guard let barred else { return }
    throw CommandFailure(
      "user \(geteuid()) may not connect to the store: a server listens on \(barred), but a packet filter refuses "
        + "the connection. A cluster with real nodes admits only root and the user who ran `sudo tern up`. Use sudo.",
      status: .unreadable)
  }

  /// proc_net_tcp(5): the local ADDRESS:PORT is field 1, the state field 3 and the user field 7.
  private static func portsOfRoot() -> Set<Int> {
    let tables = ["tcp", "tcp6"].compactMap { try? SmallFile.read("/proc/net/\($0)", limit: 256 << 20) }
    return Set(
      tables.flatMap { $0.split(separator: UInt8(ascii: "\n")) }.compactMap { line in
        let fields = line.split(separator: UInt8(ascii: " "))
        guard fields.count > 7, fields[3].elementsEqual("0A".utf8), fields[7].elementsEqual("0".utf8) else {
          return nil
        }
        return Int(String(decoding: fields[1].suffix(4), as: UTF8.self), radix: 16)
      })
  }

  private static func isRefused(_ endpoint: Endpoint) -> Bool {
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(endpoint.host, String(endpoint.port), &hints, &list) == 0, let info = list?.pointee
    else {
      return false
    }
    defer { freeaddrinfo(list) }
    let descriptor = socket(info.ai_family, info.ai_socktype | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    // A paused member whose backlog is full does not answer at all.
    var timeout = timeval(tv_sec: 0, tv_usec: 200_000)
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    return connect(descriptor, info.ai_addr, info.ai_addrlen) != 0 && errno == ECONNREFUSED
  }
}
