import KubeObject
import KubeSchema
import Testing

@testable import Registry

@Suite("What a deletion does to an object")
struct DeletionPlanTests {
  private let now = Timestamp(seconds: 1_700_000_000)
  private let pod = GroupVersionKind(group: "", version: "v1", kind: "Pod")
  private let configMap = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")

  @Test("An object that nobody holds goes at once")
  func plain() throws {
    guard
      case .remove = try DeletionPlan.make(
        ["metadata": ["name": "a"]], DeleteOptions(), kind: configMap, now: now)
    else {
      Issue.record("it stayed")
      return
    }
  }

  @Test("A finalizer keeps it, marked, until the last one is taken away")
  func finalizers() throws {
    // Given
    let object: JSONValue = ["metadata": ["name": "a", "finalizers": ["x.example/y"]]]
    // When
    guard case .mark(var marked) = try DeletionPlan.make(object, DeleteOptions(), kind: configMap, now: now)
    else {
      Issue.record("it went")
      return
    }
    // Then
    #expect(marked.at("metadata", "deletionTimestamp")?.string == now.text)
    #expect(!DeletionPlan.isEmptied(marked, kind: configMap))
    marked.set("metadata", "finalizers", to: [])
    #expect(DeletionPlan.isEmptied(marked, kind: configMap))
  }

  @Test("A pod on a node has its time, which a second request can only shorten")
  func grace() throws {
    let object: JSONValue = [
      "metadata": ["name": "a"], "spec": ["nodeName": "n", "terminationGracePeriodSeconds": 30],
      "status": ["phase": "Running"],
    ]
    guard case .mark(let marked) = try DeletionPlan.make(object, DeleteOptions(), kind: pod, now: now) else {
      Issue.record("it went at once")
      return
    }
    #expect(marked.at("metadata", "deletionGracePeriodSeconds")?.int64 == 30)
    guard case .isGoing = try DeletionPlan.make(marked, DeleteOptions(), kind: pod, now: now) else {
      Issue.record("the time began anew")
      return
    }
    var options = DeleteOptions()
    options.gracePeriodSeconds = 0
    guard case .markAndRemove = try DeletionPlan.make(marked, options, kind: pod, now: now) else {
      Issue.record("it did not go at once")
      return
    }
  }

  @Test func `a shorter grace period does not end in the past`() throws {
    let object: JSONValue = [
      "metadata": [
        "name": "a", "deletionTimestamp": .string(now.adding(seconds: 10).text),
        "deletionGracePeriodSeconds": 30,
      ],
      "spec": ["nodeName": "n"], "status": ["phase": "Running"],
    ]
    var options = DeleteOptions()
    options.gracePeriodSeconds = 5

    guard case .mark(let marked) = try DeletionPlan.make(object, options, kind: pod, now: now) else {
      Issue.record("it did not stay")
      return
    }

    #expect(marked.at("metadata", "deletionTimestamp")?.string == now.text)
    #expect(marked.at("metadata", "deletionGracePeriodSeconds")?.int64 == 1)
  }

  @Test("A second request without a wish keeps the first one's")
  func foreground() throws {
    let job = GroupVersionKind(group: "batch", version: "v1", kind: "Job")
    var options = DeleteOptions()
    options.propagation = .foreground
    let object: JSONValue = ["metadata": ["name": "a"]]
    guard case .mark(let marked) = try DeletionPlan.make(object, options, kind: job, now: now) else {
      Issue.record("it went")
      return
    }
    if case .mark(let again) = try DeletionPlan.make(marked, DeleteOptions(), kind: job, now: now) {
      #expect(again.at("metadata", "finalizers") == [.string(DeletionPlan.foregroundFinalizer)])
    }
  }

  @Test("An object that isn't the one that was meant stays")
  func preconditions() {
    var options = DeleteOptions()
    options.uid = "other"
    #expect(throws: DeletionPlan.PreconditionFailure.self) {
      try DeletionPlan.make(["metadata": ["uid": "own"]], options, kind: configMap, now: now)
    }
  }
}
