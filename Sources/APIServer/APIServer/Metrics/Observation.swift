internal import HTTP
internal import NIOCore

extension RequestSeries {
  /// Records a response: at once if it is complete, and at its end if it is a stream or a tunnel.
  func observed(
    _ response: WebResponse, _ info: RequestInfo, _ query: QueryItems, since began: NIODeadline,
    waited: TimeAmount
  ) -> WebResponse {
    let waited = UInt64(clamping: waited.nanoseconds)
    let labels = Labels(info, query)
    switch response {
    case .full(let status, _, _):
      finished(labels, code: status, nanoseconds: Self.nanoseconds(since: began), waited: waited)
      return response
    case .stream(let status, let headers, let produce):
      return .stream(status: status, headers: headers) { writer in
        if info.isLongRunning { self.beginsLongRunning(labels) }
        defer {
          if info.isLongRunning { self.endsLongRunning(labels) }
          self.finished(labels, code: status, nanoseconds: Self.nanoseconds(since: began), waited: waited)
        }
        try await produce(writer)
      }
    case .tunnel(let status, let headers, let carry):
      return .tunnel(status: status, headers: headers) { tunnel in
        self.beginsLongRunning(labels)
        defer {
          self.endsLongRunning(labels)
          self.finished(labels, code: status, nanoseconds: Self.nanoseconds(since: began), waited: waited)
        }
        try await carry(tunnel)
      }
    }
  }

  private static func nanoseconds(since began: NIODeadline) -> UInt64 {
    UInt64(clamping: (NIODeadline.now() - began).nanoseconds)
  }
}

extension RequestMetrics.Labels {
  /// Names that clients make up are no labels, or anybody could fill the tables: paths that are no resource
  /// count as one, and so do resources that aren't served, which the router refuses.
  init(_ info: RequestInfo, _ query: QueryItems) {
    let verb =
      switch info.verb {
      case "get": "GET"
      case "create": "POST"
      case "update": "PUT"
      case "patch": "PATCH"
      case "delete", "deletecollection": "DELETE"
      case "list" where info.isResource: "LIST"
      case "watch" where info.isResource: "WATCH"
      default: "other"
      }
    self.init(
      verb: verb, group: info.isResource ? info.group : "", version: info.isResource ? info.version : "",
      resource: info.resource, subresource: info.subresource,
      scope: !info.isResource
        ? ""
        : !info.name.isEmpty || verb == "POST"
          ? "resource" : info.namespace.isEmpty ? "cluster" : "namespace",
      isDryRun: query["dryRun"] == "All" && !info.isLongRunning)
  }
}
