import MemberHealth
import Testing

struct PrefixWindowTests {
  private let second: UInt64 = 1_000_000_000
  private let pods = Array("/pods/".utf8)
  private let leases = Array("/leases/".utf8)

  private var started: PrefixWindow {
    var window = PrefixWindow()
    _ = window.nextRead(revision: 1000, at: 0)
    return window
  }

  @Test(arguments: [
    ("/registry/pods/default/web", "/registry/pods/"), ("/app/key", "/app/"), ("load/17", "load/"),
    ("key-0017", "key-"), ("/flat", "/flat"), ("17", ""),
    (String(repeating: "k", count: 500) + "/", String(repeating: "k", count: 128)),
  ])
  func `a prefix is at most two directories`(key: String, prefix: String) {
    #expect(PrefixWindow.prefix(of: Array(key.utf8)) == Array(prefix.utf8))
  }

  @Test func `a sample of the newest revisions stands for all since the last one`() throws {
    var window = started

    let due = window.nextRead(revision: 5000, at: second)
    let read = try #require(due)
    window.finish(read, revisions: [[pods], [pods], [pods, leases], [pods]])

    #expect(read.revisions == 4873...5000)
    #expect(
      window.activity
        == .init(
          nanoseconds: second, writes: 4000,
          prefixes: [.init(key: pods, writes: 4000), .init(key: leases, writes: 1000)]))
  }

  @Test func `reads are neither frequent nor concurrent`() {
    var window = started

    let reads = [second / 10, second, 2 * second].map {
      window.nextRead(revision: 1001 + Int64($0 / second), at: $0)
    }

    #expect(reads.map { $0?.revisions } == [nil, 1001...1002, nil])
  }

  @Test func `old samples and writes that nobody asked about do not count`() throws {
    var window = started
    let due = window.nextRead(revision: 1001, at: second)
    window.finish(try #require(due), revisions: [[pods]])

    let late = window.nextRead(revision: 9000, at: 60 * second)

    #expect(late == nil)
    #expect(window.activity == .init())
  }
}
