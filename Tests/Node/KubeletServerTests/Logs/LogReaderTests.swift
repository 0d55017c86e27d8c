import HTTP
import Synchronization
import Testing

@testable import KubeletServer

@Suite(.timeLimit(.minutes(1))) struct LogReaderTests {
  private func rest(of reader: LogReader) throws -> String {
    var bytes: [UInt8] = []
    while let more = try reader.next() { bytes += more }
    return text(bytes)
  }

  @Test("given long lines and an incomplete record, when the tail is read, then it has that many whole lines")
  func tail() throws {
    let lines = ["a", String(repeating: "b", count: 70_000), "c"]
    let log = try TestLog(lines.map(TestLog.record).joined() + "2026-01-02T03:04:05Z stdout F cut")
    for count in [0, 1, 2, 3, .max] {
      let reader = try LogReader(path: log.path, options: LogOptions(tailLines: count))
      #expect(try rest(of: reader) == lines.suffix(count).map { $0 + "\n" }.joined())
    }
  }

  @Test("given a log that is not followed, when it grows, then it ends where it ended at first")
  func snapshot() throws {
    let log = try TestLog(TestLog.record("a"))
    let reader = try LogReader(path: log.path, options: LogOptions())
    try log.append(TestLog.record("b"))
    #expect(try rest(of: reader) == "a\n")
  }

  @Test("given a rotation, when the runtime still writes to the old file, then no line is lost")
  func rotation() throws {
    let log = try TestLog(TestLog.record("a"))
    let reader = try LogReader(path: log.path, options: LogOptions(follows: true))
    try log.rotate()
    #expect(try rest(of: reader) == "a\n")
    try log.append(TestLog.record("b"), suffix: ".old")
    try log.append(TestLog.record("c"))
    #expect(try rest(of: reader) == "b\nc\n")
  }

  @Test(
    "given two followers, when lines are written, rotated and the container ends, then both get all and end")
  func follow() async throws {
    try await TestNode.with { node in
      let path = "/containerLogs/default/web/app?follow=true"
      let bodies = [try await node.open(path).response.body, try await node.open(path).response.body]
      for line in ["one", "two", "three"] {
        if line == "three" { try node.backend.log.rotate() }
        if line != "one" { try node.backend.log.append(TestLog.record(line)) }
        for body in bodies {
          let piece = try await body.next()
          #expect(text(piece) == line + "\n")
        }
      }
      try node.backend.log.append(TestLog.record("last"))
      node.backend.runs.withLock { $0 = false }
      for body in bodies {
        let rest = try await body.collect(upTo: 100)
        #expect(text(rest) == "last\n")
      }
    }
  }

  @Test("given a running container, when a limit is reached or there is no log, then the response ends")
  func ends() async throws {
    try await TestNode.with { node in
      let responses = [
        try await node.get("/containerLogs/default/web/app?follow=true&limitBytes=2"),
        try await node.get("/containerLogs/default/web/late"),
        try await node.get("/containerLogs/default/web/x"),
      ]
      #expect(
        responses == [
          "200 on", #"400 container "late" in pod "web" is waiting to start: ContainerCreating"#,
          #"404 container "x" not found in pod "web""#,
        ])
    }
  }
}
