import Glibc
import Testing

@testable import Addons

@Suite struct FolderTests {
  @Test func `a folder that every user can write is refused`() throws {
    let path = "/tmp/tern-addons-\(UInt64.random(in: 0 ... .max))"
    try #require(mkdir(path, 0o700) == 0)
    defer { rmdir(path) }
    #expect(AddonFolder(path)?.stamps.isEmpty == true)

    chmod(path, 0o1777)

    let problem = #expect(throws: AddonProblem.self) { try AddonFolder(path)?.read("").get() }
    #expect(problem?.message.contains("chmod o-w") == true)
  }
}
