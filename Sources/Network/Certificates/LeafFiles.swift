internal import Glibc
internal import Host
internal import PKI

/// Where a leaf certificate and its key are kept, and who else may write there.
///
/// A renewal changes one file, atomically, so that no reader sees a certificate with another's key: it keeps a key
/// that has a file of its own, and makes a new one if both share a file. Writers must exclude each other.
package struct LeafFiles: Sendable {
  package enum Custody: Sendable {
    /// Only Tern writes the files, so whatever does not fit is replaced.
    case exclusive
    /// An operator may bring certificates. One was made here if it is from our CA, for our common name. Servers that
    /// share the files depend on their own names, so a renewal keeps the names and usages that it finds.
    case shared
    /// An operator may bring certificates, and takes ours to other machines. So a missing key has been moved, not lost.
    /// Every certificate from our CA was made here, and a renewal keeps its subject and names.
    case distributed
  }

  package let certificate: String
  package let key: String
  let custody: Custody

  package init(certificate: String, key: String, custody: Custody) {
    self.certificate = certificate
    self.key = key
    self.custody = custody
  }

  /// One file with the certificates followed by the key, which is how a kubelet stores them.
  package init(combined file: String) { self.init(certificate: file, key: file, custody: .exclusive) }

  var areCombined: Bool { certificate == key }

  /// What one of the files holds.
  enum Content<Value: Sendable>: Sendable {
    case missing
    case corrupt([UInt8], problem: String)
    case valid(Value)

    var value: Value? { if case .valid(let value) = self { value } else { nil } }
    var problem: String? { if case .corrupt(_, let problem) = self { problem } else { nil } }
  }

  /// An operator's file that cannot be read, or a key that is encrypted, may well be intact. That is an error.
  func read<Value>(_ file: String, _ parse: ([UInt8]) throws -> Value) throws -> Content<Value> {
    let bytes: [UInt8]?
    do { bytes = try SmallFile.readIfPresent(file) } catch {
      guard custody == .exclusive else { throw error }
      return .corrupt([], problem: "\(error)")
    }
    guard let bytes else { return .missing }
    do { return .valid(try parse(bytes)) } catch {
      let isEncrypted = PEM.blocks(bytes).contains { $0.hasHeaders || $0.label == "ENCRYPTED PRIVATE KEY" }
      guard custody == .exclusive || !isEncrypted else {
        throw CommandFailure("\(file): \(error)", status: .unreadable)
      }
      return .corrupt(bytes, problem: "\(file): \(error)")
    }
  }

  /// What looks corrupt may be an operator's file in another format, so it is kept as `FILE.corrupt`.
  func write<Value>(_ text: String, to file: String, mode: UInt32, replacing old: Content<Value>) throws {
    if let slash = file.lastIndex(of: "/") { try Directories.create(String(file[..<slash])) }
    guard custody != .exclusive else {
      return try SmallFile.replace(file, with: Array(text.utf8), mode: mode)
    }
    if case .corrupt(let bytes, _) = old, !bytes.isEmpty {
      try SmallFile.replace(file + ".corrupt", with: bytes, mode: 0o600)
    }
    try Self.replace(file, with: text, mode: mode)
  }

  /// Replaces a file that an operator may have arranged. A symbolic link stays, and its target is replaced. A file that
  /// root renews keeps its owner.
  package static func replace(_ file: String, with text: String, mode: UInt32) throws {
    let path = Directories.absolute(file)
    let before = try? FileStatus(path)
    try SmallFile.replace(path, with: Array(text.utf8), mode: mode)
    if let before, geteuid() == 0 { lchown(path, before.owner, before.group) }
  }
}
