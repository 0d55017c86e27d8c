import Glibc
import Host
import KubeObject
import KubeTypes
import Testing

@testable import KubeletHost

@Suite final class ManifestDirectoryTests {
  private let path: String
  private var directory: ManifestDirectory
  private var files: Set<String> = []

  init() throws {
    var template = Array("/tmp/tern-manifests-XXXXXX".utf8CString)
    path = try #require(
      template.withUnsafeMutableBufferPointer { $0.baseAddress.flatMap(mkdtemp).map { String(cString: $0) } })
    directory = ManifestDirectory(path: path) { Pod($0) }
  }

  deinit {
    for file in files { unlink(file) }
    rmdir(path)
  }

  private func write(_ name: String, _ text: String) throws {
    files.insert("\(path)/\(name)")
    try SmallFile.replace("\(path)/\(name)", with: Array(text.utf8))
  }

  @Test func `pods are reported at first, and then only when they change`() throws {
    #expect(directory.scan().pods == [])
    #expect(directory.scan().pods == nil)

    try write("b.yaml", "metadata: {name: b}")
    try write("a.json", #"{"metadata": {"name": "a"}}"#)
    try write(".a.json.swp", "metadata: {name: hidden}")
    #expect(directory.scan().pods?.map(\.name) == ["a", "b"])

    try write("b.yaml", "metadata: {name: b} # the same")
    #expect(directory.scan().pods == nil)

    unlink("\(path)/a.json")
    #expect(directory.scan().pods?.map(\.name) == ["b"])
  }

  @Test func `a manifest that turns invalid keeps its pod, and is reported once`() throws {
    try write("a.yaml", "metadata: {name: a}")
    _ = directory.scan()

    try write("a.yaml", "metadata: {name: ")
    let scan = directory.scan()

    #expect(scan.pods == nil)
    #expect(
      scan.problems.map { $0.hasPrefix("the manifest \(path)/a.yaml keeps its last valid pod") } == [true])
    #expect(directory.scan().problems == [])
  }

  @Test func `a file that could not be read is tried again, and reported once`() throws {
    try write("a.yaml", "metadata: {name: a}")
    var failures = 2
    var directory = ManifestDirectory(path: path) {
      Pod($0)
    } load: { file in
      failures -= 1
      guard failures < 0 else { throw CommandFailure("too many open files") }
      return try SmallFile.read(file)
    }

    #expect(directory.scan().problems.count == 1)
    #expect(directory.scan().problems == [])
    #expect(directory.scan().pods?.map(\.name) == ["a"])
  }

  @Test func `the path may be a file, or not exist yet`() throws {
    var single = ManifestDirectory(path: "\(path)/a.yaml") { Pod($0) }
    #expect(single.scan().pods == [])

    try write("a.yaml", "metadata: {name: a}")

    #expect(single.scan().pods?.map(\.name) == ["a"])
  }
}
