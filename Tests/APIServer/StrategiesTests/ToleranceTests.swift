import KubeObject
import KubeSchema
import Strategies
import Testing
import ValidationCore

@Suite("Objects stored under laxer rules")
struct ToleranceTests {
  @Test("given a spec that is invalid by now, then its finalizer can go, but a changed spec is checked")
  func finalizer() {
    let kind = GroupVersionKind(group: "coordination.k8s.io", version: "v1", kind: "Lease")
    let context = StrategyContext(now: Timestamp(seconds: 0), kind: kind, subresource: "")
    let old: JSONValue = [
      "metadata": ["name": "a", "resourceVersion": "1", "finalizers": ["a.io/b"]],
      "spec": ["leaseDurationSeconds": -1],
    ]
    var new = old
    new.remove("metadata", "finalizers")
    #expect(Validation.update(new, old, context).isEmpty)
    new.set("spec", "leaseDurationSeconds", to: -2)
    #expect(!Validation.update(new, old, context).isEmpty)
  }
}
