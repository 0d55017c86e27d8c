import ClusterControl
import Testing

@testable import Dashboard

@Suite struct RouteTests {
  @Test func `paths and queries become routes`() throws {
    #expect(try Route(method: "GET", path: "/", query: nil) == .file(name: "index.html"))
    #expect(
      try Route(method: "GET", path: "/api/state", query: "filter=node%2D1&offset=48&limit=12")
        == .state(NodePage(filter: "node-1", offset: 48, limit: 12)))
    #expect(
      try Route(method: "POST", path: "/api/processes/node%2D1/pause", query: nil)
        == .process(name: "node-1", .pause))
    #expect(
      try Route(method: "POST", path: "/api/machines/a/take-away", query: nil)
        == .machine(name: "a", .takeAway))
    #expect(try Route(method: "POST", path: "/api/load/stop", query: nil) == .load(.stop))
    #expect(try Route(method: "POST", path: "/api/nodes/lose", query: nil) == .loseNode)
  }

  @Test(arguments: [
    ("GET", "/api/processes/a/kill", "", 405), ("GET", "/api/load/start", "", 405), ("POST", "/", "", 405),
    ("POST", "/api/processes/a/erase", "", 404), ("GET", "/../page/index.html", "", 404),
    ("GET", "/api/machines/a/bring-back", "", 405), ("POST", "/api/machines/a/kill", "", 404),
    ("GET", "/api/nodes/lose", "", 405),
    ("GET", "/api/state", "offset=-1", 400), ("GET", "/api/state", "limit=99999999999999999999", 400),
  ])
  func `anything else is refused`(method: String, path: String, query: String, status: Int) {
    let refusal = #expect(throws: Refusal.self) { try Route(method: method, path: path, query: query) }

    #expect(refusal?.status == status)
  }
}
