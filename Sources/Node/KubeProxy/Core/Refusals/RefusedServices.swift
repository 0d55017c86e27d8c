internal import ControllerRuntime
internal import KubeObject

/// The Services that are left out of the table because nft refuses them. Each returns only after it has passed a
/// trial of its own, so its changes cannot make the others' updates fail again.
struct RefusedServices: Sendable {
  /// The refusal may have had a cause that passes, such as a lack of memory.
  private static let retryPeriod = Duration.seconds(60)
  /// Each trial starts a process, and no update runs meanwhile.
  private static let pause = Duration.seconds(1)
  private static let maxReasonLength = 400

  private let nodeName: String
  private var routes: [ObjectKey: [(Frontend, Route)]] = [:]
  private var due = ChangeQueue()
  private var nextTrial = Duration.zero
  private var nextRetry = Duration.zero
  private(set) var reports: [ComponentOutput] = []

  init(nodeName: String) { self.nodeName = nodeName }

  var count: Int { routes.count }
  /// When `takeTrial` has something to do.
  var deadline: Duration? { routes.isEmpty ? nil : due.isEmpty ? max(nextRetry, nextTrial) : nextTrial }

  mutating func takeReports() -> [ComponentOutput] { exchange(&reports, with: []) }

  mutating func insert(
    _ culprit: CulpritSearch.Culprit, uid: String, routes refused: [(Frontend, Route)], at uptime: Duration
  ) {
    if routes.isEmpty { nextRetry = uptime + Self.retryPeriod }
    routes[culprit.service] = refused
    let message =
      "nft refuses the rules of Service \(culprit.service), so the proxy leaves it out: "
      + "\(culprit.reason.prefix(Self.maxReasonLength)). It is tried again when it changes, and each minute"
    let subject = RecordedEvent.Subject(apiVersion: "v1", kind: "Service", key: culprit.service, uid: uid)
    var event = RecordedEvent(
      subject, .warning, reason: "ServiceRefused", message: message, source: "kube-proxy")
    event.host = nodeName
    reports += [.log(.warning, message), .event(event)]
  }

  /// Returns whether the Service is left out. If it is, these routes wait for their trial.
  mutating func holdBack(_ new: [(Frontend, Route)], of service: ObjectKey) -> Bool {
    guard routes[service] != nil else { return false }
    routes[service] = new
    due.insert(service)
    return true
  }

  mutating func remove(_ service: ObjectKey) { routes[service] = nil }

  /// Namespaces take turns.
  mutating func takeTrial(at uptime: Duration) -> (service: ObjectKey, routes: [(Frontend, Route)])? {
    guard let deadline, deadline <= uptime else { return nil }
    if nextRetry <= uptime {
      nextRetry = uptime + Self.retryPeriod
      for service in routes.keys.sorted() { due.insert(service) }
    }
    for namespace in due.beginRound() {
      while let service = due.take(from: namespace) {
        guard let waiting = routes[service] else { continue }
        due.charge(1, to: namespace)
        return (service, waiting)
      }
    }
    return nil
  }

  mutating func trialEnded(of service: ObjectKey, isAccepted: Bool, at uptime: Duration) {
    nextTrial = uptime + Self.pause
    guard isAccepted else { return }
    remove(service)
    reports.append(.log(.info, "nft accepts the rules of Service \(service) again"))
  }
}
