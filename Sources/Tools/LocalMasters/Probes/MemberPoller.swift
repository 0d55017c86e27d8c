import Host
import PKI
import StoreConfiguration
import Synchronization
import TLS

/// Asks one member for its state a few times a second, in a task of its own: a response that doesn't come
/// delays nothing else.
final class MemberPoller: Sendable {
  private let address: Address
  private let tls: TLSClientContext?
  private let newest = Mutex<MetricsSample?>(nil)

  /// `files` are used if the member serves its metrics over TLS.
  init(_ member: MemberConfiguration, tls files: ClientTLSFiles?) throws(CommandFailure) {
    address = member.metrics
    guard (member.listenMetricsURLs + member.listenClientURLs).first?.usesTLS == true else {
      tls = nil
      return
    }
    do {
      tls = try TLSClientContext(
        trust: files?.caFile.map { .caBundle(try Certificate.all(pem: SmallFile.read($0))) } ?? .system,
        chain: files?.certificateFile.map { try Certificate.all(pem: SmallFile.read($0)) } ?? [],
        key: files?.keyFile.map { try PrivateKey(pem: SmallFile.read($0)) })
    } catch {
      throw CommandFailure("cannot read the files of [tls.tools]: \(error)", status: .configuration)
    }
  }

  /// The latest sample; nil if the last request got no response.
  var sample: MetricsSample? { newest.withLock { $0 } }

  /// Polls until the task is cancelled.
  func watch(_ pace: PollPace) -> Task<Void, Never> {
    Task.detached { [self] in
      let probe = HTTPProbe(tls: tls)
      defer { probe.close() }
      while !Task.isCancelled {
        let sample = await ask(probe)
        newest.withLock { $0 = sample }
        try? await Task.sleep(for: pace.pause(usual: .milliseconds(200), isReady: sample?.isHealthy == true))
      }
    }
  }

  private func ask(_ probe: HTTPProbe) async -> MetricsSample? {
    guard let page = try? await probe.get("/metrics", from: address), page.status == 200 else { return nil }
    let metrics = PrometheusText(page.text)
    let health = MetricsSample.needsHealth(metrics) ? try? await probe.get("/health", from: address) : nil
    let isHealthy = health?.text.replacing(" ", with: "").contains("\"health\":\"true\"") ?? false
    let alarm = ["NOSPACE", "CORRUPT"].first { health?.text.contains("ALARM \($0)") == true }
    return MetricsSample(
      time: Clocks.monotonicNanoseconds(), isHealthy: isHealthy, alarm: alarm,
      metrics: metrics)
  }
}
