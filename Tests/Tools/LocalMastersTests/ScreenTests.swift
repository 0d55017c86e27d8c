import ClusterControl
import Console
import FailoverTest
import LoadGenerator
import StoreMonitor
import Testing

@testable import LocalMasters

@Suite("The live view in a terminal")
struct ScreenTests {
  private static let url = "http://127.0.0.1:40000/#token=" + String(repeating: "0", count: 32)

  private static let hints: [Hint] = [
    .command(
      ShellCommand(
        ShellCommand(["export", "KUBECONFIG=/home/somebody/tern/data/kubernetes/admin.conf"]),
        then: ShellCommand(["kubectl", "get", "namespaces"]))),
    .note(
      "the nodes are simulated because real nodes need root; for those, stop this cluster and run: sudo tern up"
    ),
    .command(ShellCommand(["kubectl", "create", "deployment", "web", "--image=nginx", "--replicas=3"])),
  ]

  /// Three members, long after they have become ready.
  private func masters() -> Screen {
    var overview = Overview(members: ["a", "b", "c"].map { ($0, "127.0.0.1:22379") })
    _ = overview.observe([.running(index: 123_456), .running(.leader, index: 123_456), .running()])
    let series = (1...240).map { StoreView.Point(time: $0 * 250, writesPerSecond: 1000, p99Milliseconds: 2) }
    return Screen(
      overview: overview, store: StoreView(series: series), events: (1...200).map { "event \($0)" },
      dashboardURL: Self.url, hints: Self.hints)
  }

  /// The example's cluster.
  private func kubernetes() -> Screen {
    var screen = masters()
    screen.servers = (1...10).map {
      ServerRow(
        name: "server-\($0)", address: "172.30.0.2:16443", process: .running(1), isReady: true,
        figures: ServerRow.Figures(requestsPerSecond: 4567, watches: 89, residentBytes: 654 << 20))
    }
    return screen
  }

  private func demonstrating(_ screen: Screen) -> Screen {
    var screen = screen
    screen.panel.isInUse = true
    (screen.panel.load.acknowledged, screen.panel.load.checked, screen.panel.load.failed) = (
      600_032, 600_000, 120
    )
    screen.panel.failovers = [
      .init(
        cause: "kill -9", oldLeader: "a", newLeader: "b", suspected: 1, elected: 3, firstWrite: .after(5)),
      .init(
        cause: "freeze", oldLeader: "b", newLeader: "c", suspected: 1200, elected: 1203,
        firstWrite: .after(1205)),
    ]
    screen.panel.benchmark.steps = ShortSweep.clientCounts.map {
      .init(clients: $0, putsPerSecond: Double($0) * 105, p99Microseconds: 17_200, errors: 0)
    }
    return screen
  }

  /// With single spaces between the words.
  private func text(_ screen: Screen, width: Int = 79, height: Int = 24) -> String {
    let lines = screen.lines(width: width, height: height)
    return lines.map { $0.plain.split(separator: " ").joined(separator: " ") }.joined(separator: "\n")
  }

  private func shows(_ hint: Hint, in text: String) -> Bool {
    let squeezed = hint.lines(width: nil)[0].filter { $0 != " " }
    return text.filter { !" \n\\".contains($0) }.contains(squeezed)
  }

  @Test("given 80x24, then the masters' view has all of the demonstration")
  func firstScreen() {
    let shown = text(demonstrating(masters()))

    for part in [
      "3 of 3 members healthy · leader b · 1,000 writes/s", "dashboard: \(Self.url)\n",
      "2 b LEADER 127.0.0.1:22379 1 123,456 123,456 0 321 MiB", "writes/s │███", "p99 │███",
      "600,000 acknowledged writes checked, 0 lost · 120 requests failed",
      "kill -9 a → b 1 ms 3 ms 5 ms │ 1 105 17 ms", "freeze b → c 1.2 s 1.2 s 1.2 s │",
      "1,000 105,000 17 ms", "event 200", "l load · x kill the leader · f freeze the leader · b benchmark",
      "k kill -9 · p pause/resume · r restart · h hints · q quit",
    ] {
      #expect(shown.contains(part), "\(part)\n\(shown)")
    }
  }

  @Test("given 80x24 and Kubernetes, then all servers, the first two hints and the newest event are shown")
  func standardSize() {
    let shown = text(kubernetes())

    #expect(Self.hints.prefix(2).allSatisfy { shows($0, in: shown) })
    for part in ["4 server-1 ready 172.30.0.2:16443 4,567 89 654 MiB", "server-10", Self.url, "event 200"] {
      #expect(shown.contains(part), "\(part)\n\(shown)")
    }
  }

  @Test("given a demonstration under Kubernetes, then the servers make room for it")
  func demonstrationWithServers() {
    let shown = text(demonstrating(kubernetes()))

    #expect(shown.contains("0 lost") && shown.contains("freeze b → c") && shown.contains("p99 │"))
  }

  @Test("given fewer columns, then no figure is cut", arguments: [40, 50, 60, 70, 75])
  func narrow(width: Int) throws {
    let lines = text(demonstrating(masters()), width: width).split(separator: "\n")

    let member = try #require(lines.first { $0.hasPrefix("2 b") })
    let failover = try #require(lines.first { $0.hasPrefix("freeze") })
    #expect(["123,456", " 0", "321 MiB"].contains { member.hasSuffix($0) })
    #expect(failover.contains("1.2 s 1.2 s"))
  }

  @Test(
    "given any size, then the view fits, and keeps the first hint and the selected row",
    arguments: [1, 39, 79, 131])
  func anySize(width: Int) {
    for height in Array(1...30) + [40, 60] {
      for (selected, var screen) in [(0, demonstrating(masters())), (12, kubernetes())] {
        screen.selected = selected
        let lines = screen.lines(width: width, height: height).map(\.plain)

        #expect(lines.count <= height && lines.allSatisfy { $0.count <= width })
        guard width > 1 else { continue }
        #expect(lines.last?.hasSuffix("q quit") == true)
        guard height >= 15 else { continue }
        let shown = lines.joined()
        #expect(lines.contains { $0.hasPrefix(" ›") })
        #expect(screen.servers.isEmpty || shows(Self.hints[0], in: shown))
        #expect(Self.hints.allSatisfy { shows($0, in: shown) } || lines.last?.contains("h hints") == true)
      }
    }
  }

  @Test("given a low terminal, then a key shows all hints")
  func allHints() {
    var screen = kubernetes()
    screen.showsAllHints = true

    #expect(Self.hints.allSatisfy { shows($0, in: text(screen, height: 10)) })
  }

  @Test("given a long event with a control character, then all of it is shown as text")
  func longEvent() {
    var screen = masters()
    screen.events = ["\u{1B}[2J" + String(repeating: "x", count: 100) + "end"]

    let shown = text(screen, height: 50).filter { $0 != "\n" }

    #expect(shown.contains("[2J" + String(repeating: "x", count: 100) + "end"))
  }

  @Test("given a narrow terminal, then the dashboard's URL is not cut")
  func dashboardURL() {
    let lines = [75, 74].map { masters().lines(width: $0, height: 18)[1] }

    #expect(lines == ["  dashboard: \(Self.url)", "  dashboard: see `tern status`"])
  }
}
