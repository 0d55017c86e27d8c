package import Bytes
package import NIOCore

/// One gRPC call as the server sees it. It lives on its connection's event loop: every member of it is to be
/// used there, and none is Sendable for that reason.
///
/// A call ends once: by `finish`, by the client's reset, or with its connection; after that, sending does
/// nothing.
package protocol ServerCall: AnyObject {
  var eventLoop: any EventLoop { get }
  /// `/etcdserverpb.KV/Put`
  var path: String { get }
  var headers: Headers { get }
  /// From `grpc-timeout`, counted from when the headers came.
  var deadline: NIODeadline? { get }
  var remoteAddress: SocketAddress? { get }
  /// The common name of the client's certificate, if a trusted CA has issued it.
  var clientCommonName: String? { get }
  var isEnded: Bool { get }
  /// Bytes of this call that wait for the client's flow control or its socket. A handler that streams stops
  /// above its own bound and goes on at `writable`.
  var bufferedBytes: Int { get }

  /// Sends one message; the length prefix is added. Headers go out before the first.
  func send(_ message: ByteBuffer)
  /// Like `send(_:)` for the concatenation of `parts`, which are not copied while they wait.
  func send(parts: [ByteBuffer])
  /// Ends the call with trailers.
  func finish(_ status: GRPCStatus)
  /// One message and OK, in as few frames as can be: what a unary call answers.
  func finish(with message: ByteBuffer)
  /// Like `finish(with:)` for the `size` bytes that `write` makes. A short message then needs no buffer of its own.
  func finish(size: Int, _ write: (inout WireWriter) -> Void)
  /// While paused, the client gets no more flow-control window. What its window still allows is delivered.
  func setReceivingPaused(_ isPaused: Bool)
  /// Like `finish(with:)` for the concatenation of `parts`, each of which is freed once it is sent.
  func finish(withParts parts: [ByteBuffer])
}

extension ServerCall {
  package var clientCommonName: String? { nil }
  package func setReceivingPaused(_ isPaused: Bool) {}

  package func finish(size: Int, _ write: (inout WireWriter) -> Void) {
    finish(with: WireWriter.buffer(size: size, write))
  }

  package func send(parts: [ByteBuffer]) { send(joined(parts)) }
  package func finish(withParts parts: [ByteBuffer]) { finish(with: joined(parts)) }

  private func joined(_ parts: [ByteBuffer]) -> ByteBuffer {
    var message = ByteBufferAllocator().buffer(capacity: parts.reduce(0) { $0 + $1.readableBytes })
    for part in parts { message.writeImmutableBuffer(part) }
    return message
  }
}

/// What a service does with one call. All of these come on the call's event loop.
package protocol CallHandler: AnyObject {
  /// A whole message, without its length prefix.
  func received(_ message: ByteBuffer)
  /// The client sends no more.
  func receivedEnd()
  /// `bufferedBytes` fell below the connection's low-water mark.
  func writable()
  /// The client reset the call or sent an invalid message, its deadline passed, or the connection is gone.
  /// Nothing comes after it.
  func cancelled()
}

/// The service table: which handler takes a call.
package protocol CallRouter: Sendable {
  /// nil answers the call with UNIMPLEMENTED and etcd's way of saying it.
  func handler(for call: any ServerCall) -> (any CallHandler)?
  /// Whether a service is known, to say of a path without a handler what of it is unknown.
  func serves(_ service: String) -> Bool
  /// Takes a request that is not gRPC. If it returns nil without responding, the request is for a page.
  func handler(for exchange: any PlainExchange) -> (any CallHandler)?
  /// Where the server counts its clients' bytes.
  var traffic: ClientTraffic? { get }
}

extension CallRouter {
  package func serves(_ service: String) -> Bool { false }
  package func handler(for exchange: any PlainExchange) -> (any CallHandler)? { nil }
  package var traffic: ClientTraffic? { nil }
}

/// Header fields in order, names in lower case.
package struct Headers: Hashable, Sendable {
  package var fields: [(name: String, value: String)]

  package init(_ fields: [(name: String, value: String)] = []) {
    self.fields = fields
  }

  package func first(_ name: String) -> String? {
    // Names are ASCII, and few have the same length. Comparing unequal strings takes a call.
    let length = name.utf8.count
    for index in fields.indices where fields[index].name.utf8.count == length && fields[index].name == name {
      return fields[index].value
    }
    return nil
  }

  package static func == (left: Headers, right: Headers) -> Bool {
    left.fields.elementsEqual(right.fields, by: ==)
  }

  package func hash(into hasher: inout Hasher) {
    for field in fields {
      hasher.combine(field.name)
      hasher.combine(field.value)
    }
  }
}
