import Testing

@testable import FlowControl

struct TurnQueueTests {
  private let first = FlowKey(name: "first")
  private let second = FlowKey(name: "second")

  @Test func `a flow has all cores while it is alone, and half of them beside another`() {
    var queue = TurnQueue<Int>(cores: 4)
    #expect((0..<100).map { queue.append($0, to: first) }.reduce(0, +) == 4)

    #expect((0..<3).map { queue.append($0, to: second) } == [1, 1, 0])
    #expect((0..<4).map { _ in queue.endTurn(of: first) } == [0, 0, 1, 1])

    #expect((0..<4).map { _ in queue.popFirst(of: second) } == [0, 1, 2, nil])
    #expect([second, second, first].map { queue.endTurn(of: $0) } == [0, 0, 3])
  }

  @Test func `each flow gets a turn although they outnumber the cores, and is forgotten after it`() {
    var queue = TurnQueue<Int>(cores: 1)
    #expect([first, second].map { queue.append(7, to: $0) } == [1, 1])

    #expect([first, second].map { queue.popFirst(of: $0) } == [7, 7])

    #expect([first, second].map { queue.endTurn(of: $0) } == [0, 0])
    #expect(queue.isIdle)
  }
}
