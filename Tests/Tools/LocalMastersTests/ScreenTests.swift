import ClusterControl
import Testing

@testable import LocalMasters

@Suite("The live view in a terminal")
struct ScreenTests {
  private func lines(width: Int, events: [String] = []) -> [String] {
    var sample = MetricsSample(time: 0, isHealthy: true, metrics: PrometheusText("etcd_server_has_leader 1"))
    (sample.commitIndex, sample.appliedIndex, sample.residentBytes) = (123_456, 123_456, 321 << 20)
    var overview = Overview(members: [("a", "127.0.0.1:22379")])
    _ = overview.observe([(.running(1), sample)])
    let servers = [
      ServerRow(
        name: "apiserver-1", address: "172.30.0.2:16443", process: .running(2), isReady: true,
        figures: ServerRow.Figures(requestsPerSecond: 4567, watches: 89, residentBytes: 654 << 20)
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

  private static let hints = [
    "try: export KUBECONFIG=/home/somebody/projects/tern/data/kubernetes/admin.conf; kubectl get namespaces",
    "the nodes are simulated because real nodes need root; for those, stop this cluster and run: sudo tern up",
    "try: kubectl create deployment web --image=nginx --replicas=3; kubectl get pods -o wide",
  ]

  /// The example's cluster, long after it has become ready.
  private func example(width: Int, height: Int, selected: Int = 0, showsAllHints: Bool = false) -> [String] {
    let servers = (1...10).map {
      ServerRow(name: "server-\($0)", address: "", process: .running(1), isReady: true)
    }
    return Screen(
      hasColor: false, width: width, dashboardURL: "http://127.0.0.1:8080", hints: Self.hints,
      showsAllHints: showsAllHints
    ).lines(
      Overview(members: [("a", "host:1"), ("b", "host:2"), ("c", "host:3")]), servers: servers,
      selected: selected, events: (1...200).map { "event \($0)" }, height: height)
  }

  private func shows(_ text: String, in lines: [String]) -> Bool {
    lines.joined().filter { $0 != " " }.contains(text.filter { $0 != " " })
  }

  @Test("given 80x24, then all servers, the first two hints and the newest event are shown")
  func standardSize() {
    let lines = example(width: 79, height: 24)

    for text in [
      Self.hints[0], Self.hints[1], "server-1 ", "server-10", "dashboard:", "event 200", "h hints",
    ] {
      #expect(shows(text, in: lines), "\(text)")
    }
  }

  @Test(
    "given any size, then the view fits, and keeps the first hint and the selected row",
    arguments: [39, 59, 79, 131])
  func anySize(width: Int) {
    for height in 1...50 {
      for selected in [0, 2, 12] {
        let lines = example(width: width, height: height, selected: selected)

        #expect(lines.count <= height && lines.allSatisfy { $0.count <= width })
        #expect(lines.last?.hasSuffix("q quit") == true)
        guard height >= 13 else { continue }
        #expect(shows(Self.hints[0], in: lines) && lines.contains { $0.hasPrefix(" ›") })
        #expect(Self.hints.allSatisfy { shows($0, in: lines) } || lines.last?.contains("h hints") == true)
      }
    }
  }

  @Test("given a low terminal, then a key shows all hints")
  func allHints() {
    let lines = example(width: 79, height: 10, showsAllHints: true)

    #expect(Self.hints.allSatisfy { shows($0, in: lines) })
  }

  @Test("given an event that is longer than a line, then all of it is shown")
  func longEvent() {
    let event = "try:" + String(repeating: "x", count: 100) + "end"

    #expect(lines(width: 79, events: [event]).joined().filter { $0 != " " }.contains(event))
  }

  @Test("given a narrow terminal, then the dashboard's URL is not cut")
  func dashboardURL() {
    let overview = Overview(members: [("a", "")])
    let url = "http://127.0.0.1:40000/#token=" + String(repeating: "0", count: 32)

    let lines = [75, 74].map {
      Screen(hasColor: false, width: $0, dashboardURL: url).lines(
        overview, selected: 0, events: ["x"], height: 18)[1]
    }

    #expect(lines == ["  dashboard: \(url)", "  dashboard: see `tern status`"])
  }

  @Test("given more servers than lines, then the selected one is shown")
  func scrolling() {
    let rows = (1...15).map {
      ServerRow(name: "node-\($0)", address: "", process: .running(1), isReady: true)
    }
    let overview = Overview(members: [("a", "")])

    let lines = Screen(hasColor: false).lines(
      overview, servers: rows, selected: 15, events: ["x"], height: 18)

    #expect(lines.count == 18)
    #expect(lines.contains { $0.hasPrefix(" ›  node-15") })
  }
}
