internal import KubeObject
internal import NIOCore
internal import Synchronization

/// Decides by SubjectAccessReview whether a user may use a subresource of this Node.
final class KubeletAuthorizer: Sendable {
  private let lifetime: (allowed: Duration, denied: Duration)
  private let nodeName: String
  private let reviews: Reviews
  private let decisions = Mutex(ReviewCache<Bool>())

  init(_ settings: KubeletServer.Settings, reviews: Reviews) {
    nodeName = settings.nodeName
    lifetime = settings.decisionLifetime
    self.reviews = reviews
  }

  /// Throws 403 unless the user has the verb on one of the subresources.
  func authorize(_ user: User, to verb: String, _ subresources: [String]) async throws(RequestFailure) {
    var failure: RequestFailure?
    for subresource in subresources {
      do {
        if try await allows(user, verb, subresource) { return }
      } catch {
        failure = error
      }
    }
    let list = subresources.joined(separator: " ")
    throw failure
      ?? RequestFailure(
        403, "Forbidden (user=\(user.name), verb=\(verb), resource=nodes, subresource(s)=[\(list)])")
  }

  private func allows(_ user: User, _ verb: String, _ subresource: String) async throws(RequestFailure)
    -> Bool
  {
    let attributes: JSONValue = [
      "verb": .string(verb), "version": "v1", "resource": "nodes", "subresource": .string(subresource),
      "name": .string(nodeName),
    ]
    var spec: JSONValue = [
      "resourceAttributes": attributes, "user": .string(user.name), "groups": .strings(user.groups),
    ]
    if !user.uid.isEmpty { spec["uid"] = .string(user.uid) }
    spec["extra"] = user.extra
    let key = spec.encoded()
    if let known = decisions.withLock({ $0.value(for: key, now: .now()) }) { return known }
    let isAllowed = try await reviews.allows(spec)
    let expiry = NIODeadline.now() + TimeAmount(isAllowed ? lifetime.allowed : lifetime.denied)
    decisions.withLock { $0.insert(isAllowed, for: key, isRefusal: !isAllowed, until: expiry) }
    return isAllowed
  }
}
