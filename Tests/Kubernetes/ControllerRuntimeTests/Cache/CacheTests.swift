import Bytes
import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@Suite struct CacheTests {
  private let byLabelValue = CacheIndex<Pod>("pods-by-label-value") { $0.labels.map(\.value) }

  @Test func `every list agrees with a scan after random changes`() throws {
    var random = SplitMix64(seed: 7)
    func pick<Value>(_ values: Value...) -> Value { values[Int(random.next() % UInt64(values.count))] }
    var cache = Cache()
    cache.add(byLabelValue)
    var model: [ObjectKey: Pod] = [:]
    let selector = try LabelSelector.parse("app=x,tier!=y")

    for _ in 0..<400 {
      let pod = pod(
        "pod-\(random.next() % 12)", in: pick("a", "a-b", "b"), owner: pick(nil, "web", "db"),
        node: pick("", "n"),
        labels: ["app": pick("x", "y"), "tier": pick("x", "y")])
      model[pod.key] = pick(pod, pod, nil)
      if model[pod.key] == nil { cache.remove(pod) } else { cache.put(pod) }

      func scan(_ isIncluded: (Pod) -> Bool) -> [ObjectKey] {
        model.values.filter(isIncluded).map(\.key).sorted()
      }
      #expect(cache.keys(Pod.self) == model.keys.sorted())
      #expect(cache.list(Pod.self, in: "a").map(\.key) == scan { $0.namespace == "a" })
      #expect(
        cache.list(Pod.self, controlledBy: "uid-web").map(\.key) == scan { $0.controller?.name == "web" })
      #expect(
        cache.orphans(Pod.self, in: "b").map(\.key) == scan { $0.namespace == "b" && $0.controller == nil })
      #expect(cache.pods(onNode: "n").map(\.key) == scan { $0.spec.nodeName == "n" })
      #expect(cache.keys(byLabelValue, "x") == scan { $0.labels.contains { $0.value == "x" } })
      let selected = cache.list(Pod.self, in: "a", matching: selector).map(\.key)
      #expect(selected == scan { $0.namespace == "a" && selector.matches($0.labels) })
    }
  }

  @Test func `an index that is added later covers the objects that are there`() {
    var cache = Cache()
    cache.put(pod("a", labels: ["app": "x"]))

    cache.add(byLabelValue)

    #expect(cache.count(byLabelValue, "x") == 1)
  }

  @Test func `a pod that changes its owner queues both`() {
    var cache = Cache(for: Replicator())
    cache.put(pod("a", owner: "old"))

    let change = cache.put(pod("a", owner: "new"))

    #expect(Watches(of: Replicator()).keys(for: change, in: cache).map(\.name) == ["old", "new"])
  }
}
