internal import MetricTypes

/// A part of the API server that operators or API objects configure.
protocol ServerExtension: Sendable {
  /// Does its background work until the task is cancelled.
  func run() async
  /// Runs after the last request has been served.
  func shutDown() async
  func writeMetrics(into text: inout MetricText)
}

extension ServerExtension {
  func run() async {}
  func shutDown() async {}
  func writeMetrics(into text: inout MetricText) {}
}
