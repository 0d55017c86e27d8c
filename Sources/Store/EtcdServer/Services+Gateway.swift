import EtcdGateway
import HTTP2
import Keyspace
import Member
import NIOCore
import StoreAuthentication

extension Services {
  /// Returns what serves a client address: these services, and the JSON gateway in front of them.
  func withGateway(_ configuration: EtcdServerConfiguration) -> any CallRouter {
    var limits = Gateway.Limits()
    limits.maxMessageBytes = configuration.transport.maxMessageBytes
    limits.maxUncheckedBytes.perRequest = context.limits.maxUnauthenticatedBytes
    // An operation is an element of a list, and two objects.
    limits.maxValues = 4 * context.limits.maxDecodedOperations
    return Gateway(
      self, settings: configuration.gateway, limits: limits,
      authenticatesCommonNames: { [context] in
        context.authenticator.options.acceptsCommonNames && context.keyspace.isAuthEnabled
      },
      checkCredentials: { self.refusal(of: $0.credentials, on: $0.eventLoop) },
      runBlocking: { [context] work in context.pools.reads.submit { _ in work() } })
  }

  /// As in `DeferredCall`, the member catches up before it refuses.
  private func refusal(of credentials: CallCredentials, on loop: any EventLoop) -> EventLoopFuture<
    GRPCStatus?
  > {
    guard Authorization(credentials, .user, context).refusal != nil else {
      return loop.makeSucceededFuture(nil)
    }
    let promise = loop.makePromise(of: GRPCStatus?.self)
    context.member.confirmRead(timeout: context.limits.requestTimeout, on: loop) { [context] result in
      switch result {
      case .success: promise.succeed(Authorization(credentials, .user, context).refusal)
      case .failure(let error): promise.succeed(GRPCStatus(error))
      }
    }
    return promise.futureResult
  }
}
