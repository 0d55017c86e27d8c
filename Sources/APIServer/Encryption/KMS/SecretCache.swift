/// What a plugin has answered for the key sources of stored values, by their digests. It reads no clock.
///
/// A secret counts as proven once it has decrypted a value. Until then it is kept only briefly, because a
/// plugin with a wrong key may return wrong bytes in place of an error.
///
/// Invariant: it has at most `capacity` entries.
struct SecretCache: Sendable {
  typealias Answer = Result<[UInt8], KMSFailure>

  private struct Entry {
    var answer: Answer
    var time: Duration
    var isProven = false

    var expiry: Duration { time + (isProven ? SecretCache.lifetime : SecretCache.retryPause) }
  }

  /// As upstream's. It bounds how long a key that the KMS has revoked stays readable.
  static let lifetime = Duration.seconds(24 * 3600)
  static let retryPause = Duration.seconds(1)

  private let capacity: Int
  private var entries: [[UInt8]: Entry] = [:]

  /// There is one seed for each start of a server and each key ID, as long as an object of that time remains.
  init(capacity: Int = 4096) { self.capacity = capacity }

  var provenCount: Int { entries.values.count { $0.isProven } }

  /// Returns nil if the plugin has to be asked.
  func answer(for digest: [UInt8], at now: Duration) -> Answer? {
    entries[digest].flatMap { now < $0.expiry ? $0.answer : nil }
  }

  /// Returns the last answer if it was a failure, even an expired one.
  func lastFailure(for digest: [UInt8]) -> KMSFailure? {
    if case .failure(let failure) = entries[digest]?.answer { failure } else { nil }
  }

  mutating func record(_ answer: Answer, for digest: [UInt8], at now: Duration) {
    if entries[digest] == nil, entries.count >= capacity,
      let first = entries.min(by: { $0.value.expiry < $1.value.expiry })?.key
    {
      entries[first] = nil
    }
    entries[digest] = Entry(answer: answer, time: now)
  }

  mutating func markProven(_ secret: [UInt8], for digest: [UInt8]) {
    if entries[digest]?.answer == .success(secret) { entries[digest]?.isProven = true }
  }

  /// - retried: the digests that the plugin is being asked about, whose ``lastFailure(for:)`` is still needed.
  mutating func removeExpired(at now: Duration, except retried: Set<[UInt8]>) {
    entries = entries.filter { now < $0.value.expiry || retried.contains($0.key) }
  }
}
