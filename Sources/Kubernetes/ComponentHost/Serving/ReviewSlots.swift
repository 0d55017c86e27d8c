internal import MetricTypes
internal import PKI
internal import Synchronization

/// Limits how many bearer tokens are reviewed at once.
///
/// Anyone can cause a review, and reviews share their connection with the election. Tokens whose last review allowed
/// them have slots of their own, so that clients with bad tokens cannot keep Prometheus out. Each request is still
/// reviewed.
///
/// Invariant: at most `maxKnownTokens` are remembered, each as its digest.
final class ReviewSlots: Sendable {
  static let maxReviews = 4
  static let maxKnownTokens = 64

  private let unknownReviews = Gauge()
  private let knownReviews = Gauge()
  /// The one that was allowed longest ago is first.
  private let known = Mutex<[[UInt8]]>([])

  /// Returns nil if no slot is free. The caller gives the slot back with `leave`.
  func enter(token: String) -> Gauge? {
    let digest = SHA256.hash(Array(token.utf8))
    let reviews = known.withLock { $0.contains(digest) } ? knownReviews : unknownReviews
    return reviews.enter(limit: Self.maxReviews) ? reviews : nil
  }

  func record(token: String, isAllowed: Bool) {
    let digest = SHA256.hash(Array(token.utf8))
    known.withLock { known in
      known.removeAll { $0 == digest }
      if isAllowed { known.append(digest) }
      if known.count > Self.maxKnownTokens { known.removeFirst() }
    }
  }
}
