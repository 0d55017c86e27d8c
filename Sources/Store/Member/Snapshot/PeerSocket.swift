internal import NIOCore
internal import Primitives
internal import TLS

#if canImport(Glibc)
  internal import Glibc
#endif

/// A blocking connection to a peer, for the thread that streams a snapshot. The socket paces the thread, and
/// heartbeats share no event loop with it.
final class PeerSocket {
  struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  private let descriptor: Int32
  private let session: TLSSession?
  private var decoder = FrameDecoder()

  /// Connects to the first address of `host` that accepts. Each later call fails when the peer is silent for `timeoutSeconds`.
  init(host: String, port: Int, timeoutSeconds: Int, tls: ClientTLS? = nil) throws {
    session = try tls?.makeSession(host: host)
    var hints = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    let code = getaddrinfo(host, String(port), &hints, &list)
    guard code == 0, let first = list else {
      throw Failure(description: "cannot resolve \(host): \(String(cString: gai_strerror(code)))")
    }
    defer { freeaddrinfo(list) }
    let addresses = Array(sequence(first: first.pointee) { $0.ai_next?.pointee })
    descriptor = try Self.connect(
      toFirstOf: addresses, named: "\(host):\(port)", timeoutSeconds: timeoutSeconds)
    Self.setTimeout(of: descriptor, seconds: timeoutSeconds)
    guard let session else { return }
    // The last flight of the handshake and the first frame are small writes in a row.
    var isOn: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &isOn, socklen_t(MemoryLayout<Int32>.size))
    try advance(session) { () throws(TLSError) in try session.handshake() }
    while !session.isEstablished { try read() }
  }

  private static func connect(
    toFirstOf addresses: [addrinfo], named name: String, timeoutSeconds: Int
  ) throws(Failure) -> Int32 {
    for address in addresses.dropLast() {
      // An address that drops packets must not hold up those after it for long.
      if let descriptor = try? connect(to: address, named: name, timeoutSeconds: min(timeoutSeconds, 2)) {
        return descriptor
      }
    }
    return try connect(to: addresses[addresses.count - 1], named: name, timeoutSeconds: timeoutSeconds)
  }

  private static func connect(
    to address: addrinfo, named name: String, timeoutSeconds: Int
  ) throws(Failure) -> Int32 {
    let descriptor = socket(
      address.ai_family, address.ai_socktype | Int32(SOCK_CLOEXEC.rawValue), address.ai_protocol)
    guard descriptor >= 0 else { throw failure("open a socket") }
    setTimeout(of: descriptor, seconds: timeoutSeconds)
    guard Glibc.connect(descriptor, address.ai_addr, address.ai_addrlen) == 0 else {
      defer { close(descriptor) }
      throw failure("connect to \(name)")
    }
    return descriptor
  }

  private static func setTimeout(of descriptor: Int32, seconds: Int) {
    var timeout = timeval(tv_sec: seconds, tv_usec: 0)
    let size = socklen_t(MemoryLayout<timeval>.size)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, size)
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, size)
  }

  deinit {
    close(descriptor)
  }

  func send(_ frame: PeerFrame) throws {
    let bytes = frame.encoded
    guard let session else { return try bytes.withUnsafeBytes(write) }
    try advance(session) { () throws(TLSError) in try session.send(ByteBuffer(bytes: bytes)) }
  }

  func receive() throws -> PeerFrame {
    while true {
      if let frame = try decoder.next() { return frame }
      try read()
    }
  }

  private func write(_ bytes: UnsafeRawBufferPointer) throws {
    var sent = 0
    while sent < bytes.count {
      let rest = bytes.baseAddress.map { $0 + sent }
      let count = Glibc.send(descriptor, rest, bytes.count - sent, Int32(MSG_NOSIGNAL))
      guard count > 0 else { throw Self.failure("send") }
      sent += count
    }
  }

  private func read() throws {
    var chunk = [UInt8](repeating: 0, count: 4096)
    let count = recv(descriptor, &chunk, chunk.count, 0)
    guard count > 0 else {
      throw count == 0 ? Failure(description: "connection closed by peer") : Self.failure("receive")
    }
    var bytes = ByteBuffer(bytes: chunk[..<count])
    guard let session else { return decoder.append(&bytes) }
    var plaintext = ByteBuffer()
    try advance(session) { () throws(TLSError) in try session.receive(bytes, into: &plaintext) }
    decoder.append(&plaintext)
  }

  /// Runs a step of the session, and sends what it has produced. After a failure that is the alert.
  private func advance(_ session: TLSSession, _ step: () throws(TLSError) -> Void) throws {
    do {
      try step()
    } catch {
      try? session.takeOutbound()?.withUnsafeReadableBytes(write)
      throw Failure(description: error.description)
    }
    try session.takeOutbound()?.withUnsafeReadableBytes(write)
  }

  private static func failure(_ action: String) -> Failure {
    Failure(description: "cannot \(action): \(errnoText(errno))")
  }
}
