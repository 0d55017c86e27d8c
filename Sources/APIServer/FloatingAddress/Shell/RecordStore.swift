import EtcdAPI
import EtcdClient
import FoundationEssentials
import KubeObject
import NIOCore
import PKI
import SwiftProtobuf

/// Reads and swaps the record of one address. Use it on its event loop.
///
/// The store's member on the holder's machine is lost with it. So each member has a client of its own, reads take
/// turns, and a swap goes to all of them at once, which is safe because only one can meet its condition.
final class RecordStore {
  struct Contents {
    var record = AddressRecord(revision: 0, holder: nil)
    /// The key that authenticates the balancers' datagrams. The first holder creates it.
    var secret: [UInt8]?
  }

  typealias Completion = (Result<Contents, CallFailure>) -> Void

  private let clients: [LoopClient]
  private let prefix: String
  private var turn = 0

  init(_ access: StoreAccess, address: IPAddress, on loop: any EventLoop) {
    var options = access.options
    options.timeout = .seconds(2)
    options.retries = RetryPolicy(maxTries: 1)
    clients = access.endpoints.map { LoopClient(endpoints: [$0], on: loop, options: options) }
    prefix = "/tern/addresses/\(address.text)/"
  }

  private var holderKey: Data { Data((prefix + "holder").utf8) }
  private var secretKey: Data { Data((prefix + "secret").utf8) }

  private var range: Etcdserverpb_RangeRequest {
    .with {
      $0.key = Data(prefix.utf8)
      $0.rangeEnd = KeySpan.end(ofPrefix: $0.key)
      $0.limit = 16
    }
  }

  func read(_ done: @escaping Completion) {
    turn = (turn + 1) % clients.count
    call(clients[turn], RPC.KV.range, range, done) { (response: Etcdserverpb_RangeResponse) in response }
  }

  /// `done` is called once for each member, with the record after the attempt.
  func swap(revision: Int64, to holder: IPAddress, secret: [UInt8]?, _ done: @escaping Completion) {
    func put(_ key: Data, _ value: Data) -> Etcdserverpb_RequestOp {
      .with {
        $0.requestPut.key = key
        $0.requestPut.value = value
      }
    }
    let read = Etcdserverpb_RequestOp.with { $0.requestRange = range }
    var request = Etcdserverpb_TxnRequest()
    request.compare = [
      .with {
        $0.key = holderKey
        $0.target = .mod
        $0.modRevision = revision
      }
    ]
    request.success = [
      put(holderKey, Data(holder.text.utf8)), put(secretKey, Data(secret ?? SecureRandom.bytes(32))), read,
    ]
    request.failure = [read]
    for client in clients {
      call(client, RPC.KV.txn, request, done) { (response: Etcdserverpb_TxnResponse) in
        response.responses.last?.responseRange ?? Etcdserverpb_RangeResponse()
      }
    }
  }

  func shutdown() {
    for client in clients { client.shutdown() }
  }

  private func call<Response: Message>(
    _ client: LoopClient, _ rpc: RPC, _ request: some Message, _ done: @escaping Completion,
    range: @escaping (Response) -> Etcdserverpb_RangeResponse
  ) {
    client.call(rpc, ProtobufBytes.encode(request), kind: .write) { result in
      do throws(CallFailure) {
        done(.success(self.contents(of: range(try ProtobufBytes.decode(Response.self, result.get())))))
      } catch {
        done(.failure(error))
      }
    }
  }

  private func contents(of response: Etcdserverpb_RangeResponse) -> Contents {
    var contents = Contents()
    for pair in response.kvs {
      if pair.key == secretKey, !pair.value.isEmpty { contents.secret = Array(pair.value) }
      guard pair.key == holderKey else { continue }
      let holder = IPAddress(String(decoding: pair.value, as: UTF8.self))
      contents.record = AddressRecord(revision: pair.modRevision, holder: holder)
    }
    return contents
  }
}
