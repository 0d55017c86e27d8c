/// A pattern that reads one byte for each character, so that a copy of a Unicode class takes a few instructions.
///
/// Two non-ASCII characters are alike to a pattern if the same of its wide atoms match them. So such a character
/// becomes a byte with the high bit, and one bit for each atom that matches it. Each wide atom becomes the class of
/// the bytes that it stands for.
struct NarrowPattern: Sendable {
  private static let maxAtoms = 7

  private let program: RegularExpression
  /// The distinct wide atoms. Nil if they are too many for a byte's bits, and only ASCII texts can be read.
  private let atoms: [RegularExpression]?

  /// Whether the narrow form of a pattern reads all texts.
  static func isComplete(_ pattern: RE2Pattern) -> Bool {
    pattern.hasAllWideAtoms && Set(pattern.wideAtoms.map { pattern.bytes[$0] }).count <= maxAtoms
  }

  /// The pattern must be valid. Fails if it has no narrow form.
  init?(_ pattern: RE2Pattern) {
    guard pattern.hasAllWideAtoms else { return nil }
    let isComplete = Self.isComplete(pattern)
    var atoms: [RegularExpression] = []
    var classes: [ArraySlice<UInt8>: String] = [:]
    var (text, end) = ("", 0)
    for range in pattern.wideAtoms {
      let source = pattern.bytes[range]
      if classes[source] == nil {
        guard let atom = try? RegularExpression(String(decoding: source, as: UTF8.self)) else { return nil }
        classes[source] = Self.byteClass(of: atom, bit: isComplete ? Self.bit(ofAtom: atoms.count) : 0)
        if isComplete { atoms.append(atom) }
      }
      text += String(decoding: pattern.bytes[end..<range.lowerBound], as: UTF8.self)
      text += classes[source] ?? ""
      end = range.upperBound
    }
    text += String(decoding: pattern.bytes[end...], as: UTF8.self)
    guard let program = try? RegularExpression(text, limit: .schema, isLatin1: true) else { return nil }
    self.program = program
    self.atoms = isComplete ? atoms : nil
  }

  /// Whether the text, or a part of it, matches. Nil if it cannot be read.
  func matches(_ text: String) -> Bool? {
    if text.utf8.allSatisfy({ $0 < 0x80 }) { return program.matches(text) }
    guard let atoms else { return nil }
    var known: [Unicode.Scalar: UInt8] = [:]
    let bytes: [UInt8] = text.unicodeScalars.map { character in
      if character.isASCII { return UInt8(character.value) }
      if let byte = known[character] { return byte }
      var byte: UInt8 = 0x80
      for (index, atom) in atoms.enumerated() where atom.matches(String(character)) {
        byte |= Self.bit(ofAtom: index)
      }
      known[character] = byte
      return byte
    }
    return bytes.withUnsafeBufferPointer { program.matches(bytes: $0) }
  }

  /// The first atoms have the high bits, whose bytes form the fewest ranges.
  private static func bit(ofAtom index: Int) -> UInt8 { 0x40 >> index }

  private static func byteClass(of atom: RegularExpression, bit: UInt8) -> String {
    var ranges: [(first: UInt8, last: UInt8)] = []
    for byte in UInt8.min...UInt8.max
    where byte < 0x80 ? atom.matches(String(Unicode.Scalar(byte))) : byte & bit != 0 {
      if ranges.last?.last == byte &- 1 {
        ranges[ranges.count - 1].last = byte
      } else {
        ranges.append((byte, byte))
      }
    }
    func code(_ byte: UInt8) -> String { #"\x{"# + String(byte, radix: 16) + "}" }
    if ranges.isEmpty { return #"[^\x00-\xff]"# }
    return "[" + ranges.map { code($0.first) + "-" + code($0.last) }.joined() + "]"
  }
}
