import FailoverTest
import HTTP
import Host
import Reporting
import Synchronization

/// Turns a request into a response: the checks, the route, the rate limit, and then the work.
final class RequestHandler: Sendable {
  /// The page may load only its own files, and the browser refuses to parse a string as markup.
  private static let contentSecurityPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"

  /// Files need no token, so they have a limit of their own and cannot use up the others.
  private struct RateLimits {
    var files = RateLimit(rate: 100, burst: 300)
    var state = RateLimit(rate: 20, burst: 60)
    var actions = RateLimit(rate: 5, burst: 20)

    mutating func admit(_ route: Route, at now: ContinuousClock.Instant) -> Bool {
      switch route {
      case .file: files.take(now)
      case .state: state.take(now)
      case .process, .machine, .loseNode, .load: actions.take(now)
      }
    }
  }

  private let policy: AccessPolicy
  private let cluster: ObservedCluster
  private let limits = Mutex(RateLimits())

  init(policy: AccessPolicy, cluster: ObservedCluster) {
    self.policy = policy
    self.cluster = cluster
  }

  func respond(to request: WebRequest, at now: ContinuousClock.Instant) -> WebResponse {
    do throws(Refusal) {
      try policy.checkSite(of: request)
      let route = try Route(method: request.method, path: request.path, query: request.query)
      if case .file = route {} else { try policy.checkToken(of: request) }
      guard limits.withLock({ $0.admit(route, at: now) }) else {
        throw Refusal(429, "There are too many requests. Try again in a second.")
      }
      return try serve(route)
    } catch {
      return Self.json(["error": error.message], status: error.status)
    }
  }

  private func serve(_ route: Route) throws(Refusal) -> WebResponse {
    switch route {
    case .file(let name):
      guard let file = PageFile(name: name) else { throw Refusal(404, "There is no such file.") }
      return Self.response(status: 200, contentType: file.contentType, body: file.bytes)
    case .state(let page):
      return Self.json(cluster.state(page))
    case .process(let name, let action):
      try control().processes.perform(action, on: name)
    case .machine(let name, let action):
      try control().machines.perform(action, on: name)
    case .loseNode:
      try control().loseNode()
    case .load(let action):
      let load = try control().load
      if action == .start { load.start() } else { load.stop() }
    }
    return Self.json(try control().view())
  }

  private func control() throws(Refusal) -> ClusterControls {
    guard let controls = cluster.controls else {
      throw Refusal(404, "Only the dashboard that \(ProgramName.quoting("up")) starts has actions.")
    }
    return controls
  }

  private static func json(_ value: some Encodable, status: Int = 200) -> WebResponse {
    do {
      return response(status: status, contentType: "application/json", body: try JSONText.compact(value))
    } catch {
      return json(["error": "The response cannot be encoded: \(error)"], status: 500)
    }
  }

  private static func response(status: Int, contentType: String, body: [UInt8]) -> WebResponse {
    var headers: WebHeaders = [
      "content-type": contentType, "content-security-policy": contentSecurityPolicy,
      "cache-control": "no-store", "x-content-type-options": "nosniff", "referrer-policy": "no-referrer",
      "cross-origin-resource-policy": "same-origin", "cross-origin-opener-policy": "same-origin",
    ]
    if status == 401 { headers.add("www-authenticate", "Bearer") }
    if status == 429 { headers.add("retry-after", "1") }
    return .full(status: status, headers: headers, body: body)
  }
}

/// Admits `rate` requests a second on average, and `burst` at once.
private struct RateLimit {
  let rate: Int
  let burst: Int
  /// When the requests so far would all have been admitted at the steady rate.
  var caughtUp: ContinuousClock.Instant?

  mutating func take(_ now: ContinuousClock.Instant) -> Bool {
    let interval = Duration.seconds(1) / rate
    let next = max(now, caughtUp ?? now) + interval
    guard next - now <= interval * burst else { return false }
    caughtUp = next
    return true
  }
}
