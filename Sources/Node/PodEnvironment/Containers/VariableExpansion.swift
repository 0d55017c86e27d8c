/// Replaces `$(NAME)` by a variable's value, and `$$` by `$`. A reference to an unknown variable stays as it is.
package enum VariableExpansion {
  /// Linux starts no program with a longer argument or variable. Without a bound, variables that refer to each other
  /// could double in size with each one.
  static let maxBytes = 128 << 10

  package static func expand(_ text: String, value: (String) -> String?) throws(PodEnvironmentError) -> String
  {
    let (dollar, open, close) = (UInt8(ascii: "$"), UInt8(ascii: "("), UInt8(ascii: ")"))
    let bytes = Array(text.utf8)
    let lastClose = bytes.lastIndex(of: close) ?? 0
    var output: [UInt8] = []
    var index = 0
    while index < bytes.count {
      let next = bytes[index] == dollar && index + 1 < bytes.count ? bytes[index + 1] : nil
      if next == open, index < lastClose, let end = bytes[index...].firstIndex(of: close) {
        let name = String(decoding: bytes[(index + 2)..<end], as: UTF8.self)
        if let value = value(name) { output += value.utf8 } else { output += bytes[index...end] }
        index = end + 1
      } else {
        output.append(bytes[index])
        index += next == dollar ? 2 : 1
      }
      guard output.count <= maxBytes else {
        throw PodEnvironmentError(
          "a variable or an argument is longer than 128 KiB, which Linux does not allow")
      }
    }
    return String(decoding: output, as: UTF8.self)
  }
}
