import Glibc
import Host
import HostNetworking
import KubeObject
import KubeTypes
import SelfFencing
import Testing

@testable import NodeWatchdog

/// A pipe takes the device's place, so no test arms a watchdog. No witness responds.
@Suite(.timeLimit(.minutes(5))) struct WatchdogFeederTests {
  /// Runs a feeder after one read of its Node, and returns what it has written to the device.
  private func feedings(afterReading change: (inout Node) -> Void) async throws -> String {
    var ends: [Int32] = [0, 0]
    try #require(pipe(&ends) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0)
    defer { for end in ends { close(end) } }
    var node = try #require(PromiseState.announcement(on: Node()))
    let promise = FencingPromise(id: 7, bootID: "1", timeout: 5, witnesses: [])
    let feeder = WatchdogFeeder(
      PromiseState(promise, on: node), device: WatchdogDevice(descriptor: ends[1], timeout: 5), sockets: [])
    change(&node)
    _ = feeder.observe(node, challenge: 0)

    let running = Task { try await BlockingThread.run { feeder.run() } }
    while feeder.state.mayFeed { try await Task.sleep(for: .milliseconds(50)) }
    // Two more periods pass without evidence. The deletion of the Node then releases the promise.
    try await Task.sleep(for: .milliseconds(1200))
    _ = feeder.observe(nil, challenge: .max)
    try await running.value

    var bytes = [UInt8](repeating: 0, count: 16)
    let count = read(ends[0], &bytes, 16)
    return String(decoding: bytes.prefix(max(count, 0)), as: UTF8.self)
  }

  @Test func `one response of the API feeds the watchdog once, and does not disarm it`() async throws {
    let written = try await feedings { _ in }

    #expect(written == "1")
  }

  @Test func `a Node whose fencing is requested does not feed the watchdog`() async throws {
    let written = try await feedings { $0.metadata.annotations[FencingKey.request] = "7" }

    #expect(written.isEmpty)
  }
}
