internal import Host
internal import Synchronization

/// The credentials of a bucket, which another program may renew in their file at any time.
final class CredentialSource: Sendable {
  private let initial: S3Credentials
  private let file: String?
  private let profile: String?
  /// The last complete credentials in the file. They bridge the moment in which it is rewritten.
  private let latest: Mutex<S3Credentials>

  init(_ initial: S3Credentials, file: String?, profile: String?) {
    (self.initial, self.file, self.profile) = (initial, file, profile)
    latest = Mutex(initial)
  }

  /// The `fallback` is for a bucket that refuses the file's credentials, as when a master has an outdated copy.
  func read() -> (current: S3Credentials, fallback: S3Credentials?) {
    // A pipe would block.
    if let file, FileStatus.kind(of: file) == .regular,
      let text = try? SmallFile.readText(file, limit: 1 << 16),
      let renewed = S3Credentials(file: text, profile: profile)
    {
      latest.withLock { $0 = renewed }
    }
    let current = latest.withLock { $0 }
    return (current, current == initial ? nil : initial)
  }
}
