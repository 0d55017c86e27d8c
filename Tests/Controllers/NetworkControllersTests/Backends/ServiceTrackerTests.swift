import KubeObject
import KubeTypes
import Testing

@testable import NetworkControllers

@Suite struct ServiceTrackerTests {
  private func named(_ name: String, _ selector: String, in namespace: String = "default") throws -> Service {
    try service("selector: \(selector)").with {
      ($0.metadata.name, $0.metadata.namespace) = (name, namespace)
    }
  }

  @Test func `a pod is selected by the Services of its namespace whose labels it all has`() throws {
    var trie = SelectorTrie()
    let services = try [
      named("app", "{app: web}"), named("both", "{app: web, tier: front}"), named("tier", "{tier: front}"),
      named("more", "{app: web, zone: x}"), named("value", "{app: db}"), named("none", "{}"),
      named("elsewhere", "{app: web}", in: "other"),
    ]
    for service in services { trie.insert(service) }
    let labelled = pod(1).with { $0.metadata.labels = ["app": "web", "release": "1", "tier": "front"] }

    #expect(trie.services(selecting: labelled).map(\.name) == ["app", "both", "tier"])
    trie.remove(services[0])
    #expect(trie.services(selecting: labelled).map(\.name) == ["both", "tier"])
    for service in services { trie.remove(service) }
    #expect(trie.isEmpty)
  }

  @Test func `a selector with thousands of labels needs every one of them`() throws {
    let labels = FieldMap((0..<5000).map { (key: "label-\($0)", value: "x") })
    let huge = try service().with { $0.spec.selector = labels }
    let matching = pod(1).with { $0.metadata.labels = labels }
    let lacking = matching.with { $0.metadata.labels["label-999"] = nil }
    var trie = SelectorTrie()

    trie.insert(huge)

    #expect(trie.services(selecting: matching) == [huge.key] && trie.services(selecting: lacking).isEmpty)
    let selector = LabelSelector(matching: labels)
    #expect([matching, lacking].map { selector.matches(Pod($0.packed).labels) } == [true, false])
    trie.remove(huge)
    #expect(trie.isEmpty)
  }

  @Test func `a change of a pod affects only the Services whose endpoints it changes`() throws {
    var tracker = ServiceTracker()
    for service in try [named("web", "{app: web}"), named("canary", "{canary: x}")] {
      _ = tracker.serviceChanged(from: nil, to: service)
    }
    func affected(_ new: Pod?) -> [String] { tracker.podChanged(from: pod(1), to: new).map(\.name) }

    #expect(affected(pod(1).with { $0.metadata.annotations = ["a": "b"] }) == [])
    #expect(affected(pod(1).with { $0.metadata.labels["canary"] = "x" }) == ["canary"])
    #expect(affected(pod(1).with { $0.metadata.labels = ["canary": "x"] }) == ["canary", "web"])
    #expect(affected(pod(1, isReady: false)) == ["web"])
    #expect(affected(pod(1).with { $0.status.phase = .failed }) == ["web"])
    #expect(affected(nil) == ["web"])
  }

  @Test func `the trigger time is the Service's creation, then the earliest unpublished change of readiness`()
    throws
  {
    var tracker = ServiceTracker()
    let web = try service()
    func becomeReady(_ number: Int, at time: String) {
      let ready = pod(number).with { $0.status.conditions[0].lastTransitionTime = Timestamp(rfc3339: time) }
      _ = tracker.podChanged(from: pod(number, isReady: false), to: ready)
    }
    _ = tracker.serviceChanged(from: nil, to: web)
    becomeReady(1, at: "2029-01-01T00:00:00Z")
    #expect(tracker.takeTriggerTime(of: web.key) == "2030-01-01T00:00:00Z")

    becomeReady(2, at: "2030-01-01T00:00:09Z")
    becomeReady(3, at: "2030-01-01T00:00:07Z")
    #expect(tracker.takeTriggerTime(of: web.key) == "2030-01-01T00:00:07Z")
    #expect(tracker.takeTriggerTime(of: web.key) == nil)
  }
}
