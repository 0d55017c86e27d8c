internal import KubeSchema

/// One subscription of the controller manager, and how far it has got.
struct Feed: Sendable {
  var subscription: Subscription
  /// Its store is one of `Cache.metadataStores`.
  let isDynamic: Bool
  /// The controllers that registered the resource.
  var readers: [Int] = []
  /// The controllers that subscribed to it at run time.
  var subscribers: [Int] = []
  /// The cache shows every change up to this resource version. Versions of one resource are ordered (KEP-5504).
  var version: UInt64 = 0
  var isSynced = false
  /// The server does not have the resource.
  var isNotServed = false

  private var barriersSent = 0
  private(set) var barriersPassed = 0
  private var wantsBarrier = false

  init(_ subscription: Subscription, isDynamic: Bool) {
    self.subscription = subscription
    self.isDynamic = isDynamic
  }

  var resource: GroupVersionResource { subscription.resource }

  /// Returns the value of `barriersPassed` at which the cache shows all that has been committed by now. A barrier
  /// that is under way began too early for that, so all who ask meanwhile share the next one.
  mutating func requestBarrier() -> Int {
    wantsBarrier = true
    return barriersSent + 1
  }

  /// Whether a barrier is to be sent now.
  mutating func startBarrier() -> Bool {
    guard wantsBarrier, barriersSent == barriersPassed else { return false }
    wantsBarrier = false
    barriersSent += 1
    return true
  }

  mutating func passBarrier() { barriersPassed = min(barriersPassed + 1, barriersSent) }
}

extension Subscription {
  /// The narrowest subscription that serves both.
  func widened(for other: Subscription) -> Subscription {
    Subscription(
      resource, namespace: namespace == other.namespace ? namespace : "",
      labelSelector: labelSelector == other.labelSelector ? labelSelector : "",
      fieldSelector: fieldSelector == other.fieldSelector ? fieldSelector : "",
      onlyMetadata: onlyMetadata && other.onlyMetadata)
  }
}
