internal import HTTP2
internal import NIOCore
internal import ProtobufRPC
internal import Sockets
internal import SwiftProtobuf

/// Serves small unary gRPC calls on a Unix socket, each in a task of its own.
struct UnaryServer: CallRouter {
  typealias Method = @Sendable (ByteBuffer) async throws -> [UInt8]

  /// By path.
  let methods: [String: Method]

  /// An error that is not a `GRPCStatus` has the code UNKNOWN, as in Go.
  static func method<Request: Message>(_ body: @escaping @Sendable (Request) async throws -> some Message)
    -> Method
  {
    { bytes in
      guard let request: Request = GRPCChannel.decode(bytes) else {
        throw GRPCStatus(.invalidArgument, "the request is malformed")
      }
      return try await body(request).serializedBytes()
    }
  }

  /// Replaces any socket at the path, and serves until the task is cancelled.
  func run(at path: String, on loop: any EventLoop) async throws {
    var limits = ServerLimits()
    (limits.maxConcurrentStreams, limits.maxMessageBytes) = (32, 64 << 10)
    let server = try await GRPCServer.bind(
      host: path, port: 0, group: loop, router: self, limits: limits,
      connections: ConnectionLimit(maximum: 128)
    ).get()
    while (try? await Task.sleep(for: .seconds(3600))) != nil {}
    try? await server.shutdown(within: .zero).get()
  }

  func handler(for call: any ServerCall) -> (any CallHandler)? {
    methods[call.path].map { Handler(call, method: $0) }
  }

  private final class Handler: CallHandler {
    private let call: any ServerCall
    private let method: Method
    private var task: Task<Void, Never>?

    init(_ call: any ServerCall, method: @escaping Method) {
      self.call = call
      self.method = method
    }

    func received(_ message: ByteBuffer) {
      guard task == nil else { return }
      let (loop, call) = (call.eventLoop, NIOLoopBound(call, eventLoop: call.eventLoop))
      task = Task { [method] in
        do {
          let response = try await method(message)
          loop.execute { call.value.finish(with: ByteBuffer(bytes: response)) }
        } catch {
          loop.execute { call.value.finish(error as? GRPCStatus ?? GRPCStatus(.unknown, "\(error)")) }
        }
      }
    }

    func receivedEnd() {
      if task == nil { call.finish(GRPCStatus(.invalidArgument, "the call has no request")) }
    }

    func writable() {}

    func cancelled() { task?.cancel() }
  }
}
