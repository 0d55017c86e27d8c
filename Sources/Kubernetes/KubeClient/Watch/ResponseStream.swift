internal import HTTP
package import KubeObject
package import NIOCore

/// The body of a response, as it comes. Letting go of it ends the request.
package struct ResponseStream: Sendable {
  let response: WebClientResponse

  /// `name` is in lower case.
  package func header(_ name: String) -> String? { response.headers[name] }

  /// Returns nil at the end, and throws if the connection broke.
  package func next() async throws(APIStatus) -> [UInt8]? {
    do {
      return try await response.body.next()
    } catch {
      throw Task.isCancelled ? APIStatus.cancelled : APIStatus.brokenWatch("\(error)")
    }
  }

  /// Passes the rest to `consume` as it arrives, which may be on the connection's event loop.
  package func forEach(_ consume: @escaping @Sendable (ByteBuffer) -> Void) async throws(APIStatus) {
    do {
      try await response.body.forEach(consume)
    } catch {
      throw Task.isCancelled ? APIStatus.cancelled : APIStatus.brokenWatch("\(error)")
    }
  }
}
