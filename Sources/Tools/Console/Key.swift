/// A key of a live view.
package enum Key: Equatable {
  /// Selects the server at this index.
  case select(Int)
  /// These three act on the selected server.
  case kill, pause, restart
  case load, killLeader, freezeLeader, benchmark
  case previous, next, quit, hints

  /// Decodes what a terminal sent, and skips what means nothing here.
  package static func all(in bytes: [UInt8]) -> [Key] {
    var keys: [Key] = []
    var rest = bytes[...]
    while let byte = rest.popFirst() {
      switch Unicode.Scalar(byte) {
      case "q", "\u{4}": keys.append(.quit)
      case "1"..."9": keys.append(.select(Int(byte - UInt8(ascii: "1"))))
      case "k": keys.append(.kill)
      case "p": keys.append(.pause)
      case "r": keys.append(.restart)
      case "l": keys.append(.load)
      case "x": keys.append(.killLeader)
      case "f": keys.append(.freezeLeader)
      case "b": keys.append(.benchmark)
      case "h", "?": keys.append(.hints)
      case "\u{1B}" where rest.first == UInt8(ascii: "[") || rest.first == UInt8(ascii: "O"):
        // ECMA-48, section 5.4: parameters, and then a final byte from 0x40 on.
        rest = rest.dropFirst().drop { $0 < 0x40 }
        let final = rest.popFirst()
        if final == UInt8(ascii: "A") { keys.append(.previous) }
        if final == UInt8(ascii: "B") { keys.append(.next) }
      default: break
      }
    }
    return keys
  }
}
