import Certificates
import Glibc
import Host
import PKI
import Primitives

/// The files of a certificate directory, locked against other writers for as long as this object lives. Names
/// are relative to the directory. Every write is atomic, and only the owner can read a key.
final class CertificateDirectory {
  private let directory: String
  private let lock: Int32

  init(_ directory: String) throws {
    try Directories.create(directory)
    self.directory = directory
    lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard lock >= 0 else { throw Self.failure("open \(directory)") }
    while flock(lock, LOCK_EX) != 0, errno == EINTR {}
  }

  deinit {
    if lock >= 0 { close(lock) }
  }

  func path(_ name: String) -> String { directory + "/" + name }

  func certificates(_ name: String) throws -> [Certificate]? { try read(name, Certificate.all(pem:)) }

  func key(_ name: String) throws -> PrivateKey? { try read(name, PrivateKey.init(pem:)) }

  /// Returns nil if the file does not exist.
  func read<Value>(_ name: String, _ parse: ([UInt8]) throws -> Value) throws -> Value? {
    guard let bytes = try SmallFile.readIfPresent(path(name)) else { return nil }
    do {
      return try parse(bytes)
    } catch {
      throw CommandFailure("\(path(name)): \(error). Restore the file, or move it away.", status: .unreadable)
    }
  }

  /// The names of the certificates in a folder, without `.crt`, in order.
  func stems(in folder: String) throws -> [String] {
    try Directories.names(in: path(folder)).filter { $0.hasSuffix(".crt") }.map { String($0.dropLast(4)) }
      .sorted()
  }

  func createKey(_ name: String) throws -> PrivateKey {
    let key = try PrivateKey.generateP256()
    try write(key.pem, to: name, mode: 0o600)
    return key
  }

  func write(_ text: String, to name: String, mode: UInt32 = 0o644) throws {
    try LeafFiles.replace(path(name), with: text, mode: mode)
  }

  func move(_ name: String, to target: String) throws {
    guard rename(path(name), path(target)) == 0, fsync(lock) == 0 else {
      throw Self.failure("rename \(path(name))")
    }
  }

  func remove(_ name: String) throws {
    guard unlink(path(name)) == 0 || errno == ENOENT else { throw Self.failure("remove \(path(name))") }
  }

  private static func failure(_ action: String) -> CommandFailure {
    CommandFailure("cannot \(action): \(errnoText(errno))")
  }
}
