internal import Primitives

/// `grpc-message`: percent-encoded UTF-8 (gRPC over HTTP2, "Responses").
enum StatusMessage {
  static func encode(_ message: String) -> String {
    func isPlain(_ byte: UInt8) -> Bool { byte >= 0x20 && byte <= 0x7e && byte != UInt8(ascii: "%") }
    // A field value can't start or end with a space (RFC 9113 §8.2.1).
    let edgeSpace = message.utf8.first == 0x20 || message.utf8.last == 0x20
    if !edgeSpace, message.utf8.allSatisfy(isPlain) { return message }
    return PercentEncoding.encode(message.utf8) { isPlain($0) && !(edgeSpace && $0 == 0x20) }
  }

  /// Never fails: what isn't an escape stands for itself.
  static func decode(_ text: String) -> String {
    guard text.utf8.contains(UInt8(ascii: "%")) else { return text }
    let bytes = Array(text.utf8)
    var decoded: [UInt8] = []
    decoded.reserveCapacity(bytes.count)
    var index = 0
    while index < bytes.count {
      if bytes[index] == UInt8(ascii: "%"), index + 2 < bytes.count,
        let high = hexDigit(bytes[index + 1]), let low = hexDigit(bytes[index + 2])
      {
        decoded.append(high << 4 | low)
        index += 3
      } else {
        decoded.append(bytes[index])
        index += 1
      }
    }
    return String(decoding: decoded, as: UTF8.self)
  }

  private static func hexDigit(_ byte: UInt8) -> UInt8? {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
