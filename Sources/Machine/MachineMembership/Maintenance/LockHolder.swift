/// The value of the `MaintenanceLock`'s key. It is a phrase, because earlier releases print it as it is.
struct LockHolder: Sendable, Equatable {
  private static let (limitPrefix, limitSuffix) = (", for at most ", " s)")

  let text: String

  /// `command` says which command runs where.
  init(_ command: String, process: Int32, endsWithin limit: Duration?) {
    let end = limit.map { Self.limitPrefix + "\($0.components.seconds)" + Self.limitSuffix } ?? ")"
    text = "\(command) (process \(process)" + end
  }

  init(stored bytes: some Collection<UInt8>) { text = String(decoding: bytes.prefix(200), as: UTF8.self) }

  /// How long it may keep the lock, if it has said so. Others wait for such a holder, instead of failing.
  var limit: Duration? {
    guard text.hasSuffix(Self.limitSuffix) else { return nil }
    let rest = text.dropLast(Self.limitSuffix.count)
    guard let digits = rest.split(separator: " ").last, let seconds = UInt16(digits),
      rest.dropLast(digits.count).hasSuffix(Self.limitPrefix)
    else { return nil }
    return .seconds(seconds)
  }
}
