/// JSON objects or arrays that follow each other without a separator, as `jq` writes them.
enum JSONStream {
  /// Returns the bytes of each value, unchecked, with its first line. Returns nil if the last one is cut off, or if
  /// anything but white space and YAML's comments stands between them.
  static func values(in text: [UInt8]) -> [(line: Int, bytes: ArraySlice<UInt8>)]? {
    enum Context { case structure, string, escape, comment }
    var values: [(line: Int, bytes: ArraySlice<UInt8>)] = []
    var (context, depth, line) = (Context.structure, 0, 1)
    var start = (line: 1, index: 0)
    for (index, byte) in text.enumerated() {
      if byte == 0x0A { line += 1 }
      switch (context, Unicode.Scalar(byte)) {
      case (.escape, _): context = .string
      case (.string, "\\"): context = .escape
      case (.string, "\""), (.comment, "\n"): context = .structure
      case (.string, _), (.comment, _), (_, " "), (_, "\t"), (_, "\r"), (_, "\n"): break
      case (_, "{"), (_, "["):
        if depth == 0 { start = (line, index) }
        depth += 1
      case (_, "#") where depth == 0: context = .comment
      case _ where depth == 0: return nil
      case (_, "\""): context = .string
      case (_, "}"), (_, "]"):
        depth -= 1
        if depth == 0 { values.append((start.line, text[start.index...index])) }
      default: break
      }
    }
    return depth == 0 ? values : nil
  }
}
