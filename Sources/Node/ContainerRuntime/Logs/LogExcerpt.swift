/// The end of a container's log, as the termination message of `FallbackToLogsOnError`.
package enum LogExcerpt {
  private static let maxLines = 80
  private static let maxBytes = 2048

  static func read(_ path: String) -> String {
    // A record has up to 16 KiB of text, and the first one that is read is incomplete.
    let (bytes, isWhole) = Files.tail(path, count: 40 << 10)
    return text(of: isWhole ? bytes[...] : bytes.drop { $0 != 10 })
  }

  /// Takes records of the form `TIME STREAM F|P TEXT`, where `P` marks a line that goes on.
  package static func text(of records: ArraySlice<UInt8>) -> String {
    var text: [UInt8] = []
    for record in records.split(separator: 10).suffix(maxLines) {
      let fields = record.split(separator: 32, maxSplits: 3, omittingEmptySubsequences: false)
      guard fields.count == 4 else { continue }
      text += fields[3]
      if fields[2].first != UInt8(ascii: "P") { text.append(10) }
    }
    // The cut may fall within a character.
    return String(decoding: text.suffix(maxBytes).drop { $0 & 0xC0 == 0x80 }, as: UTF8.self)
  }
}
