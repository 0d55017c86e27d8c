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
    directory = ManifestDirectory(path: path, read: Self.read)
  }

  deinit {
    for file in files { unlink(file) }
    rmdir(path)
  }

  private static let read: ManifestReader = { object in
    CheckedManifest(
      Pod(object), ignored: object["typo"] == nil ? [] : [#"unknown field "typo""#],
      errors: object["invalid"] == nil ? [] : ["spec: Required value"])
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

  @Test(arguments: [
    ("metadata: {name: b}\nmetadata: {name: a}", #"line 2: key "metadata" already set"#),
    (#"{"metadata": {"name": "b", "name": "a"}}"#, #"key "name" already set"#),
    ("metadata: {name: a}\n---\nmetadata: {name: b}", "a second YAML document"),
    ("metadata: {name: a}\n---\n{", "error converting YAML"),
    ("metadata: {name: a}\ntypo: 1", #"unknown field "typo""#),
  ])
  func `what is ignored is warned of once, and the pod runs`(text: String, finding: String) throws {
    try write("a.yaml", text)
    try write("c.yaml", "---\nmetadata: {name: c}\n---\n")

    let scan = directory.scan()

    #expect(scan.pods?.map(\.name) == ["a", "c"] && scan.problems == [])
    #expect(scan.warnings.map { $0.contains("\(path)/a.yaml") && $0.contains(finding) } == [true])
    #expect(directory.scan().warnings == [])
  }

  @Test func `an invalid manifest runs only if an earlier kubelet ran its pod`() throws {
    var directory = ManifestDirectory(path: path, read: Self.read, isInherited: { $0.name == "old" })
    for name in ["new", "old"] { try write("\(name).yaml", "{metadata: {name: \(name)}, invalid: 1}") }

    let scan = directory.scan()

    #expect(scan.pods?.map(\.name) == ["old"])
    #expect(scan.problems.map { $0.contains("new.yaml is ignored") } == [true])
    #expect(scan.warnings.map { $0.contains("old.yaml is invalid") } == [true])
  }

  @Test func `a file that could not be read is tried again, and reported once`() throws {
    try write("a.yaml", "metadata: {name: a}")
    var failures = 2
    var directory = ManifestDirectory(
      path: path, read: Self.read,
      load: { file in
        failures -= 1
        guard failures < 0 else { throw CommandFailure("too many open files") }
        return try SmallFile.read(file)
      })

    #expect(directory.scan().problems.count == 1)
    #expect(directory.scan().problems == [])
    #expect(directory.scan().pods?.map(\.name) == ["a"])
  }

  @Test func `the path may be a file, or not exist yet`() throws {
    var single = ManifestDirectory(path: "\(path)/a.yaml", read: Self.read)
    #expect(single.scan().pods == [])

    try write("a.yaml", "metadata: {name: a}")

    #expect(single.scan().pods?.map(\.name) == ["a"])
  }
}
