import Foundation
import HTTP
import Testing

@testable import KubeletServer

@Suite(.timeLimit(.minutes(1))) struct SystemLogTests {
  /// Creates `pods/a.log` among the node's logs, and returns their directory.
  private func prepare(_ node: TestNode, content: String = "0123456789") throws -> String {
    let root = node.backend.log.directory
    try #require(mkdir(root + "/pods", 0o700) == 0)
    try Data(content.utf8).write(to: URL(fileURLWithPath: root + "/pods/a.log"))
    return root
  }

  @Test("given a directory, when it is listed, then names stay text and links lead to its entries")
  func listing() async throws {
    try await TestNode.with { node in
      let root = try prepare(node)
      try #require(mkdir(root + "/pods/<b>\" x:", 0o700) == 0)
      let pages = [
        try await node.get("/logs/pods/"), try await node.get("/logs/pods"), try await node.get("/logs"),
      ]
      #expect(
        pages[0] == """
          200 <!doctype html>
          <pre>
          <a href="%3Cb%3E%22%20x%3A/">&#60;b&#62;&#34; x:/</a>
          <a href="a.log">a.log</a>
          </pre>

          """)
      #expect(pages[1].contains(#"href="pods/a.log""#) && pages[2].contains(#"href="logs/pods/""#))
    }
  }

  @Test("given links that stay among the logs, when they are asked for, then the whole file is sent")
  func linksInside() async throws {
    try await TestNode.with { node in
      let content = (0..<20_000).map(String.init).joined()
      let root = try prepare(node, content: content)
      try #require(symlink(root + "/pods/a.log", root + "/absolute") == 0)
      try #require(symlink("../pods/./a.log", root + "/pods/relative") == 0)
      for path in ["pods/a.log", "absolute", "pods/relative", "pods%2Fa.log"] {
        let isWhole = try await node.get("/logs/" + path) == "200 " + content
        #expect(isWhole, "\(path)")
      }
    }
  }

  @Test(
    "given paths and links that lead outside, or to a pipe, when they are asked for, then they are not found")
  func outside() async throws {
    try await TestNode.with { node in
      let (root, other) = (try prepare(node), try TestLog("secret"))
      let beside = "../" + (other.directory.split(separator: "/").last ?? "")
      let links = [
        "absolute": other.path, "relative": beside + "/0.log", "folder": other.directory, "loop": "loop",
        "through": "\(root)/\(beside)/0.log",
      ]
      for (name, target) in links { try #require(symlink(target, "\(root)/\(name)") == 0) }
      try #require(mkfifo(root + "/pipe", 0o600) == 0)
      let paths = [
        "folder/0.log", "pipe", "..", "\(beside)/0.log", "pods/../\(beside)/0.log", "%2e%2e%2f",
        "pods/a.log%00x",
        "pods/a.log/x", other.path,
      ]
      for path in paths + links.keys {
        let response = try await node.get("/logs/" + path)
        #expect(response == "404 404 page not found", "\(path)")
      }
    }
  }

  @Test("given a range, when a file is asked for, then that part is sent")
  func ranges() async throws {
    try await TestNode.with { node in
      _ = try prepare(node)
      let cases = [
        "bytes=2-4": "206 234", "bytes=-3": "206 789", "bytes=8-": "206 89", "bytes=-99": "206 0123456789",
        "bytes=9-9223372036854775807": "206 9", "bytes=4-2": "200 0123456789",
        "bytes=0-1,3-4": "200 0123456789",
        "bytes=10-": "416 the range is outside the file's 10 bytes",
      ]
      for (range, expected) in cases {
        let response = try await node.get("/logs/pods/a.log", headers: ["range": range])
        #expect(response == expected, "\(range)")
      }
    }
  }

  @Test("given a log query, then it is ignored, as by upstream without enableSystemLogQuery")
  func query() async throws {
    try await TestNode.with { node in
      _ = try prepare(node)

      let listing = try await node.get("/logs/")
      let queried = try await node.get("/logs/?query=kubelet")
      let file = try await node.get("/logs/pods/a.log?query=kubelet&tailLines=0")

      #expect(queried == listing && file == "200 0123456789")
    }
  }

  @Test("given enableSystemLogHandler: false, then not even an administrator reads a file")
  func disabled() async throws {
    try await TestNode.with {
      $0.servesSystemLogs = false
    } body: { node in
      let response = try await node.get("/logs/0.log")
      #expect(response == "405 logs endpoint is disabled.")
    }
  }
}
