import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

@testable import WorkloadControllers

struct RevisionHistoryTests {
  private let set: StatefulSet

  init() throws {
    set = try view(
      """
      metadata: {name: web, namespace: default, uid: u}
      spec:
        template:
          spec: {containers: [{name: main, image: v1, args: ["a<b"], resources: {}}]}
          metadata: {labels: {app: web}}
      """)
  }

  private func history(owned: [ControllerRevision] = [], foreign: [ControllerRevision] = [])
    -> RevisionHistory
  {
    var cache = Cache()
    for revision in owned + foreign { cache.put(revision) }
    return RevisionHistory(
      of: set, template: set.spec.template, revisions: owned, hashLabel: "hash", collisionCount: 0,
      cache: cache)
  }

  @Test func dataHasTheBytesThatGoWrites() {
    let expected =
      #"{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"web"}},"#
      + #""spec":{"containers":[{"args":["a\u003cb"],"image":"v1","name":"main","resources":{}}]}}}}"#

    #expect(history().latest.data.text == expected)
  }

  @Test func findsARevisionOfAnOlderKubernetes() {
    let old = history().latest.with {
      $0.metadata.name = "web-old"
      $0.data.set("spec", "template", "metadata", "creationTimestamp", to: .null)
    }

    let found = history(owned: [old])

    #expect(found.latest.name == "web-old" && found.write == nil)
  }

  @Test func aTakenNameIsACollisionOnlyWithOtherData() {
    let same = history().latest
    let other = same.with { $0.data = ["other": true] }

    let (shared, collided) = (history(foreign: [same]), history(foreign: [other]))

    #expect(shared.latest.name == same.name && shared.write == nil && shared.collisionCount == 0)
    #expect(collided.latest.name != same.name && collided.write != nil && collided.collisionCount == 1)
  }

  @Test func aRevisionWithForeignDataOrTheHighestNumberIsHarmless() {
    let odd = ControllerRevision.with { ($0.metadata.name, $0.data, $0.revision) = ("odd", [1], .max) }

    #expect(history(owned: [odd]).latest.revision == .max)
    #expect(RevisionData.template(of: odd) == nil)
  }
}
