internal import ControllerRuntime
internal import KubeObject
internal import NFTables

/// Keeps load balancers on the node's own addresses away from the ports of the machine's programs.
struct ProgramPorts: Sendable {
  private let nodeName: String
  /// How the owner ends a reservation.
  private let remedy: String
  /// Those of `PortReservations`. Nil while they are unknown, and every port counts as a program's.
  private var sockets: Set<Frontend>?
  private var services: [ObjectKey: (wanted: [Frontend], withheld: [Frontend])] = [:]
  private(set) var reports: [ComponentOutput] = []
  /// Whether the sockets are being listed often. They are at the start, so that a restart interrupts no Service.
  private(set) var isFollowing = true
  /// After a pause, Services wait for the next list.
  private var isOutdated = false

  init(_ settings: ServiceProxySettings) {
    nodeName = settings.nodeName
    remedy = settings.programPortsFile.map { "delete the port's lines in \($0)" } ?? "restart the proxy"
  }

  mutating func takeReports() -> [ComponentOutput] { exchange(&reports, with: []) }

  /// Returns the Services whose routes change.
  mutating func observe(_ sockets: Set<Frontend>) -> [ObjectKey] {
    guard isFollowing else { return [] }
    self.sockets = sockets
    if exchange(&isOutdated, with: false) { return services.keys.sorted() }
    return services.filter { $0.value.wanted.filter(isTaken) != $0.value.withheld }.keys.sorted()
  }

  /// Follows the sockets only while a Service wants a port. Returns whether `isFollowing` has changed.
  mutating func reviewFollowing() -> Bool {
    guard isFollowing == services.isEmpty else { return false }
    isFollowing.toggle()
    isOutdated = sockets != nil
    return true
  }

  mutating func remove(_ service: ObjectKey) { services[service] = nil }

  /// Returns the routes that take no program's port, and reports the others once.
  mutating func admit(_ routes: [(Frontend, Route)], of service: ObjectKey, uid: String) -> [(
    Frontend, Route
  )] {
    let known = services.removeValue(forKey: service)?.withheld ?? []
    let wanted = routes.filter(\.1.yieldsToPrograms).map(\.0)
    guard !wanted.isEmpty else { return routes }
    guard !isOutdated else {
      services[service] = (wanted, [])
      return routes.filter { !$0.1.yieldsToPrograms }
    }
    let withheld = wanted.filter(isTaken)
    services[service] = (wanted, withheld)
    if !withheld.allSatisfy(known.contains) {
      let cause =
        sockets == nil
        ? "that needs the proxy mode nftables, and the kernel modules tcp_diag and udp_diag"
        : "a program of the machine listens there, or did. Choose another port, or stop it and \(remedy)"
      let places = withheld.prefix(8).map(\.description).joined(separator: ", ")
      let message = "Node \(nodeName) does not serve Service \(service) on \(places): \(cause)"
      let subject = RecordedEvent.Subject(apiVersion: "v1", kind: "Service", key: service, uid: uid)
      var event = RecordedEvent(
        subject, .warning, reason: "PortInUse", message: message, source: "kube-proxy")
      event.host = nodeName
      reports += [.log(.warning, message), .event(event)]
    }
    return routes.filter { !$0.1.yieldsToPrograms || !isTaken($0.0) }
  }

  /// A socket on `::` usually takes IPv4 too.
  private func isTaken(_ frontend: Frontend) -> Bool {
    guard let sockets else { return true }
    return [frontend.address, IPAddress(frontend.address.family, 0), IPAddress(.v6, 0)].contains {
      sockets.contains(Frontend(address: $0, transport: frontend.transport, port: frontend.port))
    }
  }
}
