internal import KubeObject

/// Users by tokens that a file lists (`--token-auth-file`): lines of `token,user,uid,"group1,group2"`.
package struct StaticTokens: Sendable {
  package struct FileError: Error, Sendable, CustomStringConvertible {
    package let description: String
  }

  private var users: [ExactText: UserInfo] = [:]

  package init(csv: String) throws(FileError) {
    for record in CSVRecords.read(csv) {
      guard record.count >= 3 else {
        throw FileError(
          description:
            "each line of the token file must have at least 3 columns (token, user name, user uid), found "
            + "\(record.count)")
      }
      guard !record[0].isEmpty else { continue }
      let groups = record.count > 3 ? record[3].split(separator: ",").map(String.init) : []
      users[ExactText(record[0])] = UserInfo(name: record[1], uid: record[2], groups: groups)
    }
  }

  func user(of token: String) -> UserInfo? { users[ExactText(token)] }
}

/// RFC 4180: fields may stand in quotes, and then hold commas, line breaks and doubled quotes. Empty lines
/// are no records.
private enum CSVRecords {
  static func read(_ text: String) -> [[String]] {
    var records: [[String]] = []
    var record: [String] = []
    var field: [UInt8] = []
    var isQuoted = false
    var wasQuote = false
    func ended() -> String { String(decoding: field, as: UTF8.self) }
    for byte in Array(text.utf8) + [UInt8(ascii: "\n")] {
      switch byte {
      case UInt8(ascii: "\""):
        // The second of two quotes inside quotes stands for itself.
        if wasQuote { field.append(byte) }
        wasQuote = isQuoted && !wasQuote
        isQuoted.toggle()
        continue
      case UInt8(ascii: ",") where !isQuoted:
        record.append(ended())
        field = []
      case UInt8(ascii: "\n") where !isQuoted:
        if field.last == UInt8(ascii: "\r") { field.removeLast() }
        if !record.isEmpty || !field.isEmpty { records.append(record + [ended()]) }
        record = []
        field = []
      default: field.append(byte)
      }
      wasQuote = false
    }
    return records
  }
}
