import Kubelet
import Logging
import PodEnvironment
import Testing

@testable import ContainerRuntime
@testable import CredentialProviders

@Suite struct PullRecordsTests {
  private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
  private let image = RuntimeImage(id: "sha256:1", names: ["docker.io/team/app:1"])

  private func login(_ password: String, secret: String) -> PullCredential {
    var credential = RegistryCredential(username: "me", password: password)
    credential.secretUID = secret
    return PullCredential(credential)
  }

  @Test func `a provider's image is for its service account, or without one for all pods`() {
    func provided(_ password: String, account: String?) -> PullCredential {
      PullCredential(ProvidedCredential(username: "me", password: password, accountUID: account))
    }
    var records = PullRecords()

    records.grant(provided("one", account: "a1"), image, as: "team/app:1")

    let offered = [
      nil, provided("one", account: nil), provided("one", account: "a2"), provided("two", account: "a1"),
    ]
    #expect(offered.map { records.allows($0, image, as: "team/app:1") } == [false, false, false, true])
    records.grant(provided("one", account: nil), image, as: "team/app:1")
    #expect(records.allows(nil, image, as: "team/app:1"))
  }

  @Test(arguments: ["team/app:1", "team/app:2", "index.docker.io/team/app@sha256:2"])
  func `a private image needs the same login or the same Secret`(name: String) {
    var records = PullRecords()

    records.grant(login("word", secret: "s1"), image, as: "team/app:1")

    let offered = [
      nil, login("guess", secret: "s2"), login("word", secret: "s2"), login("new", secret: "s1"),
    ]
    #expect(offered.map { records.allows($0, image, as: name) } == [false, false, true, true])
    #expect(!records.isPreloaded(image, as: name) && !records.isPreloaded(image, as: image.id))
  }

  @Test func `a pull changes access only under its own repository`() {
    var records = PullRecords()
    let copy = RuntimeImage(id: image.id, names: image.names + ["r.example/copy:1", "localhost/app:1"])

    records.grant(login("word", secret: "s1"), copy, as: "team/app:1")
    records.grant(nil, copy, as: "r.example/copy:1")

    #expect(records.allows(nil, copy, as: "r.example/copy:1") && !records.allows(nil, copy, as: "team/app:1"))
    #expect(records.isPreloaded(copy, as: "localhost/app:1"))
  }

  @Test func `the image of a pull that a restart interrupted is not preloaded, but older ones are`()
    async throws
  {
    let scratch = try Scratch()
    let file = PullRecordFile(directory: scratch.path)
    let older = RuntimeImage(id: "sha256:0", names: ["docker.io/team/app:0"])
    let intent = PullRecords.Intent(repository: "docker.io/team/app", formerIDs: [older.id])
    var records = PullRecords()
    records.begin(intent)
    try await file.write(records)

    let during = file.read(logger: logger)
    records.end(intent, suspecting: [older, image])
    try await file.write(records)

    for state in [during, file.read(logger: logger)] {
      #expect(!state.isPreloaded(image, as: "team/app:1") && !state.isPreloaded(image, as: image.id))
      #expect(!state.allows(nil, image, as: "team/app:1") && state.isPreloaded(older, as: "team/app:0"))
    }
    #expect(scratch.names(in: "") == ["image-pulls.json"])
  }

  /// Later releases must read this text, so it is never changed.
  @Test func `a file of version 1 is read`() throws {
    let text = """
      {"images":{"sha256:1":{"r.example/open":["anyone"],"docker.io/team/app":
      ["login:1371016c63424238a815a161692bd96f71f4595303c1935c4995379590da2cce","secret:s1"]}},
      "intents":[{"formerIDs":["sha256:0"],"repository":"r.example/next"}],"version":1}
      """
    var expected = PullRecords()
    expected.grant(login("word", secret: "s1"), image, as: "team/app:1")
    expected.grant(nil, image, as: "r.example/open")
    expected.begin(.init(repository: "r.example/next", formerIDs: ["sha256:0"]))

    #expect(try read(text) == expected)
  }

  @Test(arguments: ["", "{", "{}", #"{"version":2,"images":{},"intents":[]}"#])
  func `a corrupt file opens no image of a registry`(text: String) throws {
    let records = try read(text)

    #expect(!records.isPreloaded(image, as: "team/app:1"))
    #expect(records.isPreloaded(RuntimeImage(id: "2", names: ["localhost/a:1"]), as: "localhost/a:1"))
  }

  @Test func `each policy exempts its own images`() {
    let images = [("r.example/a/b:1", true), ("r.example/ab", true), ("app:1", true), ("app2", false)]

    let exempt = ImageVerification.Policy.allCases.map { policy in
      let verification = ImageVerification(policy: policy, allowlist: ["r.example/a/*", "app"])
      return images.indices.filter { verification.exempts(images[$0].0, isPreloaded: images[$0].1) }
    }

    #expect(exempt == [[0, 1, 2, 3], [0, 1, 2], [0, 2], []])
  }

  @Test func `an allowlist needs its policy, and patterns without tags`() {
    let patterns = ["r.example:5000/*", "team/app", "", "/*", "*", "app:1", " app", "a/*/b", "app*"]

    let valid = patterns.filter {
      ImageVerification(policy: .neverVerifyAllowlistedImages, allowlist: [$0]).problem == nil
    }

    #expect(valid == ["r.example:5000/*", "team/app"])
    #expect(ImageVerification(policy: .alwaysVerify, allowlist: ["app"]).problem != nil)
  }

  private func read(_ text: String) throws -> PullRecords {
    let scratch = try Scratch(files: ["image-pulls.json": text])
    return withExtendedLifetime(scratch) { PullRecordFile(directory: scratch.path).read(logger: logger) }
  }
}
