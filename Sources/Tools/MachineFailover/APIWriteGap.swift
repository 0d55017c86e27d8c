package import KubeClient
package import StoreConfiguration

/// The gap of API writes after one fault, for the dashboard.
package enum APIWriteGap {
  package enum Outcome: Sendable {
    case resumed(after: Duration)
    case problem(String)
  }

  private static let preparationTimeout = Duration.seconds(5)
  private static let recoveryTimeout = Duration.seconds(60)
  /// The API may be away until the user brings the machine back.
  private static let cleanupTimeout = Duration.seconds(3600)

  /// Starts writers, calls `fault` and reports the outcome. It returns when it has deleted its objects, or
  /// when the task is cancelled. If the API takes no writes, `fault` is called all the same.
  /// - Parameter victim: The API server that the fault takes away.
  package static func measure(
    _ config: KubeConfig, victim: Address?, fault: () -> Void, report: (Outcome) -> Void
  ) async {
    let namespace = ProbeNamespace(connector: APIConnector(config: config))
    let preparation = Task {
      try await namespace.create()
      return try await APIWrites(in: namespace).startWriters(victim: victim)
    }
    let timer = Task {
      try await Task.sleep(for: preparationTimeout)
      preparation.cancel()
    }
    let probe = try? await preparation.value
    timer.cancel()
    if let probe, await wait(upTo: preparationTimeout, until: { probe.meter.isWorking }), !Task.isCancelled {
      Probe.inject(into: [probe], fault)
      _ = await wait(upTo: recoveryTimeout) { probe.meter.gap != nil }
      let late = "API writes did not resume within \(recoveryTimeout.components.seconds) s."
      report(probe.meter.gap.map { .resumed(after: $0) } ?? .problem(late))
    } else if !Task.isCancelled {
      fault()
      report(.problem("Not measured: API writes failed even before that."))
    }
    await probe?.stop()
    try? await namespace.delete(upTo: cleanupTimeout)
  }
}
