import KubeClient
import KubeObject
import KubeSchema
import Testing

@testable import CoreControllers

@Suite struct NamespaceRemainsTests {
  private let clock = Timestamp(seconds: 1_700_000_000)

  private func objects(_ count: Int, finalizers: [JSONValue] = [], grace: Int? = nil) -> [JSONValue] {
    var metadata: JSONValue = ["name": "a"]
    if !finalizers.isEmpty { metadata["finalizers"] = .array(finalizers) }
    if let grace { metadata["deletionGracePeriodSeconds"] = .number(JSONNumber(grace)) }
    return Array(repeating: ["metadata": metadata], count: count)
  }

  private func messages(_ conditions: [JSONValue]?) -> [String] {
    (conditions ?? []).map {
      "\($0["status"]?.string ?? "") \($0["reason"]?.string ?? ""): \($0["message"]?.string ?? "")"
    }
  }

  @Test(
    "given an empty namespace, then all conditions say that it went well, and once said there is no change")
  func empty() {
    let remains = NamespaceRemains()
    let conditions = remains.conditions([], clock)
    #expect(
      messages(conditions) == [
        "False ResourcesDiscovered: All resources successfully discovered",
        "False ParsedGroupVersions: All legacy kube types successfully parsed",
        "False ContentDeleted: All content successfully deleted, may be waiting on finalization",
        "False ContentRemoved: All content successfully removed",
        "False ContentHasNoFinalizers: All content-preserving finalizers finished",
      ])
    #expect(remains.conditions(conditions ?? [], clock.adding(seconds: 60)) == nil)
    #expect(remains.isEmpty && !remains.hasFailed)
  }

  @Test("given what is left, then conditions name it, and it is waited for as long as it may take")
  func left() {
    var remains = NamespaceRemains()
    remains.add(.configMaps, objects(2, finalizers: ["example.com/keep"]), in: "shop", elapsed: 1)
    remains.add(.pods, objects(1, grace: 30), in: "shop", elapsed: 1)
    #expect(!remains.isEmpty && !remains.hasFailed && remains.seconds == 30)
    let before = NamespaceRemains().conditions([], clock) ?? []
    let conditions = remains.conditions(before, clock.adding(seconds: 9)) ?? []
    let texts = messages(conditions)
    #expect(
      texts[3]
        == "True SomeResourcesRemain: Some resources are remaining: configmaps. has 2 resource instances, "
        + "pods. has 1 resource instances")
    #expect(
      texts[4] == "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: "
        + "example.com/keep in 2 resource instances")
    #expect(conditions[0]["lastTransitionTime"]?.string == clock.text)
    #expect(conditions[3]["lastTransitionTime"]?.string == clock.adding(seconds: 9).text)
  }

  @Test("given objects that nothing holds, or groups that don't answer, then the deletion has failed for now")
  func failures() {
    var remains = NamespaceRemains()
    remains.add(.pods, objects(1, grace: 30), in: "shop", elapsed: 31)
    remains.isMissing(groupVersions: ["metrics.k8s.io/v1beta1"])
    #expect(remains.hasFailed)
    let texts = messages(remains.conditions([], clock))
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
