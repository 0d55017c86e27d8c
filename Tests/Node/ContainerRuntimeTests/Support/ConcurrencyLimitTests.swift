import Testing

@testable import ContainerRuntime

@Suite struct ConcurrencyLimitTests {
  @Test func `a task waits for room, and leaves the queue when it is cancelled`() async throws {
    let limit = ConcurrencyLimit(perOwner: 1)
    let (started, signal) = AsyncStream.makeStream(of: Void.self)
    let holder = Task {
      try await limit.run(for: "a") {
        signal.finish()
        try await Task.sleep(for: .seconds(600))
      }
    }
    for await _ in started {}
    let impatient = Task { try await limit.run(for: "a") { 1 } }
    let patient = Task { try await limit.run(for: "a") { 2 } }

    impatient.cancel()
    await #expect(throws: CancellationError.self) { try await impatient.value }
    holder.cancel()

    #expect(try await patient.value == 2)
  }

  @Test func `owners take turns, however many tasks each has`() {
    var queue = TaskSlots(total: 1, perOwner: 9)
    let owners = Dictionary(
      uniqueKeysWithValues: ["a", "a", "a", "b", "b", "c"].map { (queue.add(for: $0), $0) })

    var order = ""
    while let ticket = queue.next(), let owner = owners[ticket] {
      order += owner
      queue.finish(ticket, of: owner)
    }

    #expect(order == "abcaba")
  }

  @Test func `slow tasks hold up only their owner`() {
    var queue = TaskSlots(total: 1, perOwner: 2)
    let own = (1...3).map { _ in queue.add(for: "a") }
    var started = [queue.next(), queue.next()]

    for ticket in own.prefix(2) {
      queue.markSlow(ticket)
      started.append(queue.next())
    }
    let other = queue.add(for: "b")
    started.append(queue.next())

    #expect(started == [own[0], nil, own[1], nil, other])
  }
}
