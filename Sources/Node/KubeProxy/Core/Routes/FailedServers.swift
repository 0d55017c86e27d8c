internal import KubeObject
internal import KubeTypes
internal import NFTables

/// Decides when the connections to a failed API server are reset.
///
/// An endpoint that leaves a Service keeps its connections, because it may be draining. The API servers therefore name
/// those among them that have failed in an annotation of the EndpointSlice `default/kubernetes`. The connections of
/// each are reset once, as soon as no route leads to it any more.
struct FailedServers: Sendable {
  /// The key of the Service, and of the slice with the annotation.
  static let key = ObjectKey(namespace: "default", name: "kubernetes")
  private static let maxAnnotationBytes = 4096

  private var named: Set<Destination> = []
  /// Those of `named` that no update has reset yet.
  private var waiting: Set<Destination> = []
  private var inFlight: Set<Destination> = []

  var isWaiting: Bool { !waiting.isEmpty }

  /// Takes any slice, and ignores all but the one.
  mutating func note(_ slice: EndpointSlice) {
    guard slice.key == Self.key else { return }
    let text = slice.annotations[WellKnownKey.failedEndpoints] ?? ""
    let items = text.utf8.count <= Self.maxAnnotationBytes ? text.split(separator: ",") : []
    let new = Set(items.compactMap(Self.endpoint))
    waiting = waiting.intersection(new).union(new.subtracting(named))
    named = new
  }

  /// What to reset once these routes of the Service are in force.
  mutating func take(routes: [(Frontend, Route)]) -> LostConnections? {
    let routes = routes.filter { frontend, route in frontend.transport == .tcp && route.kind == .clusterIP }
    inFlight = routes.isEmpty ? [] : waiting.subtracting(routes.flatMap { $1.servingEndpoints })
    waiting.subtract(inFlight)
    return inFlight.isEmpty ? nil : LostConnections(frontends: Set(routes.map { $0.0 }), endpoints: inFlight)
  }

  mutating func updateEnded(hasSucceeded: Bool) {
    if !hasSucceeded { waiting.formUnion(inFlight.intersection(named)) }
    inFlight = []
  }

  /// Parses `10.0.0.1:6443` or `[fd00::1]:6443`.
  private static func endpoint(_ text: Substring) -> Destination? {
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[colon...].dropFirst()),
      let address = IPAddress(String(text[..<colon].filter { $0 != "[" && $0 != "]" }))
    else { return nil }
    return Destination(address: address, port: port)
  }
}
