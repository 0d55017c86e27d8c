import Glibc
import HTTP
import NIOCore
import NIOPosix
import PKI
import Synchronization
import TLS

/// One loop, as if it were the only core: whatever waits on itself is found.
let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
let clientGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)

/// An authority with a server's and a client's certificate.
struct Trust {
  let authority: CertificateAuthority
  let server: (certificate: Certificate, key: PrivateKey)
  let client: (certificate: Certificate, key: PrivateKey)

  init() throws {
    let now = Int64(time(nil))
    authority = try CertificateAuthority.make(commonName: "ca", notBefore: now - 60, notAfter: now + 3600)
    server = try Self.leaf("server", of: authority, forServer: true)
    client = try Self.leaf("client", of: authority, forServer: false)
  }

  static func leaf(
    _ name: String, of authority: CertificateAuthority, forServer: Bool, dns: [String] = ["localhost"]
  ) throws -> (certificate: Certificate, key: PrivateKey) {
    let now = Int64(time(nil))
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: name),
      alternativeNames: AlternativeNames(dns: dns, addresses: [[127, 0, 0, 1]]), notBefore: now - 30,
      notAfter: now + 1800, forServer: forServer, forClient: !forServer)
    return (try authority.issue(template, for: key.publicKey), key)
  }

  func serverContext(http2: Bool = true) throws -> TLSServerContext {
    try TLSServerContext(
      chain: [server.certificate], key: server.key, clientCAs: [authority.certificate],
      offersHTTP2: http2)
  }

  func clientContext(shows: Bool = false, http2: Bool = true) throws -> TLSClientContext {
    try TLSClientContext(
      trust: .caBundle([authority.certificate]), chain: shows ? [client.certificate] : [],
      key: shows ? client.key : nil, offersHTTP2: http2)
  }
}

/// What the tests' handler saw.
final class Seen: Sendable {
  let cancelled = Mutex(0)
  let written = Mutex(0)
  let slow = Mutex(0)
}

func handler(_ seen: Seen) -> WebServer.Handler {
  { request in
    switch request.path {
    case "/big":
      return .full(status: 200, headers: [:], body: [UInt8](repeating: 65, count: 1 << 20))
    case "/beyond-window":
      // More than the client takes in without a reader.
      return .full(status: 200, headers: [:], body: [UInt8](repeating: 65, count: 2 << 20))
    case "/echo":
      do {
        return .full(status: 200, headers: [:], body: try await request.body.collect(upTo: 8 << 20))
      } catch {
        return .full(status: 413, headers: [:], body: [])
      }
    case "/flood":
      return .stream(status: 200, headers: [:]) { writer in
        while true {
          try await writer.write([UInt8](repeating: 66, count: 16 << 10))
          seen.written.withLock { $0 += 16 << 10 }
        }
      }
    case "/watch":
      return .stream(status: 200, headers: [:]) { writer in
        try await writer.write(Array("first\n".utf8))
        do {
          try await Task.sleep(for: .seconds(60))
        } catch {
          seen.cancelled.withLock { $0 += 1 }
          throw error
        }
      }
    case "/slow":
      seen.slow.withLock { $0 += 1 }
      try? await Task.sleep(for: .milliseconds(300))
      return .full(status: 200, headers: [:], body: Array("slow".utf8))
    case "/never":
      try? await Task.sleep(for: .seconds(600))
      return .full(status: 200, headers: [:], body: [])
    case "/broken":
      return .stream(status: 200, headers: [:]) { writer in
        try await writer.write(Array("part".utf8))
        throw CancellationError()
      }
    case "/tunnel":
      return .tunnel(status: 101, headers: ["connection": "Upgrade", "upgrade": "echo"]) { tunnel in
        while let bytes = try await tunnel.read() { try await tunnel.write(bytes) }
      }
    default:
      let names = request.clientCertificates.compactMap { try? Certificate(der: $0).subject.commonName }
      let text = "\(request.method) \(request.path) \(request.query ?? "-") \(request.version) \(names)"
      return .full(status: 200, headers: ["content-type": "text/plain"], body: Array(text.utf8))
    }
  }
}

func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

/// Runs what blocks away from the few threads that all tasks share, the server's handlers too.
func blocking<T: Sendable>(_ work: @escaping @Sendable () -> T) async -> T {
  await withCheckedContinuation { done in blockingThreads.submit { _ in done.resume(returning: work()) } }
}

private let blockingThreads = {
  let pool = NIOThreadPool(numberOfThreads: 8)
  pool.start()
  return pool
}()

/// Writes to a server's socket and gives what came until it closed or was silent for `milliseconds`.
func talk(_ port: Int, _ bytes: [UInt8], timeout milliseconds: Int = 10_000) async -> String {
  await blocking { exchange(port, bytes, milliseconds) }
}

private func exchange(_ port: Int, _ bytes: [UInt8], _ milliseconds: Int) -> String {
  let socket = RawSocket(port, timeout: milliseconds)
  socket.send(bytes)
  return text(socket.receiveAll().bytes)
}

/// A blocking connection to a test's server.
final class RawSocket: Sendable {
  private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)

  /// - Parameter milliseconds: How long a read waits.
  init(_ port: Int, timeout milliseconds: Int = 20_000) {
    guard let address = try? SocketAddress(ipAddress: "127.0.0.1", port: port) else {
      preconditionFailure("\(port) is no port")
    }
    var limit = timeval(tv_sec: milliseconds / 1000, tv_usec: milliseconds % 1000 * 1000)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
    _ = address.withSockAddr { connect(descriptor, $0, socklen_t($1)) }
  }

  deinit { close(descriptor) }

  /// Returns whether all bytes were sent.
  @discardableResult func send(_ bytes: [UInt8]) -> Bool {
    Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count
  }

  /// Whether the server has closed the connection, without waiting. Drops what it has sent.
  var isClosed: Bool {
    var buffer = [UInt8](repeating: 0, count: 65_536)
    var count = 1
    while count > 0 { count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT)) }
    return count == 0 || errno != EAGAIN
  }

  /// Reads until the connection ends, or until `isEnough`. `isClean` is true for an end without a reset.
  func receiveAll(until isEnough: ([UInt8]) -> Bool = { _ in false }) -> (bytes: [UInt8], isClean: Bool) {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while !isEnough(bytes) {
      let count = recv(descriptor, &buffer, buffer.count, 0)
      guard count > 0 else { return (bytes, count == 0) }
      bytes += buffer[..<count]
    }
    return (bytes, false)
  }
}
