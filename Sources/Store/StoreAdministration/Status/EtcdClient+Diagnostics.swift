package import EtcdAPI
package import EtcdClient
import HTTP2
package import MemberHealth
package import NIOCore

extension EtcdClient {
  /// Throws a `CallFailure`, or the decoder's error. etcd responds with `unimplemented`.
  package func diagnostics(timeoutSeconds: Int64? = nil) async throws -> MemberDiagnostics {
    let response = try await read(
      RPC(path: MemberDiagnostics.path, kind: .unary), timeoutSeconds: timeoutSeconds)
    return try MemberDiagnostics(decoding: Array(response.readableBytesView))
  }

  /// Sends a request without fields. Unlike the client's own timeout, `timeoutSeconds` only ends the wait, so that a
  /// slow login goes on.
  package func read(_ rpc: RPC, timeoutSeconds: Int64?) async throws(CallFailure) -> ByteBuffer {
    do {
      return try await onLoop { loop in
        let promise = loop.eventLoop.makePromise(of: ByteBuffer.self)
        let timer = timeoutSeconds.map { seconds in
          loop.eventLoop.scheduleTask(in: .seconds(seconds)) {
            let status = GRPCStatus(.deadlineExceeded, "no response within \(seconds) s")
            promise.fail(CallFailure(status, isSurelyUndone: false))
          }
        }
        loop.call(rpc, ByteBuffer(), kind: .read) { result in
          timer?.cancel()
          promise.completeWith(result.mapError { $0 as any Error })
        }
        return promise.futureResult
      }.get()
    } catch {
      throw error as? CallFailure ?? CallFailure(GRPCStatus(.cancelled, "\(error)"), isSurelyUndone: true)
    }
  }
}
