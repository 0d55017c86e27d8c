internal import EtcdAPI
internal import EtcdClient
internal import NIOCore

/// Asks for the store's revision, once for all that want to know. An answer is only good for those who asked
/// before the question went out, so that those who come meanwhile share the next one. On its client's loop.
final class RevisionRounds {
  typealias Asker = UnsafeContinuation<Result<Int64, StoreFailure>, Never>

  private let client: LoopClient
  private var waiting: [Asker] = []
  private var isAsking = false

  init(_ client: LoopClient) {
    self.client = client
  }

  func ask(_ asker: Asker) {
    waiting.append(asker)
    if !isAsking { begin() }
  }

  private func begin() {
    let askers = waiting
    waiting = []
    isAsking = true
    client.call(RPC.KV.range, Self.question, kind: .read) { result in
      self.isAsking = false
      if !self.waiting.isEmpty { self.begin() }
      let response = Self.revision(result)
      for asker in askers { asker.resume(returning: response) }
    }
  }

  /// A count of one key that isn't there: as little as a linearizable read can be.
  private static let question = StoreRequests.range([0], countsOnly: true)

  private static func revision(_ result: Result<ByteBuffer, CallFailure>) -> Result<Int64, StoreFailure> {
    do throws(CallFailure) {
      return .success(try RangeResponse(result.get()).revision)
    } catch {
      return .failure(StoreFailure(error))
    }
  }
}
