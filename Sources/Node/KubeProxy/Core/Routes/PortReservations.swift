internal import HostNetworking
internal import KubeObject
internal import NFTables

/// Decides which ports stay with the machine's programs while those are stopped, or not yet started after a boot.
struct PortReservations: Sendable {
  static let maxCount = 1024
  /// A program that listens only briefly, such as an ACME client, must not cost a Service its port for long.
  private static let probation = Duration.seconds(60)
  private static let lifetime = Duration.seconds(7 * 86400)
  /// Linux's default. An unconnected UDP client looks like a server.
  private static let firstEphemeralPort: UInt16 = 32768

  /// From when each present socket is reserved. Nil before the first list.
  private var dueTimes: [Frontend: Duration]?
  private var lastSeen: [Frontend: Duration] = [:]

  var sockets: Set<Frontend> { Set(lastSeen.keys) }

  /// Takes what an earlier proxy or the machine's owner has written.
  mutating func replace(with stored: Set<Frontend>, at uptime: Duration) {
    lastSeen = Dictionary(uniqueKeysWithValues: stored.map { ($0, lastSeen[$0] ?? uptime) })
  }

  mutating func observe(_ listeners: [Frontend], at uptime: Duration) {
    var due: [Frontend: Duration] = [:]
    for socket in listeners where socket.address.isUnspecified || socket.address.isRoutable {
      let precedesProxy = dueTimes == nil && socket.port < Self.firstEphemeralPort
      let time = dueTimes?[socket] ?? (precedesProxy ? uptime : uptime + Self.probation)
      due[socket] = time
      if time <= uptime || lastSeen[socket] != nil { lastSeen[socket] = uptime }
    }
    dueTimes = due
    lastSeen = lastSeen.filter { uptime - $0.value < Self.lifetime }
    guard lastSeen.count > Self.maxCount else { return }
    // Servers have the low ports.
    for socket in byPort.dropFirst(Self.maxCount) { lastSeen[socket] = nil }
  }

  private var byPort: [Frontend] { lastSeen.keys.sorted { ($0.port, $0) < ($1.port, $1) } }

  /// The stored format, with lines such as `2222 tcp 0.0.0.0`.
  var text: String { byPort.map { "\($0.port) \($0.transport.name) \($0.address.text)\n" }.joined() }

  static func socket(in line: Substring) -> Frontend? {
    let words = line.split(whereSeparator: \.isWhitespace)
    guard words.count == 3, let port = UInt16(words[0]),
      let transport = TransportProtocol(field: words[1].uppercased()),
      let address = IPAddress(String(words[2]))
    else { return nil }
    return Frontend(address: address, transport: transport, port: port)
  }
}
