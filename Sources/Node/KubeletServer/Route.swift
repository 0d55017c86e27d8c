internal import HTTP

/// What a request's path names. Authorization and dispatch both use it, so they cannot disagree about a path.
enum Route: Equatable {
  /// A pod, and a container unless the route is about the whole pod.
  struct Target: Equatable {
    var namespace: String
    var pod: String
    /// Empty if the client accepts any pod of that name.
    var uid = ""
    var container = ""
  }

  case logs(Target)
  case exec(Target)
  case attach(Target)
  case portForward(Target)
  /// A file or directory of the node's own logs. The path is decoded, and begins below `/logs`.
  case systemLogs(path: String, endsInSlash: Bool)
  case pods, runningPods, health, configuration, summary
  case metrics, resourceMetrics, cadvisorMetrics, probeMetrics, healthMetrics
  /// `root` is the path's first segment.
  case unknown(root: String)

  init(path: String) {
    let segments = path.utf8.split(separator: UInt8(ascii: "/"), maxSplits: 8).map {
      QueryItems.decoded($0, plusIsSpace: false)
    }
    let (root, rest) = (segments.first ?? "", Array(segments.dropFirst()))
    switch (root, rest.count) {
    case ("containerLogs", 3):
      self = .logs(Target(namespace: rest[0], pod: rest[1], container: rest[2]))
    case ("exec", 3...4), ("attach", 3...4):
      let target = Target(
        namespace: rest[0], pod: rest[1], uid: rest.count == 4 ? rest[2] : "", container: rest[rest.count - 1]
      )
      self = root == "exec" ? .exec(target) : .attach(target)
    case ("portForward", 2...3):
      self = .portForward(Target(namespace: rest[0], pod: rest[1], uid: rest.count == 3 ? rest[2] : ""))
    case ("logs", _): self = .systemLogs(path: rest.joined(separator: "/"), endsInSlash: path.hasSuffix("/"))
    case ("pods", 0): self = .pods
    case ("runningpods", 0): self = .runningPods
    case ("healthz", 0): self = .health
    case ("configz", 0): self = .configuration
    case ("metrics", 0): self = .metrics
    case ("metrics", _) where rest == ["resource"]: self = .resourceMetrics
    case ("metrics", _) where rest == ["cadvisor"]: self = .cadvisorMetrics
    case ("metrics", _) where rest == ["probes"]: self = .probeMetrics
    case ("metrics", _) where rest == ["slis"]: self = .healthMetrics
    case ("stats", _) where rest == ["summary"]: self = .summary
    default: self = .unknown(root: root)
    }
  }

  /// Whether it opens a stream into a pod.
  var isStream: Bool {
    switch self {
    case .exec, .attach, .portForward: true
    default: false
    }
  }

  /// The response under `enableDebuggingHandlers: false`, or nil if the route is served all the same.
  var refusalWithoutDebugging: RequestFailure? {
    switch self {
    case .logs, .exec, .attach, .portForward, .systemLogs, .runningPods:
      RequestFailure(405, "Debug endpoints are disabled.")
    case .configuration: RequestFailure(404, "404 page not found")
    case .pods, .health, .summary, .unknown: nil
    case .metrics, .resourceMetrics, .cadvisorMetrics, .probeMetrics, .healthMetrics: nil
    }
  }

  /// The subresources of the Node, any one of which grants access (KEP-2862).
  var subresources: [String] {
    switch self {
    case .pods, .runningPods: ["pods", "proxy"]
    case .systemLogs: ["log"]
    case .health: ["healthz", "proxy"]
    case .configuration: ["configz", "proxy"]
    case .metrics, .resourceMetrics, .cadvisorMetrics, .probeMetrics, .healthMetrics: ["metrics"]
    // A monitoring system that scrapes a page we lack should get 404, not 403.
    case .unknown(root: "metrics"): ["metrics"]
    case .summary, .unknown(root: "stats"): ["stats"]
    case .logs, .exec, .attach, .portForward, .unknown: ["proxy"]
    }
  }

  /// The verbs that a request needs, all of them. Throws 405 for a method that the route doesn't have.
  func verbs(method: String) throws(RequestFailure) -> [String] {
    switch method {
    // A WebSocket always begins with GET. Permission to read must not be enough to run commands.
    case "GET": return isStream ? ["get", "create"] : ["get"]
    case "HEAD" where !isStream: return ["get"]
    case "POST" where isStream || self == .summary: return ["create"]
    default: throw RequestFailure(405, "405: Method Not Allowed")
    }
  }
}
