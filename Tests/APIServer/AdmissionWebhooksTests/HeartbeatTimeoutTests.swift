import KubeObject
import Testing
import WebhookClient

@testable import AdmissionWebhooks

@Suite struct HeartbeatTimeoutTests {
  private var timeout = HeartbeatTimeout()

  @Test mutating func `a silent webhook is passed early until it responds, however late`() {
    let first = timeout.wait(at: .zero)
    timeout.recordSilence(since: .zero)
    let silent = timeout.wait(at: .seconds(4))

    timeout.recordResponse(after: .seconds(6), at: .seconds(6))
    timeout.recordSilence(since: .seconds(5))

    #expect(first == .init(atLeast: .seconds(1), ifConnectable: .seconds(4)))
    #expect(silent == .init(atLeast: .milliseconds(400), ifConnectable: .milliseconds(400)))
    #expect(timeout.wait(at: .seconds(7)) == .init(atLeast: .seconds(12), ifConnectable: .seconds(12)))
  }

  @Test mutating func `a slow response outlasts fast ones, but not for ever`() {
    timeout.recordResponse(after: .seconds(6), at: .zero)

    timeout.recordResponse(after: .milliseconds(1), at: .seconds(1))

    #expect([2, 600].map { timeout.wait(at: .seconds($0)).atLeast } == [.seconds(12), .seconds(1)])
  }

  @Test func `the first slow response counts if the webhook completes a connection`() async throws {
    let response = try await HeartbeatCalls().run { check in
      check?.onSuccess()
      try? await Task.sleep(for: .milliseconds(1200))
      return "denied"
    }

    #expect(response == "denied")
  }

  @Test mutating func `one call in a second goes on after its heartbeat`() {
    let kept = (0..<30).filter { timeout.keepsCall(at: .milliseconds(100) * $0) }

    #expect(kept == [0, 10, 20])
  }
}
