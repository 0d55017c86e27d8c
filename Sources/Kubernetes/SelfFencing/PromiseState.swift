internal import HostNetworking
package import KubeTypes

/// Decides when the watchdog is fed, and takes one promise from its first write to its withdrawal. The watchdog is armed
/// before this is created, and until `isReleased`.
///
/// Invariant: each feeding has evidence that was requested after the previous one had ended. So at most one follows the
/// last evidence, however long the process pauses, and no clock is needed.
package struct PromiseState: Sendable {
  /// The annotation's value between an announcement and its promise.
  private static let placeholder = "pending"

  package let promise: FencingPromise
  /// Read it before a ping or a read of the Node is sent, and pass it back with the response.
  package private(set) var challenge: UInt64 = 0
  package private(set) var mayFeed = false
  /// The promise is not stored, and no write that is under way can store it.
  package private(set) var isReleased = false
  private var isStored = false
  private var isWithdrawing = false
  /// Every write of the promise is conditional on this resource version.
  private let baseVersion: String

  /// Returns the update that must be stored before a promise can be made, or nil if it is.
  ///
  /// The write of a promise may commit after its boot has ended. The version that it is conditional on therefore has the
  /// annotation already, so that the `BootGate` of the next boot starts no pod while that write can succeed.
  package static func announcement(on node: Node) -> Node? {
    guard node.annotations[FencingKey.promise] == nil else { return nil }
    return node.with { $0.metadata.annotations[FencingKey.promise] = placeholder }
  }

  package init(_ promise: FencingPromise, on node: Node) {
    precondition(Self.announcement(on: node) == nil, "the promise was not announced")
    self.promise = promise
    baseVersion = node.resourceVersion
  }

  /// Nothing is left to write or to confirm.
  package var isSettled: Bool { isStored && !isWithdrawing }

  package mutating func withdraw() { isWithdrawing = true }

  /// A witness has responded.
  package mutating func confirm(_ answered: UInt64) {
    if answered == challenge { mayFeed = true }
  }

  /// Call it after the write to the device has returned.
  package mutating func didFeed() {
    precondition(mayFeed, "the watchdog was fed without evidence")
    (challenge, mayFeed) = (challenge + 1, false)
  }

  /// Takes a linearizable read of the Node, or nil if there is none. Returns the update to send. Only the next read
  /// tells what has come of that.
  package mutating func observe(_ node: Node?, challenge answered: UInt64) -> Node? {
    guard !isReleased else { return nil }
    if node?.annotations[FencingKey.request] == nil { confirm(answered) }
    let text = promise.text
    isStored = node?.annotations[FencingKey.promise] == text
    // This goes on during a withdrawal, because an earlier copy can succeed for as long as the version stands.
    if let node, node.resourceVersion == baseVersion {
      return node.with { $0.metadata.annotations[FencingKey.promise] = text }
    }
    isReleased = !isStored
    guard let node, isStored, isWithdrawing else { return nil }
    return node.with { $0.metadata.annotations[FencingKey.promise] = nil }
  }
}
