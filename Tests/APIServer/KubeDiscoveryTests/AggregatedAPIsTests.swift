import KubeObject
import Testing

@testable import KubeDiscovery

@Suite struct AggregatedAPIsTests {
  private func json(_ text: String) throws -> JSONValue { try JSONValue.parse(Array(text.utf8)) }

  @Test func `a group has the highest priority of its versions, and a remote version replaces a local one`() {
    func entry(_ group: String, _ version: String, _ priority: (Int, Int)) -> AggregatedAPIs.Entry {
      AggregatedAPIs.Entry(
        group: group, version: version, priority: APIPriority(group: priority.0, version: priority.1),
        remote: AggregatedAPIs.Remote())
    }
    let apis = AggregatedAPIs([
      entry("a.io", "v1", (1, 1)), entry("a.io", "v1alpha1", (19000, 2)), entry("a.io", "v2", (1, 1)),
      entry("apps", "v1", (18500, 1)),
    ])

    let groups = apis.groups(with: Served().catalog)[1...2].map { [$0.name] + $0.versions.map(\.name) }

    #expect(groups == [["a.io", "v1alpha1", "v2", "v1"], ["apps", "v1"]])
  }

  @Test func `a subresource without a resource gets one, and fields of a wrong type are dropped`() throws {
    let entries = try json(
      #"[{"name":"pods/load","namespaced":true,"verbs":["get",1],"kind":2},{"name":3},4]"#)

    let resources = RemoteResources.aggregated(entries.array ?? [])

    let kind = #""responseKind":{"group":"","version":"","kind":""}"#
    let expected = """
      [{"resource":"pods",\(kind),"scope":"Namespaced","singularResource":"","verbs":[],
        "subresources":[{"subresource":"load",\(kind),"verbs":["get"]}]}]
      """
    #expect(try resources == json(expected).array)
  }

  @Test func `a fragment has what its own paths need, and is refused if kubectl could not read it`() throws {
    func fragment(_ schema: String) throws -> OpenAPIFragment? {
      let document = """
        {"paths":{"/apis/a.io/v10/as":{},"/apis/a.io/v1/as":{"get":{"parameters":[{"$ref":"#/parameters/p"}]}}},
         "parameters":{"p":{"in":"body","schema":{"$ref":"#/definitions/A"}}},"definitions":{"A":\(schema),"B":{}}}
        """
      return OpenAPIFragment(try json(document), apiVersion: "a.io/v1")
    }
    let unreadable = [
      ##"{"$ref":"#/definitions/C"}"##, #"{"type":"array"}"#, #"{"items":{"type":"x"}}"#, "1",
    ]

    let recursive = try fragment(##"{"properties":{"a":{"$ref":"#/definitions/A"}}}"##)

    #expect(recursive.map { $0.paths.keys + $0.definitions.keys } == ["/apis/a.io/v1/as", "A"])
    #expect(try unreadable.compactMap(fragment).isEmpty)
  }

  @Test func `a fragment is refused if its inlined parameters would be too large`() {
    var document: JSONValue = [:]
    document.set("parameters", "p", "description", to: .string(String(repeating: "a", count: 100_000)))
    let references = [JSONValue](repeating: ["$ref": "#/parameters/p"], count: 400)
    document.set("paths", "/apis/a.io/v1/as", "parameters", to: .array(references))

    #expect(OpenAPIFragment(document, apiVersion: "a.io/v1") == nil)
  }
}
