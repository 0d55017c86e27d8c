import ControllerRuntime
import HostNetworking
import KubeObject
import KubeTypes
import NodeLiveness
import Testing

@Suite struct NeighborhoodTests {
  /// The reports are those of a, b and so on. Up to five nodes are all neighbors.
  private func verdicts(_ reports: String..., then updates: [WatchUpdate] = []) -> [String: NodeSilence] {
    var neighborhood = Neighborhood()
    neighborhood.apply(listing(zip(["a", "b", "c", "d", "e"], reports).map { node($0, report: $1) }))
    for update in updates { neighborhood.apply(update) }
    return neighborhood.verdicts
  }

  @Test func `each verdict needs two neighbors`() {
    #expect(verdicts("c=lost", "", "c=lost").isEmpty)
    #expect(verdicts("c=lost", "c=avoided", "") == ["c": .avoided])
    #expect(verdicts("c=lost", "c=lost", "") == ["c": .lost])
  }

  @Test func `the cut needs a majority of the neighbors`() {
    #expect(verdicts("e=lost", "e=lost", "", "", "") == ["e": .avoided])
    #expect(verdicts("e=lost", "e=lost", "e=lost", "", "") == ["e": .lost])
  }

  @Test func `a refuted report does not count`() {
    #expect(verdicts("c=lost", "c=lost", "a=heard").isEmpty)
  }

  @Test func `the reports of a suspect neither take another node out nor protect it`() {
    #expect(verdicts("d=lost,e=lost", "e=lost", "e=lost", "", "d=lost") == ["e": .lost])
    #expect(verdicts("c=lost", "c=lost", "a=lost,b=lost") == ["c": .lost])
  }

  @Test func `two of five are lost if they fail, but not if they report a partition`() {
    let (few, many) = ("a=lost,b=lost", "c=lost,d=lost,e=lost")

    #expect(verdicts("", "", few, few, few) == ["a": .lost, "b": .lost])
    #expect(verdicts(many, many, few, few, few).isEmpty)
  }

  @Test func `there is no verdict when half of the nodes fall silent together`() {
    #expect(verdicts("c=lost,d=lost", "c=lost,d=lost", "", "").isEmpty)
  }

  @Test(arguments: ["a", "e"])
  func `a node that takes no part is neither a witness nor judged`(name: String) {
    let exempt = node(name, report: "e=lost").with { $0.metadata.annotations["tern.dev/watched"] = "false" }
    let updates: [WatchUpdate] = [
      .put(exempt.packed), .put(node(name, report: nil).packed), .remove(node(name).packed),
      .put(node(name, report: "e=lost", isUnreachable: true).packed),
    ]

    for update in updates { #expect(verdicts("e=lost", "e=lost", "", "", "", then: [update]).isEmpty) }
  }

  @Test func `a relist forgets the reports of deleted nodes`() {
    #expect(verdicts("c=lost", "c=lost", "", then: [listing([node("c"), node("d"), node("e")])]).isEmpty)
  }

  @Test func `only neighbors are witnesses`() {
    let names = (0..<20).map { "node-\($0)" }
    var neighborhood = Neighborhood()
    neighborhood.apply(listing(names.map { node($0) }))

    for name in Set(names).subtracting(neighborhood.ring.neighbors(of: "node-0")) {
      neighborhood.apply(.put(node(name, report: "node-0=lost").packed))
    }

    #expect(neighborhood.verdicts.isEmpty)
  }
}
