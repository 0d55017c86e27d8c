/// Which node ports are taken, as upstream keeps it in the store (a `RangeAllocation`): the bytes of one
/// large number, the highest first, whose lowest bit stands for the range's first port.
package struct PortBitmap: Sendable, Equatable {
  package let ports: ClosedRange<Int>
  /// One bit a port, the lowest first.
  private var words: [UInt64]

  package init(_ ports: ClosedRange<Int>) {
    self.ports = ports
    words = Array(repeating: 0, count: (ports.count + 63) / 64)
  }

  /// nil when it is of another range.
  package init?(_ ports: ClosedRange<Int>, range: String, bytes: [UInt8]) {
    self.init(ports)
    guard range == text else { return nil }
    for (at, byte) in bytes.reversed().enumerated() {
      for bit in 0..<8 where byte >> UInt8(bit) & 1 == 1 {
        let offset = at * 8 + bit
        guard offset < ports.count else { return nil }
        words[offset / 64] |= 1 << UInt64(offset % 64)
      }
    }
  }

  /// As the stored object names its range.
  package var text: String { "\(ports.lowerBound)-\(ports.upperBound)" }

  package var bytes: [UInt8] {
    let all = words.reversed().flatMap { word in
      (0..<8).map { UInt8(truncatingIfNeeded: word >> UInt64(56 - $0 * 8)) }
    }
    return Array(all.drop { $0 == 0 })
  }

  package func isTaken(_ port: Int) -> Bool {
    guard ports.contains(port) else { return false }
    let offset = port - ports.lowerBound
    return words[offset / 64] >> UInt64(offset % 64) & 1 == 1
  }

  package var taken: [Int] { ports.filter { isTaken($0) } }

  /// False when it is taken or lies outside.
  package mutating func take(_ port: Int) -> Bool {
    guard ports.contains(port), !isTaken(port) else { return false }
    let offset = port - ports.lowerBound
    words[offset / 64] |= 1 << UInt64(offset % 64)
    return true
  }

  package mutating func free(_ port: Int) {
    guard ports.contains(port) else { return }
    let offset = port - ports.lowerBound
    words[offset / 64] &= ~(1 << UInt64(offset % 64))
  }

  /// A free one for a service that asks for none; those at the beginning, which are kept for who asks, last.
  /// nil when all are taken.
  package mutating func takeAny(random: UInt64) -> Int? {
    let kept = ports.count <= 16 ? 0 : min(max(16, ports.count / 32), 128)
    let span = ports.count - kept
    let start = Int(random % UInt64(span))
    let dynamic = (0..<span).lazy.map { kept + (start + $0) % span }
    for offset in dynamic where take(ports.lowerBound + offset) { return ports.lowerBound + offset }
    for offset in 0..<kept where take(ports.lowerBound + offset) { return ports.lowerBound + offset }
    return nil
  }
}
