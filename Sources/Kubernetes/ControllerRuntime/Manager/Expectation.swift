internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// Something that the cache must show before a key is reconciled again.
struct Expectation: Sendable {
  enum Condition: Sendable {
    /// The watch has reached this resource version. That holds even if the object is gone again.
    case version(UInt64)
    /// See `Feed.requestBarrier`.
    case barrier(Int)
    case gone(ObjectKey, uid: String)
    /// The object is gone or has a deletion timestamp.
    case deleting(ObjectKey, uid: String)
    case changed(ObjectKey, from: String)
  }

  var feed: SubscriptionID
  var condition: Condition

  var isBarrier: Bool { if case .barrier = condition { true } else { false } }

  /// What the response to a write proves about the server that the cache may not show yet. `cached` is the object
  /// that the request names.
  static func conditions(
    after request: APIRequest, _ response: APIResponse, cached: Unstructured?
  ) -> [Condition] {
    let key = request.key
    let (uid, version) = request.preconditions
    // Otherwise the cache already shows a successor of the object.
    let target = cached.flatMap { uid.isEmpty || $0.uid == uid ? $0 : nil }
    switch response {
    case .success(let body):
      var conditions: [Condition] = []
      if let written = UInt64(body.resourceVersion) { conditions.append(.version(written)) }
      // A deletion is answered with a Status, or with the object at a version from before it.
      if request.deletes, let target { conditions.append(.deleting(key, uid: target.uid)) }
      return conditions
    case .failure(let status):
      guard let target, !request.name.isEmpty else { return [] }
      if status.isNotFound { return [.gone(key, uid: target.uid)] }
      return status.isConflict && version == target.resourceVersion ? [.changed(key, from: version)] : []
    }
  }
}

extension APIRequest {
  /// Each is empty if the request doesn't have it.
  var preconditions: (uid: String, resourceVersion: String) {
    switch verb {
    case .update(let body), .patch(_, let body): (body.uid, body.resourceVersion)
    case .delete(let options): (options.uid, options.resourceVersion)
    default: ("", "")
    }
  }

  fileprivate var deletes: Bool {
    if case .delete = verb { true } else { subresource == "eviction" }
  }

  /// Whether the request takes effect at most once, however often it is sent.
  var isIdempotent: Bool {
    switch verb {
    case .create(let body): subresource.isEmpty && !body.name.isEmpty
    case .update: !preconditions.resourceVersion.isEmpty
    case .delete: !preconditions.uid.isEmpty
    default: false
    }
  }
}

extension APIStatus {
  /// Whether the failure is part of normal operation with a cache that lags.
  var isRoutine: Bool { isConflict || isNotFound || isAlreadyExists || isNamespaceTerminating }

  /// Whether a write that failed with this status may have taken effect, or may still. A server reports a timeout
  /// of its store as an ordinary error.
  package var mayHaveTakenEffect: Bool {
    isUnknownOutcome || (code >= 500 && !isUnreachable && !isFromAdmissionWebhook)
  }

  /// Admission comes before anything is stored. The API has no code for its failures, but these are also the phrases
  /// of kube-apiserver. A conversion webhook does not count, because it is called after the write too.
  private var isFromAdmissionWebhook: Bool {
    let text = message.trimmingPrefix("Internal error occurred: ")
    return ["failed calling webhook \"", "admission webhook \"", "the admission webhooks have not synced"]
      .contains { text.hasPrefix($0) }
  }
}
