import StoreMonitor
import Testing

@testable import Top

@Suite struct TopScreenTests {
  /// `b` has replaced `a`, which is down.
  private let view = StoreView(
    time: 20_000, leader: "b",
    masters: [
      .init(
        name: "a", endpoint: "10.0.0.1:2379", role: .unreachable, problem: "connection refused", lag: 100),
      .init(
        name: "b", endpoint: "10.0.0.2:2379", role: .leader, term: 3, commitIndex: 1200, appliedIndex: 1200,
        lag: 0, databaseBytes: 1 << 20, alarms: ["NOSPACE"], links: [.init(peer: "a", isConnected: false)]),
    ],
    series: [.init(time: 20_000, writesPerSecond: 1812.4, p50Milliseconds: 0.8, p99Milliseconds: 9.1)],
    failovers: [
      .init(
        oldLeader: "a", newLeader: "b", leaderLost: 8_000, suspected: 8_040, elected: 8_050, firstWrite: 8_054
      )
    ],
    prefixes: [.init(prefix: "/registry/leases/", writesPerSecond: 2.5, share: 0.8)],
    watchers: [
      .init(member: "b", range: "/registry/pods/*", client: "10.0.0.9:50312", revisionsBehind: 4200)
    ],
    watcherCount: 57)

  @Test func `a report shows the masters, their problems, the failover, prefixes and watchers`() {
    #expect(
      TopReport(view).text() == """
        1 of 2 masters reachable · leader b
        1,812 writes/s · latency p50 800 µs, p99 9.10 ms
        Failover a → b, 12 s ago: suspected +40, elected +50, first write +54 ms

        MASTER  ROLE         TERM  COMMIT  APPLIED  LAG  DB SIZE  ENDPOINT
        a       unreachable     -       -        -  100        -  10.0.0.1:2379
        b       LEADER          3   1,200    1,200    0  1.0 MiB  10.0.0.2:2379
        ! a: connection refused
        ! b: alarm NOSPACE; not connected to a

        WRITES/S  SHARE  BUSIEST PREFIXES
             2.5    80%  /registry/leases/

        REVISIONS BEHIND  MASTER  CLIENT          SLOWEST WATCHERS (1 OF 57)
                   4,200  b       10.0.0.9:50312  /registry/pods/*
        """)
  }

  @Test func `control characters in any text are escaped, in every format`() throws {
    let text = "x\u{1B}[2J\u{9B}\u{7}\r\n\u{202E}"
    let hostile = StoreView(
      time: 1, leader: text,
      masters: [
        .init(
          name: text, endpoint: text, role: .leader, problem: text, alarms: [text],
          links: [.init(peer: text, isConnected: false)])
      ],
      failovers: [.init(oldLeader: text, newLeader: text)],
      prefixes: [.init(prefix: text, writesPerSecond: 1, share: 1)],
      watchers: [.init(member: text, range: text, client: text, revisionsBehind: 0)], notes: [text])
    let screen = TopScreen(view: hostile)
    let json = try TopReport(hostile).json().split(separator: "\n").map(String.init)

    for lines in [screen.report(), screen.lines(width: 500, height: 50), json] {
      let scalars = lines.flatMap(\.unicodeScalars)
      #expect(scalars.filter { [.control, .format].contains($0.properties.generalCategory) } == [])
      #expect(lines.contains { $0.contains(#"x\u001b[2J\u009b\u0007\r\n\u202e"#) })
    }
  }

  @Test(arguments: [(1, 1), (2, 2), (20, 5), (40, 12), (80, 24), (200, 60)])
  func `the live view fits the terminal`(width: Int, height: Int) {
    var view = view
    view.notes = [String(repeating: "long ", count: 200)]

    let lines = TopScreen(view: view).lines(width: width, height: height)

    #expect((1...height).contains(lines.count))
    #expect(lines.allSatisfy { $0.count <= width })
  }

  @Test func `on a low terminal both tables keep their first rows`() {
    var view = view
    view.prefixes = (0..<10).map { .init(prefix: "/prefix-\($0)/", writesPerSecond: 1, share: 0.1) }
    view.watchers = (0..<10).map {
      .init(member: "b", range: "/range-\($0)", client: "c", revisionsBehind: 0)
    }

    let lines = TopScreen(view: view).lines(width: 80, height: 21)

    #expect(lines.count { $0.contains("/prefix-") } == 3)
    #expect(lines.count { $0.contains("/range-") } == 3)
    #expect(lines.last == "q quit")
  }

  @Test func `before the first round the live view claims nothing`() {
    #expect(TopScreen(view: StoreView()).lines(width: 80, height: 24) == ["Connecting to the masters…"])
  }

  @Test func `extreme figures do not trap`() {
    let extreme = StoreView(
      time: .max,
      masters: [.init(name: "a", role: .follower, term: .max, lag: .max, databaseBytes: .max)],
      series: [.init(time: 0, writesPerSecond: 1e300, p50Milliseconds: .infinity, p99Milliseconds: .nan)],
      failovers: [.init(leaderLost: .min, elected: .max)],
      prefixes: [.init(prefix: "/", writesPerSecond: .nan, share: -.infinity)])

    #expect(
      TopScreen(view: extreme).lines(width: 80, height: 24).first == "1 of 1 masters reachable · NO LEADER")
  }
}
