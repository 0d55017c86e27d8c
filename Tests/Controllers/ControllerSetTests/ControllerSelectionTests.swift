import ControllerSet
import Testing

@Suite struct ControllerSelectionTests {
  private func selected(_ items: String...) throws -> [String] {
    AllControllers.names.filter(try ControllerSelection(items).includes)
  }

  @Test func `names, old aliases and exclusions select as upstream's do`() throws {
    #expect(try selected("*") == AllControllers.names)
    #expect(
      try selected("job,podgc", "nodeipam") == [
        "job-controller", "node-ipam-controller", "pod-garbage-collector-controller",
      ])
    #expect(try selected("*,-ttl-controller,ttl") == AllControllers.names.filter { $0 != "ttl-controller" })
  }

  @Test func `upstream's controllers that Tern lacks are accepted, and named`() throws {
    let selection = try ControllerSelection(["*,bootstrapsigner,-tokencleaner"])

    #expect(selection.unsupported == ["bootstrap-signer-controller"])
  }

  @Test func `without upstream's eviction there is no early one`() throws {
    #expect(try !selected("*,-taint-eviction-controller").contains("lost-node-eviction-controller"))
  }

  @Test func `a misspelt name is refused`() {
    let error = #expect(throws: ControllerSelection.UnknownName.self) {
      try ControllerSelection(["*,-deploy"])
    }

    #expect(error?.name == "deploy")
  }
}
