import ControllerRuntime
import KubeHelpers
import KubeObject
import KubeTypes
import Testing

struct ClaimTests {
  private let owner = ReplicaSet.with {
    ($0.metadata.namespace, $0.metadata.name, $0.metadata.uid) = ("n", "web", "u")
  }

  private func claim(by claimant: ReplicaSet) -> Claim<Pod> {
    func pod(_ name: String, of controller: ReplicaSet?, _ edit: (inout Pod) -> Void = { _ in }) -> Pod {
      Pod.with {
        ($0.metadata.namespace, $0.metadata.name) = ("n", name)
        $0.metadata.ownerReferences = controller.map { [OwnerReference(controller: $0)] } ?? []
        edit(&$0)
      }
    }
    let pods = [
      pod("mine", of: owner), pod("unselected-mine", of: owner), pod("orphan", of: nil),
      pod("unselected", of: nil),
      pod("foreign", of: owner.with { $0.metadata.uid = "other" }),
      pod("elsewhere", of: owner) { $0.metadata.namespace = "other" },
      pod("deleted", of: nil) { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) },
    ]
    return Claim(by: claimant, among: pods) { !$0.name.hasPrefix("unselected") }
  }

  private func requests(afterReading response: APIResponse) throws -> [String] {
    let adoption = try #require(claim(by: owner).plan { $0 }?.step)
    let plan: Plan = adoption.plan(after: [response])
    return plan.requests.map(\.description)
  }

  @Test func adoptsAfterALiveReadOfTheOwner() throws {
    #expect(claim(by: owner).owned.map(\.name) == ["mine"])
    #expect(claim(by: owner).plan { $0 }?.requests.map(\.description) == ["get replicasets n/web"])
    #expect(
      try requests(afterReading: .success(owner.json)) == [
        "patch pods n/unselected-mine", "patch pods n/orphan",
      ])
  }

  @Test func anOwnerThatIsGoneOrGoingAdoptsNothing() throws {
    let deleting = owner.with { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) }

    #expect(claim(by: deleting).plan { $0 } == nil)
    #expect(try requests(afterReading: .success(deleting.json)).isEmpty)
    #expect(try requests(afterReading: .success(owner.with { $0.metadata.uid = "next" }.json)).isEmpty)
    #expect(try requests(afterReading: .failure(.noSuchPath)).isEmpty)
  }
}
