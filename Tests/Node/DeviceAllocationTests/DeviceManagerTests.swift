import DeviceAllocation
import KubeObject
import KubeTypes
import Testing

@Suite struct DeviceManagerTests {
  private let gpu = DeviceNode.gpu

  @Test func `pods get different healthy devices, until there are too few`() {
    var node = DeviceNode()
    node.list(["b", "c", "d"], unhealthy: ["a"])

    node.add("one", 2)
    node.add("two")
    node.add("three")

    #expect(node.ids("one") == ["b", "c"] && node.ids("two") == ["d"] && node.amounts == [4, 3])
    #expect(node.ids("three") == nil)
    #expect(node.failures["three"]?.hasSuffix("unavailable for \(gpu). Requested: 1, Available: 0") == true)
  }

  @Test func `an init container's devices are used again, and a sidecar's are not`() {
    var node = DeviceNode("a", "b", "c", "d")

    node.add(
      "pod",
      [
        DeviceRequest(container: "init", resource: gpu, count: 2, isInitializer: true),
        DeviceRequest(container: "sidecar", resource: gpu, count: 1),
        DeviceRequest(container: "later", resource: gpu, count: 1, isInitializer: true),
        DeviceRequest(container: "main", resource: gpu, count: 2),
      ])

    let ids = ["init", "sidecar", "later", "main"].map { node.ids("pod", $0) }
    #expect(ids == [["a", "b"], ["a"], ["b"], ["b", "c"]])
  }

  @Test func `a plugin's preference counts only for devices that it was offered`() {
    var node = DeviceNode("a", "b", "c", "d", hasPreferences: true)
    node.add("first")
    node.preferred = ["a", "unknown", "d", "d"]

    node.add("second", 2)

    #expect(
      node.calls.suffix(2) == [
        .prefer(available: ["b", "c", "d"], required: [], count: 2), .allocate(["d", "b"]),
      ])
  }

  @Test func `a plugin's error fails the pod, and leaves its devices free`() {
    var node = DeviceNode("a")
    node.pluginError = "no driver"
    node.add("first")
    node.pluginError = nil

    node.add("second")

    #expect(node.failures == ["first": "no driver"] && node.ids("second") == ["a"])
  }

  @Test func `a device of a pod that is ending is given away only when that has ended`() {
    var node = DeviceNode("a")
    node.add("old")
    node.stop("old")

    node.add("new")
    #expect(node.ids("new") == nil && node.failures.isEmpty)
    node.release("old")

    #expect(node.ids("new") == ["a"] && Array(node.disk.assignments.keys) == ["new"])
  }

  @Test func `a plugin that hangs holds up only the pods of its resource`() {
    var node = DeviceNode("a", "b")
    node.list(["n"], of: "example.com/nic")
    node.holds = { [gpu] in if case .call(let call) = $0 { call.resource == gpu } else { false } }

    node.add("first")
    node.add("second")
    node.add("other", of: "example.com/nic")
    node.add("plain", of: "example.com/licence")

    #expect(node.held.count == 1 && node.ids("first") == nil && node.ids("second") == nil)
    #expect(node.ids("other") == ["n"] && node.ids("plain") == [])
  }

  @Test func `a pod starts only when its devices are on disk`() {
    var node = DeviceNode("a")
    node.holds = { if case .save = $0 { true } else { false } }
    node.diskError = "the disk is full"
    node.add("pod")

    node.perform(node.held.removeFirst())
    #expect(node.ids("pod") == nil && node.warnings["pod"]?.last?.hasSuffix("the disk is full") == true)
    node.diskError = nil
    node.perform(node.held.removeFirst())

    #expect(node.ids("pod") == ["a"])
  }

  @Test func `a resource outlasts its plugin by the grace period`() {
    var node = DeviceNode("a", "b")
    node.handle(.disconnected(resource: gpu))
    node.add("pod")

    node.advance(by: DeviceManager.gracePeriod - .seconds(1))
    #expect(node.amounts == [2, 0] && node.failures.isEmpty && node.warnings["pod"]?.count == 1)
    node.advance(by: .seconds(1))
    #expect(node.amounts == [0, 0] && node.failures["pod"] == "cannot allocate unregistered device \(gpu)")
    node.manager.forgetExpiredResources { _ in true }
    #expect(node.amounts != nil)
    node.manager.forgetExpiredResources { _ in false }
    node.settle()

    #expect(node.amounts == nil && node.disk.resources.isEmpty)
  }

  @Test func `a plugin that goes before its first list neither prolongs a wait nor takes over a resource`() {
    var node = DeviceNode("a")
    node.handle(.disconnected(resource: gpu))
    node.add("pod")
    node.advance(by: DeviceManager.gracePeriod - .seconds(1))

    node.handle(.disconnected(resource: gpu))
    node.handle(.disconnected(resource: "example.com/licence"))
    node.advance(by: .seconds(1))

    #expect(node.failures["pod"] == "cannot allocate unregistered device \(gpu)" && node.amounts == [0, 0])
    #expect(node.manager.amounts["example.com/licence"] == nil)
  }

  @Test func `after a restart a running pod keeps its devices without its plugin, and its reported health`() {
    var node = DeviceNode("a", "b")
    node.add("old")
    let reported = node.manager.health(ofPod: "old", reported: [:])

    node.restart()
    node.add("new")
    node.add("old", isRunning: true)
    #expect(node.ids("old") == ["a"] && node.amounts == [0, 0])
    #expect(node.manager.health(ofPod: "old", reported: reported) == reported)
    node.list(["a", "b"])

    #expect(node.ids("new") == ["b"] && node.calls == [.allocate(["b"])])
  }

  @Test func `after a reboot a pod waits for its plugin, and fails if its device is no longer healthy`() {
    var node = DeviceNode("a", "b", "c")
    node.add("first")
    node.add("second")

    node.restart()
    node.add("second")
    node.add("first")
    #expect(node.ids("second") == nil && node.failures.isEmpty)
    node.list(["b", "c"], unhealthy: ["a"])

    #expect(node.ids("second") == ["b"] && node.calls.isEmpty)
    #expect(node.failures["first"]?.hasPrefix("previously allocated devices are no longer healthy") == true)
  }

  @Test func `without a checkpoint no device is given while a pod runs that may have it`() {
    var node = DeviceNode("a", "b")
    node.add("old")
    node.disk = DeviceCheckpoint()
    node.restart()
    node.add("old", isRunning: true)
    node.list(["a", "b"])

    node.add("new")
    node.stop("old")
    #expect(node.ids("new") == nil && node.warnings["new"]?.last?.contains("default/old") == true)
    node.release("old")

    #expect(node.ids("new") == ["a"])
  }

  @Test func `a pod that started before its plugin creates further containers only with devices`() {
    var node = DeviceNode()
    node.add("first", of: "example.com/nic")
    node.add("second", of: "example.com/nic")

    node.list(["n"], of: "example.com/nic")

    #expect(node.ids("first") == ["n"] && node.ids("second") == nil && node.failures.isEmpty)
  }

  @Test func `the health of a pod's devices follows the plugin`() {
    var node = DeviceNode("a", "b", "c")
    node.add("pod", 3)
    func health(_ node: DeviceNode) -> [String]? {
      node.manager.health(ofPod: "pod", reported: [:])["main"]?.first?.resources.map {
        "\($0.resourceID) \($0.health)"
      }
    }

    node.list(["a"], unhealthy: ["b"])
    #expect(health(node) == ["b Unhealthy", "c Unknown", "a Healthy"])
    node.handle(.disconnected(resource: gpu))

    #expect(health(node) == ["a Unknown", "b Unknown", "c Unknown"])
  }

  @Test(arguments: [
    "gpu", "kubernetes.io/gpu", "requests.example.com/gpu", "example.com/\"", "a/b/c", "/gpu",
  ])
  func `a plugin may not offer this name`(name: String) {
    #expect(!NameRules.isExtendedResource(name))
  }
}
