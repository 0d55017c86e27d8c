internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Decides what a machine writes on its Node, and which requests it carries out.
///
/// Invariant: a request is accepted only if it names this boot, and a ticket that this value has issued within
/// `ticketLifetime`. No ticket is accepted twice. Times are the machine's own, so no clocks need to agree.
struct PowerState: Sendable {
  static let ticketLifetime = Duration.seconds(60)
  /// Two commands may ask at once, as when a UPS calls each master.
  private static let maxTickets = 32

  var report: PowerReport
  private var tickets: [(text: String, issued: Duration)] = []

  /// Since when the Node has the mark of a shutdown for this boot, counted anew with each ticket.
  private(set) var markedSince: Duration?

  init(boot: String) { report = PowerReport(boot: boot) }

  /// `ticket` is random.
  mutating func respond(to reportRequest: String, ticket: String, obstacle: String?, at time: Duration) {
    (report.response, report.ticket) = (reportRequest, ticket)
    (report.obstacle, report.failure) = (obstacle, nil)
    markedSince = nil
    tickets = tickets.suffix(Self.maxTickets - 1) + [(ticket, time)]
  }

  mutating func accept(_ request: PowerRequest?, at time: Duration) -> PowerRequest.Action? {
    guard let request, request.boot == report.boot,
      tickets.contains(where: { $0.text == request.ticket && time - $0.issued <= Self.ticketLifetime })
    else { return nil }
    tickets = []
    report.progress = request.action == .reboot ? .rebooting : .stopping
    return request.action
  }

  /// The annotations to change, unless a request was accepted. Nil removes one.
  mutating func changes(to node: Node, at time: Duration) -> [String: String?] {
    var changes: [String: String?] = [:]
    if node.annotations[PowerKey.report] != report.text { changes[PowerKey.report] = report.text }
    // It is void, and masters would wait for this machine to follow it.
    if node.annotations[PowerKey.request] != nil { changes.updateValue(nil, forKey: PowerKey.request) }
    let mark = node.annotations[PowerKey.shutdown]
    markedSince = mark == report.boot ? markedSince ?? time : nil
    // A shutdown for which no valid request can come any more has missed this machine.
    let isOver = markedSince.map { time - $0 > Self.ticketLifetime } ?? (mark != nil)
    // Until the node is ready, its pods could still be evicted.
    if isOver, node.isReady(inBoot: report.boot) { changes.updateValue(nil, forKey: PowerKey.shutdown) }
    return changes
  }
}
