import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import CoreControllers

@Suite struct NamespaceRemainsTests {
  private let clock = Timestamp(seconds: 1_700_000_000)

  private func objects(_ count: Int, finalizers: [String] = [], grace: Int? = nil) -> [ObjectMeta] {
    Array(
      repeating: .with { ($0.finalizers, $0.deletionGracePeriodSeconds) = (finalizers, grace) }, count: count)
  }

  private func messages(_ conditions: [NamespaceCondition]?) -> [String] {
    (conditions ?? []).map { "\($0.status.rawValue) \($0.reason): \($0.message)" }
  }

  @Test(
    "given an empty namespace, then all conditions say that it went well, and once said there is no change")
  func empty() {
    let remains = NamespaceRemains()
    let conditions = remains.conditions(updating: [], at: clock)
    #expect(
      messages(conditions) == [
        "False ResourcesDiscovered: All resources successfully discovered",
        "False ParsedGroupVersions: All legacy kube types successfully parsed",
        "False ContentDeleted: All content successfully deleted, may be waiting on finalization",
        "False ContentRemoved: All content successfully removed",
        "False ContentHasNoFinalizers: All content-preserving finalizers finished",
      ])
    #expect(remains.conditions(updating: conditions ?? [], at: clock.adding(seconds: 60)) == nil)
    #expect(remains.isEmpty && !remains.hasFailed)
  }

  @Test("given what is left, then conditions name it, and it is waited for as long as it may take")
  func left() {
    var remains = NamespaceRemains()
    remains.add(.configMaps, objects(2, finalizers: ["example.com/keep"]), in: "shop", elapsed: 1)
    remains.add(.pods, objects(1, grace: 30), in: "shop", elapsed: 1)
    #expect(!remains.isEmpty && !remains.hasFailed && remains.seconds == 30)
    let before = NamespaceRemains().conditions(updating: [], at: clock) ?? []
    let conditions = remains.conditions(updating: before, at: clock.adding(seconds: 9)) ?? []
    let texts = messages(conditions)
    #expect(
      texts[3]
        == "True SomeResourcesRemain: Some resources are remaining: configmaps. has 2 resource instances, "
        + "pods. has 1 resource instances")
    #expect(
      texts[4] == "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: "
        + "example.com/keep in 2 resource instances")
    #expect(conditions[0].lastTransitionTime == clock)
    #expect(conditions[3].lastTransitionTime == clock.adding(seconds: 9))
  }

  @Test("given objects that nothing holds, or groups that don't answer, then the deletion has failed for now")
  func failures() {
    var remains = NamespaceRemains()
    remains.add(.pods, objects(1, grace: 30), in: "shop", elapsed: 31)
    remains.failedToDiscover(["metrics.k8s.io/v1beta1"])
    #expect(remains.hasFailed)
    let texts = messages(remains.conditions(updating: [], at: clock))
    #expect(
      texts[0]
        == "True DiscoveryFailed: Discovery failed for some groups, 1 failing: unable to retrieve the complete "
        + "list of server APIs: metrics.k8s.io/v1beta1: stale GroupVersion discovery: metrics.k8s.io/v1beta1")
    #expect(
      texts[2]
        == "True ContentDeletionFailed: Failed to delete all resource types, 1 remaining: unexpected items "
        + "still remain in namespace: shop for gvr: /v1, Resource=pods")
  }
}
