internal import Glibc
internal import Primitives

package struct NetlinkError: Error, Equatable, CustomStringConvertible {
  /// An `errno` value.
  package var code: Int32

  package var isNotFound: Bool { code == ENOENT }
  package var description: String { errnoText(code) }
}

/// A connection to the kernel of this network namespace, for one caller at a time.
///
/// The kernel handles a request within the system call that sends it, so no call waits for a response.
package final class NetlinkSocket {
  package enum Family: Int32, Sendable {
    case route = 0
    case socketDiagnostics = 4
    case netfilter = 12
  }

  /// The kernel fits the datagrams of a dump to the reader's buffer, up to this size.
  static let datagramSize = 32 << 10
  private static let netlinkLevel: Int32 = 270
  /// `NETLINK_CAP_ACK`: an error does not repeat the request.
  private static let shortErrorsOption: Int32 = 10
  private static let forcedSendBufferOption: Int32 = 32

  /// The kernel puts this into the notifications that this socket's requests cause.
  package let portID: UInt32
  private let descriptor: Int32

  package init(_ family: Family) throws(NetlinkError) {
    (descriptor, portID) = try Self.open(family, groups: 0)
    Self.set(descriptor, Self.netlinkLevel, Self.shortErrorsOption, to: 1)
  }

  deinit { close(descriptor) }

  /// Throws the kernel's error.
  package func perform(_ request: NetlinkMessage) throws(NetlinkError) {
    try perform(batch: [request])
  }

  /// Sends the requests in one datagram, and throws the first error.
  package func perform(batch requests: [NetlinkMessage]) throws(NetlinkError) {
    try send(requests)
    var failure: NetlinkError?
    // Success is silent. A flood of errors overflows the socket, which is itself reported as an error.
    while true {
      do {
        guard let responses = try receive() else { break }
        failure = failure ?? responses.lazy.compactMap(Self.error(in:)).first
      } catch {
        failure = failure ?? error
        if error.code != ENOBUFS { break }
      }
    }
    if let failure { throw failure }
  }

  /// Calls `body` with each object that the request lists. `body` must not use this socket.
  package func dump(_ request: NetlinkMessage, _ body: (NetlinkMessage) -> Void) throws(NetlinkError) {
    var request = request
    request.flags.insert(.dump)
    try send([request])
    while let responses = try receive() {
      for response in responses {
        if let error = Self.error(in: response) { throw error }
        if response.type == NetlinkMessage.doneType { return }
        body(response)
      }
    }
  }

  private func send(_ requests: [NetlinkMessage]) throws(NetlinkError) {
    var bytes: [UInt8] = []
    for request in requests { request.write(into: &bytes) }
    if bytes.count > Self.datagramSize {
      // The buffer is only a limit. Without the privilege to raise it, the kernel refuses the datagram.
      Self.set(descriptor, SOL_SOCKET, Self.forcedSendBufferOption, to: Int32(clamping: bytes.count + 65_536))
    }
    while Glibc.send(descriptor, bytes, bytes.count, 0) < 0 {
      guard errno == EINTR else { throw NetlinkError(code: errno) }
    }
  }

  /// Returns nil if nothing is left.
  private func receive() throws(NetlinkError) -> [NetlinkMessage]? {
    var code: Int32 = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: Self.datagramSize) { buffer, count in
      let result = recv(descriptor, buffer.baseAddress, Self.datagramSize, Int32(MSG_DONTWAIT))
      if result < 0 { code = errno }
      count = max(result, 0)
    }
    if code == EAGAIN { return nil }
    guard code == 0 else { throw NetlinkError(code: code) }
    return NetlinkMessage.parse(bytes)
  }

  private static func error(in response: NetlinkMessage) -> NetlinkError? {
    guard response.type == NetlinkMessage.errorType || response.type == NetlinkMessage.doneType,
      let result = response.payload[...].hostInteger(at: 0, as: Int32.self), result < 0
    else { return nil }
    return NetlinkError(code: 0 &- result)
  }

  /// `groups` is a mask of the multicast groups to join.
  package static func open(_ family: Family, groups: UInt32) throws(NetlinkError) -> (Int32, portID: UInt32) {
    let descriptor = socket(AF_NETLINK, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), family.rawValue)
    guard descriptor >= 0 else { throw NetlinkError(code: errno) }
    // This is a `struct sockaddr_nl`: the family, padding, the port and the groups.
    var address = UInt16(AF_NETLINK).hostBytes + [0, 0, 0, 0, 0, 0] + groups.hostBytes
    var size = socklen_t(address.count)
    let isBound = address.withUnsafeMutableBytes { bytes in
      let pointer = bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self)
      return bind(descriptor, pointer, size) == 0 && getsockname(descriptor, pointer, &size) == 0
    }
    guard isBound else {
      let error = NetlinkError(code: errno)
      close(descriptor)
      throw error
    }
    return (descriptor, address[...].hostInteger(at: 4) ?? 0)
  }

  static func set(_ descriptor: Int32, _ level: Int32, _ option: Int32, to value: Int32) {
    var value = value
    setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
  }
}
