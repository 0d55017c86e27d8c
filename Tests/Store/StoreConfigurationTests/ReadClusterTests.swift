import Foundation
import Testing

@testable import StoreConfiguration

@Suite("Reading cluster.conf")
struct ReadClusterTests {
  @Test("The example describes a, b and c on loopback")
  func example() throws {
    let cluster = try ClusterConfiguration.parse(ExampleFile.text)

    #expect(cluster.name == "tern")
    #expect(cluster.dataDirectory == "data")
    #expect(cluster.members.map(\.name) == ["a", "b", "c"])
    #expect(cluster.members.map(\.client.port) == [2379, 22379, 32379])
    #expect(cluster.members.map(\.peer.port) == [2380, 22380, 32380])
    #expect(cluster.members.map(\.metrics.port) == [2381, 22381, 32381])
    #expect(cluster.members.allSatisfy { $0.client.host == "127.0.0.1" })
  }

  @Test("The example shows the defaults, so that the two can't drift apart")
  func exampleShowsDefaults() throws {
    let cluster = try ClusterConfiguration.parse(ExampleFile.text)

    #expect(cluster.limits == Limits())
    #expect(cluster.timing == Timing())
    #expect(cluster.logging == LogConfiguration())
  }

  @Test(arguments: ["heartbeat-interval", "election-timeout"])
  func `setting either time, even to its default, fixes both`(key: String) throws {
    let text = ExampleFile.text.replacing("#\(key)", with: key)

    let timing = try ClusterConfiguration.parse(text).timing

    #expect(timing == Timing(heartbeatInterval: .milliseconds(20), electionTimeout: .milliseconds(100)))
    #expect(timing.longestElectionTimeout == .milliseconds(100))
    #expect(Timing().longestElectionTimeout == .seconds(1))
  }

  @Test("The built-in example means the same as the file in the repository")
  func exampleIsTheFile() throws {
    let builtIn = try ClusterConfiguration.parse(ClusterConfiguration.exampleText)

    #expect(try ClusterConfiguration.parse(ExampleFile.text) == builtIn)
  }

  @Test("Everything optional is read")
  func options() throws {
    let cluster = try ClusterConfiguration.parse(
      """
      cluster = "prod"
      data-dir = "/srv/tern/"
      heartbeat-interval = "1s"
      election-timeout = "5s"
      repair = "manual"
      limits.max-request-bytes = 2_000_000
      [[members]]
      name = "only"
      client = "0.0.0.0:2379"
      peer = "[::1]:2380"
      metrics = "localhost:2381"
      advertise-client = "http://db.example.org:2379"
      priority = 7
      [log]
      level = "debug"
      format = "json"
      """)
    let only = try #require(cluster.members.first)

    #expect(cluster.timing == Timing(heartbeatInterval: .seconds(1), electionTimeout: .seconds(5)))
    #expect(cluster.repair == .manual)
    #expect(cluster.limits.maxRequestBytes == 2_000_000)
    #expect(cluster.logging == LogConfiguration(level: .debug, format: .json))
    #expect(only.priority == 7)
    #expect(only.peer == Address(host: "::1", port: 2380))
    #expect(only.clientURL == "http://db.example.org:2379")
    #expect(only.peerURL == "http://[::1]:2380")
    #expect(cluster.dataDirectory(of: only) == "/srv/tern/only")
    #expect(cluster.dataDirectory(of: only, overriding: "/tmp/x") == "/tmp/x/only")
  }

  @Test("A member's own data directory is taken as it is")
  func ownDataDirectory() throws {
    let text = ExampleFile.text.replacing("#data-dir = ", with: "data-dir = ")
    let cluster = try ClusterConfiguration.parse(text)

    #expect(cluster.dataDirectory(of: cluster.members[0]) == "/var/lib/tern/a")
    #expect(cluster.dataDirectory(of: cluster.members[1]) == "data/b")
  }

  @Test("A member that the file doesn't have is answered with those it has")
  func unknownMember() throws {
    let cluster = try ClusterConfiguration.parse(ExampleFile.text)

    let error = #expect(throws: ConfigurationError.self) { try cluster.member(named: "d") }

    #expect(error?.issues.map(\.kind) == [.unknownMember])
    #expect(error?.description.contains("a, b, c") == true)
    #expect(try cluster.member(named: "b") == cluster.members[1])
  }

  @Test("A file that isn't there is said to be so, by its name")
  func noFile() {
    let error = #expect(throws: ConfigurationError.self) {
      try ClusterConfiguration.read(file: "/nonexistent/cluster.conf")
    }

    #expect(error?.issues.map(\.kind) == [.unreadable])
    #expect(error?.description.hasPrefix("/nonexistent/cluster.conf: cannot be read: No such file") == true)
  }

  @Test("Paths, durations, sizes and addresses are read as people type them")
  func typedByPeople() throws {
    let home = try #require(ProcessInfo.processInfo.environment["HOME"])
    let cluster = try ClusterConfiguration.parse(
      """
      \u{FEFF}cluster = "prod"\r
      data-dir = "~/tern"
      election-timeout = "1.5s"
      limits.delta-bytes = "4MB"
      snapshots = { directory = "$HOME/backups", interval = "1h30m" }
      kubernetes = { address = "https://localhost:6443", replicas = ["https://[::1]:6444/"] }
      [[members]]
      name = "only"
      data-dir = "~"
      client = "http://127.0.0.1:2379"
      peer = " HTTP://[::1]:2380/ "
      metrics = "http://localhost:2381"
      """)

    #expect(cluster.dataDirectory == home + "/tern")
    #expect(cluster.members[0].dataDirectory == home)
    #expect(cluster.timing.electionTimeout == .milliseconds(1500))
    #expect(cluster.limits.deltaBytes == 4_000_000)
    #expect(
      cluster.snapshots == SnapshotConfiguration(directory: home + "/backups", interval: .seconds(5400)))
    #expect(cluster.members[0].client == Address(host: "127.0.0.1", port: 2379))
    #expect(cluster.members[0].peer == Address(host: "::1", port: 2380))
    #expect(cluster.kubernetes?.replicas == [Address(host: "::1", port: 6444)])
  }
}
