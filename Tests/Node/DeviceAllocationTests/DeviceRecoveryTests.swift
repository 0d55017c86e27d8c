import DeviceAllocation
import Testing

@Suite struct DeviceRecoveryTests {
  private let gpu = DeviceNode.gpu

  /// The pod `old` runs with the device a, and a kubelet has started without its checkpoint.
  private func nodeAfterLoss() -> DeviceNode {
    var node = DeviceNode("a", "b")
    node.add("old")
    node.disk = .lost
    node.restart()
    node.recover(running: ["old", "plain"])
    return node
  }

  @Test func `no device is given until each running pod is known or has ended`() {
    var node = nodeAfterLoss()
    node.recover(resources: [gpu])
    node.list(["a", "b"])

    node.add("new")
    node.release("old")
    #expect(node.ids("new") == nil && node.warnings["new"]?.last?.contains("default/plain") == true)
    node.add("plain", [], isRunning: true)

    #expect(node.ids("new") == ["a"] && !node.disk.isIncomplete)
  }

  @Test func `a running pod that vanishes before it is known holds up no device`() {
    var node = nodeAfterLoss()
    node.recover(resources: [gpu])
    node.list(["a", "b"])
    node.add("plain", [], isRunning: true)
    node.add("new")

    for uid in node.manager.recordedPodUIDs { node.release(uid) }

    #expect(node.ids("new") == ["a"])
  }

  @Test func `the next kubelet takes the same care while a pod runs whose devices are not recorded`() {
    var node = nodeAfterLoss()
    node.recover(resources: [gpu])
    node.add("plain", [], isRunning: true)
    node.add("old", isRunning: true)
    node.list(["a", "b"])

    node.restart()
    node.recover(running: ["old"])
    node.recover(resources: [gpu])
    node.list(["a", "b"])
    node.add("new")

    #expect(node.ids("new") == nil && node.calls.isEmpty)
  }

  @Test func `no container goes without its devices, and a resource without a plugin holds up none`() {
    var node = nodeAfterLoss()
    node.add("old", isRunning: true)
    node.add("new")
    node.add("licensed", of: "example.com/licence")
    #expect(node.ids("old") == nil && node.ids("new") == nil)

    node.recover(resources: [gpu])

    #expect(node.ids("old") == nil && node.ids("new") == nil && node.amounts == [0, 0])
    #expect(node.ids("licensed") == [] && node.failures.isEmpty)
  }

  @Test func `a resource whose plugin stays away is kept while a pod may have its devices`() {
    var node = nodeAfterLoss()
    node.recover(resources: [gpu])
    node.add("plain", [], isRunning: true)
    node.add("old", isRunning: true)

    node.advance(by: DeviceManager.gracePeriod)
    node.manager.forgetExpiredResources { _ in false }

    #expect(node.ids("old") == nil && node.amounts == [0, 0])
  }

  @Test func `a pod waits for the Node only for the grace period`() {
    var node = nodeAfterLoss()
    node.add("static", of: "example.com/licence")
    #expect(node.ids("static") == nil)

    node.advance(by: DeviceManager.gracePeriod)

    #expect(node.ids("static") == [])
  }

  @Test func `with its checkpoint a kubelet waits neither for the Node nor for other pods`() {
    var node = DeviceNode("a")
    node.restart()
    node.recover(running: ["plain"])
    node.list(["a"])

    node.add("new")

    #expect(node.ids("new") == ["a"])
  }
}
