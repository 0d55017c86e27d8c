/// The short hashes in the names of ReplicaSets and ControllerRevisions. They use FNV, as upstream's do.
enum NameHash {
  /// Upstream's alphabet for generated names. It has no vowels, so it spells no words.
  static let alphabet = Array("bcdfghjklmnpqrstvwxz2456789".utf8)

  /// Hashes the bytes and the decimal collision count with FNV-1, and maps each decimal digit of the result
  /// to a letter. For a StatefulSet's revision this is upstream's value.
  static func of(_ bytes: [UInt8], collisionCount: Int) -> String {
    var hash: UInt32 = 2_166_136_261
    for byte in bytes + Array(String(collisionCount).utf8) { hash = (hash &* 16_777_619) ^ UInt32(byte) }
    return String(decoding: String(hash).utf8.map { alphabet[Int($0) % alphabet.count] }, as: UTF8.self)
  }

  /// Joins an owner's name and a hash, and shortens the name to `limit` bytes first.
  static func name(_ owner: String, hash: String, limit: Int) -> String {
    var prefix = Array(owner.utf8.prefix(limit))
    // A dash must not follow a dot.
    if prefix.last == UInt8(ascii: ".") { prefix.removeLast() }
    return String(decoding: prefix, as: UTF8.self) + "-" + hash
  }
}
