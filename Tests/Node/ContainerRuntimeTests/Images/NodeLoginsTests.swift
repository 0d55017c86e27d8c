import Testing

@testable import ContainerRuntime

struct NodeLoginsTests {
  @Test func `the first valid file gives logins for all pods, and a broken one is named without its text`()
    throws
  {
    let scratch = try Scratch(files: [
      "broken.json": "{secret", "config.json": #"{"auths": {"r.example": {"auth": "bWU6d29yZA=="}}}"#,
      ".dockercfg": #"{"other.example": {"username": "old"}}"#,
    ])
    let paths = ["missing.json", "broken.json", "config.json", ".dockercfg"].map { "\(scratch.path)/\($0)" }
    var problems: [String] = []

    let found = NodeLogins(paths: paths).credentials(for: "r.example/app") { problems.append($0) }

    #expect(found.map { [$0.username, $0.password] + $0.grants } == [["me", "word", PullCredential.anyone]])
    #expect(problems.count == 1 && problems[0].hasPrefix(paths[1]) && !problems[0].contains("secret"))
    #expect(NodeLogins(paths: paths).credentials(for: "other.example/app") { _ in }.isEmpty)
    #expect(
      NodeLogins(paths: [scratch.path + "/.dockercfg"]).credentials(for: "other.example/app") { _ in }.map(
        \.username) == ["old"])
  }

  @Test func `what a file has in vain is reported, and its other logins count`() throws {
    let logins = #"{"bad.example": {"auth": "secret!"}, "r.example": {"Username": "me"}}"#
    let scratch = try Scratch(files: ["config.json": #"{"credsStore": "pass", "Auths": \#(logins)}"#])
    let path = scratch.path + "/config.json"
    var problems: [String] = []

    let found = NodeLogins(paths: [path]).credentials(for: "r.example/app") { problems.append($0) }

    #expect(found.map(\.username) == ["me"])
    #expect(problems.count == 2 && problems.allSatisfy { $0.hasPrefix(path) && !$0.contains("secret") })
  }
}
