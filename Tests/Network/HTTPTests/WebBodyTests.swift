import NIOCore
import NIOPosix
import Testing

@testable import HTTP

@Suite struct WebBodyTests {
  private let loop = MultiThreadedEventLoopGroup.singleton.any()

  /// A body that has the bytes 1 and 2. `connection` runs once its reader waits for more.
  private func body(announcing length: Int? = nil, then connection: @escaping @Sendable (WebBody) -> Void)
    async throws -> WebBody
  {
    try await loop.submit { [loop] in
      let body = WebBody(loop: loop, contentLength: length)
      body.feed([1, 2])
      body.onDemand = { [weak body] _ in if let body { loop.execute { connection(body) } } }
      return body
    }.get()
  }

  @Test(arguments: [nil, 3, 5, Int.max])
  func `bytes from before and during the wait are collected, whatever was announced`(length: Int?)
    async throws
  {
    let body = try await body(announcing: length) {
      $0.feed(buffer: ByteBuffer(bytes: [3, 4]))
      $0.feed([5])
      $0.finish()
    }

    #expect(try await body.collect(upTo: 5) == [1, 2, 3, 4, 5])
  }

  @Test(arguments: [1, 3])
  func `a body above the limit is refused before its end`(limit: Int) async throws {
    let body = try await body { $0.feed([3, 4]) }

    await #expect(throws: WebError.bodyTooLarge) { try await body.collect(upTo: limit) }
  }

  @Test func `a body that breaks off is no shorter body`() async throws {
    let body = try await body { $0.fail(.disconnected) }

    await #expect(throws: WebError.disconnected) { try await body.collect(upTo: 5) }
  }

  @Test func `a cancelled reader stops waiting`() async throws {
    let body = try await body { _ in }
    let reader = Task { try await body.collect(upTo: 5) }

    reader.cancel()

    await #expect(throws: CancellationError.self) { try await reader.value }
  }
}
