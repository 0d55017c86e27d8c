import HostNetworking
import KubeObject
import KubeTypes
import SelfFencing
import Testing

@Suite struct FencingPromiseTests {
  private let announced = Fixtures.node("a", .true, [FencingKey.promise: "pending"])

  @Test(arguments: [
    "", "7 1 5 b=::2", "7 1 5 b=::2 b=::3", "7 1 5 b=::2 c=::3 d", "7 1 0 b=::2 c=::3",
    "7 1 9223372036854775807 b=::2 c=::3",
  ])
  func `a promise that is not wholly valid is none`(text: String) {
    #expect(FencingPromise(text) == nil)
  }

  @Test func `masters alone are witnesses only if that is allowed`() {
    let nodes = ["a", "b", "c", "d", "worker"].map { name -> Node in
      var node = Fixtures.node(name, .true, ["tern.dev/neighbors": ""])
      if name != "worker" { node.metadata.labels[WellKnownKey.controlPlane] = "" }
      return node
    }
    func choice(among count: Int, allows: Bool) -> [String]? {
      let ranked = WitnessCandidate.ranked(Array(nodes.prefix(count)), for: "a")
      return WitnessCandidate.choose(from: ranked, allowsOnlyMasters: allows)?.map(\.name)
    }

    #expect(choice(among: 5, allows: false)?.first == "worker")
    #expect(choice(among: 3, allows: false) == nil)
    #expect(choice(among: 3, allows: true)?.sorted() == ["b", "c"])
    #expect(choice(among: 2, allows: true) == nil)
  }

  @Test func `neither an old response nor a Node with a request is evidence`() {
    var state = PromiseState(Fixtures.promise(), on: announced)
    state.confirm(0)
    state.didFeed()

    state.confirm(0)
    _ = state.observe(Fixtures.node("a"), challenge: 0)
    _ = state.observe(Fixtures.node("a", .true, [FencingKey.request: "7-1"]), challenge: 1)
    #expect(!state.mayFeed)

    _ = state.observe(Fixtures.node("a"), challenge: 1)
    #expect(state.mayFeed)
  }

  @Test func `the next boot starts no pod while the write of a promise can still commit`() throws {
    let base = try #require(PromiseState.announcement(on: Fixtures.node("a")))
    var state = PromiseState(Fixtures.promise(), on: base)
    let delayed = state.observe(base, challenge: 0)

    var gate = BootGate(bootID: "2")
    gate.observe(base)

    #expect(base == announced && base.fencingPromise == nil)
    #expect(delayed?.resourceVersion == base.resourceVersion)
    #expect(!gate.mayStart(Pod()))
  }

  @Test func `a promise binds for as long as its write can succeed`() {
    var node = announced
    var state = PromiseState(Fixtures.promise(), on: node)
    _ = state.observe(node, challenge: 0)

    state.withdraw()
    _ = state.observe(node, challenge: 0)
    #expect(!state.isReleased)

    node.metadata.resourceVersion = "2"
    _ = state.observe(node, challenge: 0)
    #expect(state.isReleased)
  }
}
