/// The responses of one provider that still hold. Times are those of a monotonic clock.
struct ResponseCache: Sendable {
  private struct Key: Hashable {
    var scope: ProviderResponse.Scope
    var subject: Substring
    var identity: [String]

    init(_ scope: ProviderResponse.Scope, _ repository: String, _ identity: [String]) {
      (self.scope, self.identity) = (scope, identity)
      subject = scope == .image ? repository[...] : scope == .registry ? repository.prefix { $0 != "/" } : ""
    }
  }

  /// Pods choose the images. Beyond this, the response that would expire first is dropped.
  static let maxEntries = 1000

  private var entries: [Key: (response: ProviderResponse, expiry: Duration)] = [:]

  /// - Parameter identity: All that the provider is told of the pod. Empty if it is told nothing.
  func response(for repository: String, identity: [String], at now: Duration) -> ProviderResponse? {
    ProviderResponse.Scope.allCases.compactMap { entries[Key($0, repository, identity)] }
      .first { now < $0.expiry }?.response
  }

  mutating func add(
    _ response: ProviderResponse, for repository: String, identity: [String], at now: Duration
  ) {
    entries = entries.filter { now < $0.value.expiry }
    guard response.cacheDuration > .zero else { return }
    if entries.count >= Self.maxEntries, let first = entries.min(by: { $0.value.expiry < $1.value.expiry }) {
      entries[first.key] = nil
    }
    entries[Key(response.scope, repository, identity)] = (response, now + response.cacheDuration)
  }
}
