internal import ControllerRuntime
internal import KubeObject

/// Decides how much of each Service is served, and tells its owner if that is not all of it.
struct ServiceLimiter: Sendable {
  private let settings: ServiceProxySettings
  private var budgets: [String: NamespaceBudget] = [:]
  /// What each reduced Service was last told to lack. A mere change of the numbers is no news.
  private var reported: [ObjectKey: [ServiceSize.Dimension]] = [:]
  private(set) var reports: [ComponentOutput] = []

  init(_ settings: ServiceProxySettings) { self.settings = settings }

  var reducedCount: Int { reported.count }

  mutating func takeReports() -> [ComponentOutput] { exchange(&reports, with: []) }

  /// `size` is nil if the Service is gone. Returns the other Services that get more or less because of it.
  mutating func record(_ size: ServiceSize?, of key: ObjectKey) -> [ObjectKey] {
    var budget = budgets.removeValue(forKey: key.namespace) ?? NamespaceBudget(settings)
    let others = budget.setCost(size?.cost, of: key.name)
    if !budget.isEmpty { budgets[key.namespace] = budget }
    if size == nil { reported[key] = nil }
    return others.map { ObjectKey(namespace: key.namespace, name: $0) }
  }

  /// Returns what is served of a Service whose size is recorded. `unreadSlices` are not part of that size.
  mutating func admit(_ size: ServiceSize, of key: ObjectKey, uid: String, unreadSlices: Int) -> ServiceSize {
    let allowance = budgets[key.namespace]?.allowance ?? settings.maxServiceEntries
    let served = size.reduced(to: allowance)
    guard served != size || unreadSlices > 0 else {
      if reported.removeValue(forKey: key) != nil {
        reports.append(.log(.info, "Service \(key) is served in full again"))
      }
      return served
    }
    let lacking = ServiceSize.Dimension.allCases.filter { served[$0] < size[$0] }
    guard reported.updateValue(lacking, forKey: key) != lacking else { return served }
    var parts = lacking.map { "\(size[$0] - served[$0]) of \(size[$0]) \($0.rawValue)" }
    if unreadSlices > 0 { parts.append("\(unreadSlices) EndpointSlices") }
    let remedy =
      allowance < settings.maxServiceEntries
      ? "Make the Services of its namespace smaller, or raise the proxy's --max-namespace-entries"
      : "Make it smaller, or raise the proxy's --max-service-entries"
    let message =
      "Service \(key) needs \(size.cost) entries and may have \(allowance), so the proxy leaves out "
      + "\(parts.joined(separator: ", ")). \(remedy)"
    let subject = RecordedEvent.Subject(apiVersion: "v1", kind: "Service", key: key, uid: uid)
    var event = RecordedEvent(
      subject, .warning, reason: "ServiceTooLarge", message: message, source: "kube-proxy")
    event.host = settings.nodeName
    reports += [.log(.warning, message), .event(event)]
    return served
  }
}
