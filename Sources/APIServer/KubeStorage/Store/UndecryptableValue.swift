/// What stands in for a value that no configured key decrypts. It is never written to the store.
package enum UndecryptableValue {
  /// Every encrypted value begins with this.
  package static let encryptedPrefix = Array("k8s:enc:".utf8)
  private static let prefix = encryptedPrefix + "failed:".utf8

  package static func marker(_ reason: String) -> [UInt8] { prefix + reason.utf8 }

  /// Returns why the value could not be decrypted, or nil if it is no marker.
  package static func reason(_ value: [UInt8]) -> String? {
    value.starts(with: prefix) ? String(decoding: value.dropFirst(prefix.count), as: UTF8.self) : nil
  }
}
