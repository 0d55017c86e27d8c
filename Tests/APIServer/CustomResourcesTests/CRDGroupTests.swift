import CustomResources
import KubeObject
import Testing

@Suite struct CRDGroupTests {
  private var group = CRDGroup()
  private var revision = 0

  private mutating func stored(_ object: JSONValue) -> JSONValue {
    var object = object
    revision += 1
    object.set("metadata", "resourceVersion", to: .string("\(revision)"))
    return object
  }

  private mutating func create(_ name: String, kind: String) {
    let names: JSONValue = ["plural": .string(name), "kind": .string(kind)]
    let object = stored(["metadata": ["name": .string(name)], "spec": ["names": names]])
    group.observe(name, object)
  }

  /// Reconciles all that are due, and returns them. The watch does not show the writes.
  private mutating func reconcile() -> [JSONValue] {
    group.takeDue().map { object in
      let written = stored(CRDStatus.reconciled(object, in: group, now: Timestamp(seconds: 0)))
      group.recordWrite(written)
      return written
    }
  }

  @Test func `a condition keeps the generation that a client has noted in it`() {
    var conditions: [JSONValue] = [["type": "NamesAccepted", "status": "True", "observedGeneration": 2]]

    CRDStatus.set("NamesAccepted", true, "NoConflicts", "", in: &conditions, Timestamp(seconds: 0))

    #expect(conditions[0].int64(at: "observedGeneration") == 2)
  }

  @Test mutating func `a new CRD makes no other one due`() {
    for number in 0..<100 {
      create("things\(number)", kind: "Thing\(number)")

      let results = reconcile()

      #expect(results.map { $0.holds("Established") } == [true])
    }
  }

  @Test mutating func `a name is held before the watch shows it, and passes to the oldest that waits`() {
    create("first", kind: "Thing")
    create("other", kind: "Other")
    _ = reconcile()
    create("second", kind: "Thing")
    create("last", kind: "Thing")
    let refused = reconcile()

    group.observe("first", nil)
    let retried = reconcile()

    #expect(refused.map { $0.holds("Established") } == [false, false])
    #expect(retried.map(\.name) == ["second", "last"])
    #expect(retried.map { $0.holds("Established") } == [true, false])
  }

  @Test mutating func `a write with an unknown outcome holds its names, and is repeated`() {
    create("first", kind: "Thing")
    create("second", kind: "Thing")
    let (due, now) = (group.takeDue(), Timestamp(seconds: 0))

    group.recordFailedWrite(CRDStatus.reconciled(due[0], in: group, now: now))

    #expect(!CRDStatus.reconciled(due[1], in: group, now: now).holds("Established"))
    let retried = reconcile()
    #expect(retried.filter { $0.holds("Established") }.map(\.name) == ["first"])
  }
}
