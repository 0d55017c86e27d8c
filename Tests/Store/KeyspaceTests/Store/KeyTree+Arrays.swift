@testable import Keyspace

extension KeyTree {
  /// Makes `head` the newest version of `key`, and returns the one before, or -1.
  @discardableResult
  mutating func exchange(_ key: [UInt8], head: Int32) -> Int32 {
    key.withUnsafeBytes { bytes in
      let key = HashedKey(bytes)
      let found = table.find(key)
      let previous = table.head(found)
      _ = setHead(head, of: key, found)
      return previous
    }
  }

  func head(of key: [UInt8]) -> Int32 { key.withUnsafeBytes { table.head(table.find(HashedKey($0))) } }
}
