package import NIOCore
internal import Sockets

/// Carries bytes of any protocol between two TCP connections.
package enum Relay {
  /// Call it on the event loop of both. They must have `autoRead` off and `allowRemoteHalfClosure` on.
  package static func join(_ one: any Channel, _ other: any Channel) {
    let (near, far) = RelayHandler.symmetricPair()
    do {
      try one.pipeline.syncOperations.addHandler(near)
      try other.pipeline.syncOperations.addHandler(far)
    } catch {
      one.close(promise: nil)
      return other.close(promise: nil)
    }
    for (channel, partner) in [(one, other), (other, one)] {
      channel.closeFuture.whenComplete { _ in GracefulClose.begin(on: partner) }
      channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil) }
    }
  }
}
