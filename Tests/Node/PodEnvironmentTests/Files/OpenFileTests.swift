import Glibc
import Testing

@testable import PodEnvironment

struct OpenFileTests {
  private let scratch = Scratch()

  init() throws {
    try scratch.write("inside", to: "volume/real/file")
    try scratch.write("outside", to: "node/file")
  }

  private func read(_ path: String) throws -> String {
    String(
      decoding: try scratch.directory("volume").contents(of: RelativePath(path), limit: 100), as: UTF8.self)
  }

  @Test func linksInsideTheVolumeAreFollowed() throws {
    scratch.link("volume/one", to: "real/../two")
    scratch.link("volume/two", to: "./real")
    #expect(try read("one/file") == "inside")
  }

  @Test(arguments: ["../node", "real/../../node", "../volume/real", "ABSOLUTE"])
  func linksOutOfTheVolumeAreRefused(target: String) throws {
    scratch.link("volume/link", to: target == "ABSOLUTE" ? scratch.path + "/node" : target)

    #expect(failure { try read("link/file") } == "a symbolic link leads out of the volume")
    #expect(throws: PodEnvironmentError.self) {
      try scratch.directory("volume").resolve(
        RelativePath("link/new"), ifMissing: .createDirectory(mode: 0o777))
    }
    #expect(scratch.status("node/new") == nil)
  }

  @Test func loopsAndFIFOsDoNotBlock() throws {
    scratch.link("volume/loop", to: "loop")
    mkfifo(scratch.path + "/volume/fifo", 0o600)
    #expect(#expect(throws: PodEnvironmentError.self) { try read("loop") }?.code == ELOOP)
    #expect(failure { try read("fifo") } == "fifo is not a regular file")
  }

  @Test func missingDirectoriesAreCreatedButNotTheTargetOfALink() throws {
    let volume = try scratch.directory("volume")
    scratch.link("volume/dangling", to: "nowhere")

    _ = try volume.resolve(RelativePath("a/b"), ifMissing: .createDirectory(mode: 0o2777))

    #expect(scratch.status("volume/a/b")?.permissions == 0o2777)
    #expect(throws: PodEnvironmentError.self) {
      try volume.resolve(RelativePath("dangling"), ifMissing: .createDirectory(mode: 0o777))
    }
  }

  @Test func removalHandlesAnyDepthAndAnyNameAndFollowsNoLink() throws {
    scratch.link("volume/link", to: "../node")
    var directory = try scratch.directory("volume")
    let notUTF8: [CChar] = [-1, -2, 0]
    for _ in 0..<(3 * OpenFile.maxDepth) { directory = try directory.makeDirectory(notUTF8, mode: 0o755) }

    try scratch.directory().removeTree("volume", mounter: FakeMounter())

    #expect(try scratch.directory().names() == ["node"])
    #expect(scratch.text("node/file") == "outside")
  }

  @Test func aGroupGetsTheVolumeButNotWhatItLinksTo() throws {
    scratch.link("volume/link", to: "../node/file")
    var ownership = GroupOwnership(group: getegid(), trustsRoot: true)

    try ownership.apply(to: scratch.directory("volume"))

    #expect(scratch.status("volume/real")?.permissions == 0o2775)
    #expect(scratch.status("volume/real/file")?.permissions == 0o660)
    #expect(scratch.status("node/file")?.permissions == 0o600)

    try scratch.write("", to: "volume/later")
    try ownership.apply(to: scratch.directory("volume"))
    #expect(scratch.status("volume/later")?.permissions == 0o600)
    ownership.trustsRoot = false
    try ownership.apply(to: scratch.directory("volume"))
    #expect(scratch.status("volume/later")?.permissions == 0o660)
  }
}
