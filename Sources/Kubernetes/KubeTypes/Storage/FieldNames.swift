/// The names of the fields that views have. A packed object holds their numbers in their place.
enum FieldNames {
  static let all: [String] = fieldNameTable.utf8.split(separator: UInt8(ascii: "\n")).map {
    String(decoding: $0, as: UTF8.self)
  }

  /// The names are ASCII, so no other text is equal to one of them.
  static let numbers = Dictionary(uniqueKeysWithValues: zip(all, 0...))

  /// Stands for a name that is not in the table, and follows as a string.
  static let spelledOut = 0xFFFF
}
