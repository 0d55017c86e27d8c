import NIOCore
import NIOPosix
import Testing

@testable import HTTP

@Suite struct UploadBudgetTests {
  private struct Upload {
    let body: WebBody
    let reader: Task<Int, any Error>
  }

  private let loop = MultiThreadedEventLoopGroup.singleton.any()
  private let budget = UploadBudget(bytes: 100 << 10)

  /// Returns once the reader has taken the bytes and waits for more.
  private func begin(_ owner: Substring, kibibytes: Int) async throws -> Upload {
    let waits = loop.makePromise(of: Void.self)
    let body = try await loop.submit { [loop] in
      let body = WebBody(loop: loop)
      body.feed([UInt8](repeating: 0, count: kibibytes << 10))
      body.onDemand = { _ in waits.succeed() }
      return body
    }.get()
    body.charge(to: budget, as: owner)
    let reader = Task { try await body.collect(upTo: 1 << 20).count }
    try await waits.futureResult.get()
    return Upload(body: body, reader: reader)
  }

  /// Ends the uploads, and returns whether each was received.
  private func finish(_ uploads: Upload...) async throws -> [Bool] {
    var received: [Bool] = []
    for upload in uploads {
      try await loop.submit { upload.body.finish() }.get()
      do {
        received.append(try await upload.reader.value > 0)
      } catch is UploadBudget.Exceeded {
        received.append(false)
      }
    }
    return received
  }

  @Test func `the owner who holds the most loses the upload that has stalled`() async throws {
    let modest = try await begin("b", kibibytes: 20)
    let moving = try await begin("a", kibibytes: 35)
    let stalled = try await begin("a", kibibytes: 35)
    try await loop.submit { moving.body.feed([0]) }.get()

    let late = try await begin("c", kibibytes: 30)

    #expect(try await finish(modest, moving, stalled, late) == [true, true, false, true])
  }

  @Test func `a small body passes a full budget, and displaces nothing`() async throws {
    let large = try await begin("a", kibibytes: 100)

    let small = try await begin("a", kibibytes: 16)

    #expect(try await finish(small, large) == [true, true])
  }

  @Test func `an upload that breaks off returns its bytes`() async throws {
    let broken = try await begin("a", kibibytes: 40)
    try await loop.submit { broken.body.fail(.disconnected) }.get()

    let next = try await begin("b", kibibytes: 100)

    #expect(try await finish(next) == [true])
  }
}
