internal import KubeObject
internal import NFTables

/// The stored form of `PortReservations`, with lines such as `2222 tcp 0.0.0.0 168h`.
struct ProgramPortsFile: Equatable, Sendable {
  static let maxBytes = 1 << 17
  /// A line without hours has these.
  static let maxHours = 7 * 24

  var hoursLeft: [Frontend: Int] = [:]

  var byPort: [(key: Frontend, value: Int)] {
    hoursLeft.sorted { ($0.key.port, $0.key) < ($1.key.port, $1.key) }
  }

  var text: String { byPort.map { "\($0.port) \($0.transport.name) \($0.address.text) \($1)h\n" }.joined() }

  /// Leaves out malformed lines, and returns the first of them.
  static func parse(_ text: String) -> (file: Self, malformed: Substring?) {
    var file = Self()
    var malformed: Substring?
    for line in text.split(whereSeparator: \.isNewline) {
      if let (socket, hours) = entry(in: line) {
        file.hoursLeft[socket] = hours
      } else {
        malformed = malformed ?? line
      }
    }
    return (file, malformed)
  }

  private static func entry(in line: Substring) -> (Frontend, Int)? {
    var words = line.split(whereSeparator: \.isWhitespace)
    if words.count == 3 { words.append("\(maxHours)h") }
    guard words.count == 4, let port = UInt16(words[0]),
      let transport = TransportProtocol(field: words[1].uppercased()),
      let address = IPAddress(String(words[2])),
      words[3].last == "h", let hours = Int(words[3].dropLast()), hours > 0
    else { return nil }
    return (Frontend(address: address.unmapped, transport: transport, port: port), min(hours, maxHours))
  }
}
