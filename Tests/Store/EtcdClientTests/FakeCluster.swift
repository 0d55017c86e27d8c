import EtcdAPI
import Foundation
import HTTP2
import NIOCore
import NIOEmbedded
import SwiftProtobuf

@testable import EtcdClient

/// A cluster made of values: what a test says happens on its connections, at once.
final class FakeCluster {
  final class Call: ClientCall {
    let receiver: any CallReceiver
    var sent: [ByteBuffer] = []
    var isCancelled = false
    /// The method and the token.
    var summary = ""

    init(_ receiver: any CallReceiver) { self.receiver = receiver }
    func send(_ message: ByteBuffer) { sent.append(message) }
    func halfClose() {}
    func sendLast(_ message: ByteBuffer) { sent.append(message) }
    func cancel() { isCancelled = true }
  }

  final class Connection: ClientConnection {
    let eventLoop: any EventLoop
    var isUsable = true
    var openCalls: Int { calls.count }
    var lastHeard = NIODeadline.uptimeNanoseconds(0)
    var callLimit = Int.max
    var onClose: ((GRPCStatus) -> Void)?
    var calls: [Call] = []

    init(_ eventLoop: any EventLoop) { self.eventLoop = eventLoop }

    func start(
      path: String, metadata: Headers, timeout: TimeAmount?, receiver: any CallReceiver
    ) -> any ClientCall {
      let call = Call(receiver)
      call.summary = "\(path.split(separator: "/").last ?? "") \(metadata.first("token") ?? "-")"
      calls.append(call)
      return call
    }

    func ping(_ done: @escaping (Result<TimeAmount, GRPCStatus>) -> Void) {}
    func closeGracefully() { isUsable = false }
    func close() { isUsable = false }

    func answer(_ index: Int, _ text: String) {
      calls[index].receiver.received(ByteBuffer(string: text))
      calls[index].receiver.ended(.ok)
    }

    func grant(_ index: Int, token: String) {
      calls[index].receiver.received(
        ProtobufBytes.encode(Etcdserverpb_AuthenticateResponse.with { $0.token = token }))
      calls[index].receiver.ended(.ok)
    }

    func refuse(_ index: Int, _ code: GRPCStatus.Code, _ message: String) {
      calls[index].receiver.ended(GRPCStatus(code, "etcdserver: " + message))
    }

    func lose() {
      isUsable = false
      for call in calls { call.receiver.ended(GRPCStatus(.unavailable, "connection closed")) }
      onClose?(GRPCStatus(.unavailable, "connection closed"))
    }
  }

  let loop = EmbeddedEventLoop()
  var connections: [String: Connection] = [:]
  var opened: [Connection] = []
  var callLimit = Int.max
  var refusing: Set<String> = []
  var timeout: TimeAmount?
  var gracePeriod = TimeAmount.zero
  var credentials: Credentials?
  var warn: (@Sendable (String) -> Void)?

  func client(_ names: String..., strategy: Balancer.Strategy = .pinned, maxTries: Int = 10) -> LoopClient {
    var options = ClientOptions()
    options.strategy = strategy
    (options.timeout, options.gracePeriod) = (timeout, gracePeriod)
    options.credentials = credentials
    options.warn = warn
    options.retries.maxTries = maxTries
    let endpoints = names.map { Endpoint(host: $0, port: 2379) }
    return LoopClient(endpoints: endpoints, on: loop, options: options) { endpoint, eventLoop, answer in
      if self.refusing.contains(endpoint.host) {
        answer(.failure(GRPCStatus(.unavailable, "\(endpoint) refuses", isUnprocessed: true)))
        return
      }
      let connection = Connection(eventLoop)
      self.connections[endpoint.host] = connection
      connection.callLimit = self.callLimit
      self.opened.append(connection)
      answer(.success(connection))
    }
  }
}
