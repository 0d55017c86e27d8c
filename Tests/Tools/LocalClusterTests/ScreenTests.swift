import ClusterControl
import Testing

@testable import LocalCluster

@Suite("The live view in a terminal")
struct ScreenTests {
  private func lines(width: Int, events: [String] = []) -> [String] {
    var sample = MemberSample(time: 0, isHealthy: true, metrics: PrometheusText("etcd_server_has_leader 1"))
    (sample.commitIndex, sample.appliedIndex, sample.residentBytes) = (123_456, 123_456, 321 << 20)
    var overview = Overview(members: [("a", "127.0.0.1:22379")])
    _ = overview.observe([(.running(1), sample)])
    let servers = [
      ServerRow(
        name: "apiserver-1", address: "172.30.0.2:16443", process: .running(2), isReady: true,
        sample: APIServerSample(isReady: true, requestsPerSecond: 4567, watches: 89, residentBytes: 654 << 20)
      ),
      ServerRow(name: "controllers-1", address: "", process: .running(3), isReady: true),
    ]
    return Screen(hasColor: false, width: width)
      .lines(overview, servers: servers, selected: 2, events: events, height: 24)
  }

  @Test("given 80 columns, then every figure and every key is shown")
  func standardWidth() {
    let words = lines(width: 79).map { $0.split(separator: " ").joined(separator: " ") }

    #expect(words.contains("1 a follower 127.0.0.1:22379 0 123 456 123 456 0 321 MiB"))
    #expect(words.contains("2 apiserver-1 ready 172.30.0.2:16443 4 567 89 654 MiB"))
    #expect(words.last?.hasSuffix("q quit") == true)
  }

  @Test("given fewer columns, then no figure is cut", arguments: [40, 50, 60, 70, 75])
  func narrow(width: Int) {
    let lines = lines(width: width)

    #expect(lines.allSatisfy { $0.count <= width })
    #expect(["123 456", " 0", "321 MiB"].contains { lines[3].hasSuffix($0) })
  }

  @Test("given an event that is longer than a line, then all of it is shown")
  func longEvent() {
    let event = "try:" + String(repeating: "x", count: 100) + "end"

    #expect(lines(width: 79, events: [event]).joined().filter { $0 != " " }.contains(event))
  }
}
