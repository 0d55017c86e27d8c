import HTTP
import KubeObject
import KubePatch
import KubeSchema
import NIOCore
import Synchronization
import TLS

/// The API in front of the store. What a request names is in `Target`.
extension FakeCluster {
  private struct Target {
    var resource = ""
    var namespace = ""
    var name = ""
    var subresource = ""
    var query: [String: String] = [:]

    var key: String { "\(namespace)/\(name)" }

    func covers(_ object: JSONValue) -> Bool {
      let wanted = query["fieldSelector"]?.split(separator: "=").last
      return (namespace.isEmpty || object.namespace == namespace)
        && (wanted.map { $0 == object.name } ?? true)
    }

    /// `/api/v1/…`, `/apis/group/v1/…`.
    init(_ request: WebRequest) {
      for part in (request.query ?? "").split(separator: "&") {
        let pair = part.split(separator: "=", maxSplits: 1)
        query[String(pair[0])] =
          pair.count == 2 ? String(pair[1]).replacing("%3A", with: ":").replacing("%3D", with: "=") : ""
      }
      var parts = request.path.split(separator: "/").map(String.init)
      parts.removeFirst(min(parts.first == "api" ? 2 : 3, parts.count))
      if parts.count > 2, parts[0] == "namespaces", !["status", "finalize"].contains(parts[2]) {
        namespace = parts[1]
        parts.removeFirst(2)
      }
      if parts.count > 0 { resource = parts[0] }
      if parts.count > 1 { name = parts[1] }
      if parts.count > 2 { subresource = parts[2] }
    }
  }

  func serve(tls: TLSServerContext? = nil, port: Int = 0) async throws -> WebServer {
    try await WebServer.start(host: "127.0.0.1", port: port, group: serverGroup, tls: tls) { request in
      await self.handle(request)
    }
  }

  private func handle(_ request: WebRequest) async -> WebResponse {
    let ordered = state.withLock { state -> Answer? in
      state.requests.append("\(request.method) \(request.path)?\(request.query ?? "")")
      if let fence = request.headers["tern-fence"] {
        state.fences["\(request.method) \(request.path)"] = fence
      }
      return state.answers.isEmpty ? nil : state.answers.removeFirst()
    }
    if let ordered {
      return .full(status: ordered.status, headers: ordered.headers, body: ordered.body.encoded())
    }
    let target = Target(request)
    let body = (try? await request.body.collect(upTo: 1 << 20)).flatMap { try? JSONValue.parse($0) } ?? [:]
    switch request.method {
    case "GET" where target.query["watch"] == "true": return watch(target)
    case "GET" where target.name.isEmpty: return list(target)
    case "GET":
      let found = state.withLock { $0.objects[target.resource]?[target.key] }
      let missing = APIStatus.notFound(GroupResource(group: "", resource: target.resource), target.name)
      return found.map { Self.respond(200, $0) } ?? Self.respond(404, missing.json)
    default: return write(target, body, request.method)
    }
  }

  private func write(_ target: Target, _ body: JSONValue, _ method: String) -> WebResponse {
    state.withLock { state in
      let isNew = method == "POST"
      let key = "\(target.namespace)/\(isNew ? body.name : target.name)"
      let old = state.objects[target.resource]?[key]
      if isNew, old != nil { return Self.status(409, "AlreadyExists") }
      if !isNew, old == nil { return Self.status(404, "NotFound") }
      if !isNew, !body.resourceVersion.isEmpty, body.resourceVersion != old?.resourceVersion {
        return Self.status(409, "Conflict")
      }
      var object = body
      if method == "PATCH", let old { object = (try? MergePatch.apply(body, to: old)) ?? old }
      if !target.namespace.isEmpty { object.set("metadata", "namespace", to: .string(target.namespace)) }
      return Self.respond(isNew ? 201 : 200, Self.put(&state, target.resource, object))
    }
  }

  private func list(_ target: Target) -> WebResponse {
    state.withLock { state in
      // A page's token is the revision, and where it begins; the objects of that moment are those of now, as long as
      // nothing was compacted.
      let token = (target.query["continue"] ?? "").split(separator: ":").compactMap { Int($0) }
      if let revision = token.first, revision < state.compacted { return Self.status(410, "Expired") }
      let all = (state.objects[target.resource] ?? [:]).sorted { $0.key < $1.key }.map(\.value)
        .filter(target.covers)
      let start = token.count == 2 ? token[1] : 0
      let limit = target.query["limit"].flatMap { Int($0) } ?? all.count
      let page = all.dropFirst(start).prefix(limit)
      let revision = token.first ?? state.revision
      var metadata: JSONValue = ["resourceVersion": .string(String(revision))]
      if start + page.count < all.count {
        metadata["continue"] = .string("\(revision):\(start + page.count)")
      }
      return Self.respond(
        200,
        [
          "kind": "ConfigMapList", "apiVersion": "v1", "metadata": metadata,
          "items": .array(
            page.map { item in
              var item = item
              item["kind"] = nil
              item["apiVersion"] = nil
              return item
            }),
        ])
    }
  }

  // MARK: Watches

  private func watch(_ target: Target) -> WebResponse {
    let since = target.query["resourceVersion"].flatMap { Int($0) } ?? 0
    let begin = state.withLock { state -> (lines: [JSONValue], seen: Int, breaks: Int) in
      guard since >= state.compacted else {
        let status = APIStatus.expired("too old resource version: \(since)").json
        return ([["type": "ERROR", "object": status]], -1, state.breaks)
      }
      return ([], since, state.breaks)
    }
    return .stream(status: 200, headers: ["content-type": "application/json"]) { writer in
      var seen = begin.seen
      if !begin.lines.isEmpty { try await writer.write(Self.lines(begin.lines)) }
      while seen >= 0 {
        let news = self.state.withLock { state -> [Event]? in
          guard state.breaks == begin.breaks else { return nil }
          return state.log.suffix { $0.revision > seen }.filter {
            $0.resource == target.resource && target.covers($0.object)
          }
        }
        guard let news else { throw WebError.disconnected }
        if let last = news.last {
          seen = last.revision
          try await writer.write(Self.lines(news.map { ["type": .string($0.type), "object": $0.object] }))
        }
        try await Task.sleep(for: .milliseconds(2))
      }
    }
  }

  private static func lines(_ values: [JSONValue]) -> [UInt8] { values.flatMap { $0.encoded() + [0x0A] } }

  private static func respond(_ status: Int, _ body: JSONValue) -> WebResponse {
    .full(status: status, headers: ["content-type": "application/json"], body: body.encoded())
  }

  static func status(_ code: Int, _ reason: String) -> WebResponse {
    respond(code, APIStatus(code: code, reason: reason, message: reason).json)
  }
}

extension Array {
  /// The end of a sorted array, from the first that fits on.
  fileprivate func suffix(_ fits: (Element) -> Bool) -> ArraySlice<Element> {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if fits(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return self[low...]
  }
}
