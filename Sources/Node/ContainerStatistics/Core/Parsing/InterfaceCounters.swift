/// The traffic of a network interface.
package struct InterfaceCounters: Equatable, Sendable {
  package struct Direction: Equatable, Sendable {
    package var bytes: UInt64
    package var packets: UInt64
    package var errors: UInt64
    package var drops: UInt64

    package init(bytes: UInt64, packets: UInt64, errors: UInt64, drops: UInt64) {
      (self.bytes, self.packets, self.errors, self.drops) = (bytes, packets, errors, drops)
    }
  }

  /// As in cAdvisor. A node's ends of its pods' links would repeat the pods' own counters.
  private static let ignoredPrefixes: [StaticString] = ["lo", "veth", "docker", "nerdctl"]

  /// A pod that may administer its network chooses this text.
  package var name: String
  package var received: Direction
  package var sent: Direction

  package init(name: String, received: Direction, sent: Direction) {
    (self.name, self.received, self.sent) = (name, received, sent)
  }

  /// Parses /proc/net/dev, up to `limit` interfaces.
  static func all(in text: WordScanner.Bytes, limit: Int) -> [InterfaceCounters] {
    var (scanner, interfaces) = (WordScanner(text), [InterfaceCounters]())
    while interfaces.count < limit, var line = scanner.line() {
      guard let name = line.word(separator: ":"),
        !ignoredPrefixes.contains(where: { name.starts(with: $0.bytes) }),
        let received = direction(&line), let sent = direction(&line)
      else { continue }
      interfaces.append(.init(name: String(decoding: name, as: UTF8.self), received: received, sent: sent))
    }
    return interfaces
  }

  /// Each direction has eight columns.
  private static func direction(_ line: inout WordScanner) -> Direction? {
    var columns = SIMD8<UInt64>()
    for index in 0..<8 {
      guard let value = line.number(separator: ":") else { return nil }
      columns[index] = value
    }
    return Direction(bytes: columns[0], packets: columns[1], errors: columns[2], drops: columns[3])
  }
}
