import Bytes
import HTTP
import KubeObject
import Testing

@testable import Addons

/// Each takes four lines.
func configMaps(_ names: String...) -> String {
  names.map { "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: \($0)}\n" }.joined()
}

func parsed(_ text: String) -> Result<Manifest, AddonProblem> {
  Result { () throws(AddonProblem) in try Manifest(Array(text.utf8)) }
}

@Suite struct ManifestTests {
  private func entries(_ text: String) throws -> [Manifest.Entry] {
    try Manifest.unpack(parsed(text).get().packed) ?? []
  }

  @Test func `two Lists need a separator, or the first would be pruned`() throws {
    let lists: [String] = ["a", "b"].map {
      "apiVersion: v1\nitems:\n- {apiVersion: v1, kind: ConfigMap, metadata: {name: \($0)}}\nkind: List\n"
    }

    #expect(throws: AddonProblem.self) { try parsed(lists.joined()).get() }
    #expect(try entries(lists.joined(separator: "---\n")).count == 2)
  }

  @Test func `a file means the same in each encoding`() throws {
    let text = configMaps("a", "b")
    let windows = "\u{FEFF}" + text.replacing("\n", with: "\r\n")
    let wide: [UInt8] = windows.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let expected = try parsed(text).get().digest

    for bytes in [Array(windows.utf8), wide, Gzip.compress(wide) ?? []] {
      let manifest = try Manifest(bytes)
      #expect(manifest.digest == expected && manifest.openEnd?.isWithinLine != true)
    }
  }

  @Test(arguments: ["# end", "# end\r\n", "# end \n\n"])
  func `the end marker counts in each encoding`(marker: String) throws {
    let text = "\u{FEFF}" + configMaps("a") + marker
    let units: [[UInt8]] = text.utf16.map { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
    let encodings: [[UInt8]] = [Array(text.utf8), Array(units.joined()), units.flatMap { $0.reversed() }]

    for bytes in encodings { #expect(try Manifest(bytes).openEnd == nil) }
    #expect(try parsed(configMaps("a") + "  " + marker).get().openEnd?.line == 5)
  }

  @Test func `a record has the same objects before and after it is stored`() throws {
    var record = AddonRecord(name: "x")

    record.replace(with: try parsed(configMaps("a", "b")).get())

    #expect(record.references.map(\.name) == ["a", "b"])
    #expect(record.entries == Manifest.unpack(record.packed))
  }

  @Test func `a download must have its checksum`() throws {
    var download = CRDDownload.gatewayAPI
    download.sha256 = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"

    #expect(try download.verified(Array("abc".utf8)) == Array("abc".utf8))
    #expect(throws: (any Error).self) { try download.verified(Array("abc\n".utf8)) }
  }

  @Test(arguments: [
    "data: {k: new, k: new}", "data: {k: old, k: new}", "data: {j: old}\ndata: {k: new}",
    "data: {k: old, <<: {k: new}}", "kind: ConfigMap\ndata: {k: new}",
    "data: {k: new}\n---# next\n\u{FEFF}kind: List\nitems: []",
  ])
  func `what templates write means what it means to kubectl`(tail: String) throws {
    #expect(try entries(configMaps("a") + tail).map { $0.object["data"] } == [["k": "new"]])
  }

  @Test func `JSON objects may follow each other, but none may be cut off`() throws {
    let object = #"{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a\"}"}}"#

    #expect(try entries("\(object)\r\n\(object)\(object)\n# end\n").map(\.line) == [1, 2, 2])
    for tail in [String(object.dropLast()), "}", "word"] {
      #expect(throws: AddonProblem.self) { try parsed(object + tail).get() }
    }
  }

  @Test func `a folder's namespace is for the objects that need one and name none`() throws {
    let text = configMaps("a", "b, namespace: own") + "--- {apiVersion: v1, kind: Node, metadata: {name: c}}"

    let manifest = try Manifest(
      Array(text.utf8), namespace: NamespaceFolder.namespace(of: "namespace=shop/web/a.yaml"))

    #expect(manifest.references.map(\.namespace) == ["shop", "own", ""])
    #expect(try NamespaceFolder.namespace(of: "shop/namespace=a.yaml") == nil)
    #expect(throws: AddonProblem.self) { try NamespaceFolder.namespace(of: "namespace=My Shop/a.yaml") }
  }

  @Test(arguments: [
    ("v3.7.9", true), ("v2.11.60", true), (IngressAddon.version, false), ("v3.7", false), ("v10.0.0", false),
  ])
  func `an older Traefik is recognized`(tag: String, isOutdated: Bool) throws {
    var record = AddonRecord(name: "x")

    record.replace(with: try parsed(IngressAddon.manifest.replacing(IngressAddon.version, with: tag)).get())

    #expect(IngressAddon.outdatedVersion(in: record) == (isOutdated ? tag : nil))
  }

  @Test func `the items of a list have their own lines, and JSON has its escapes`() throws {
    let list = try entries(
      "apiVersion: v1\nkind: PodList\nitems:\n- metadata: {name: a}\n- metadata: {name: b}\n")
    let json = try entries(#"{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "\ud83d\ude00"}}"#)

    #expect(list.map { "\($0.line) \($0.reference)" } == ["4 Pod a", "5 Pod b"])
    #expect(json.map(\.object.name) == ["\u{1F600}"])
  }

  @Test(arguments: [
    "\tdata: {}\n", "kind: Pod\n", "\0\0\0", "data: *swordfish\n", "--- {apiVersion: v1, kind: Pod}\n",
  ])
  func `a mistake is named with its line, and not quoted`(tail: String) {
    let problem = #expect(throws: AddonProblem.self) { try parsed(configMaps("a") + tail).get() }

    #expect(problem?.line == 5)
    #expect(problem?.message.contains("swordfish") == false)
  }

  @Test(arguments: ["", "# later\n---\n", "{kind: List, items: []}"])
  func `a file without objects is a mistake`(text: String) {
    #expect(throws: AddonProblem.self) { try parsed(text).get() }
  }

  @Test func `an exported Secret loses its version, and its strings become data`() throws {
    let secret = try entries(
      "{apiVersion: v1, kind: Secret, metadata: {name: a, resourceVersion: '7'}, stringData: {k: v}}")
    let expected: JSONValue = [
      "apiVersion": "v1", "kind": "Secret", "metadata": ["name": "a"], "data": ["k": "dg=="],
    ]

    #expect(secret.map(\.object) == [expected])
  }

  @Test func `copies of editors are no manifests`() {
    let names = [
      "a.YML", "a.json.gz", "a.yaml~", "#a.yaml#", "a.yaml.swp", "~$a.yaml", "a.yaml.dpkg-old", "4913",
    ]
    #expect(names.filter(Manifest.isManifest) == ["a.YML", "a.json.gz"])
  }

  @Test func `the manifest of Traefik is valid`() throws {
    #expect(try entries(IngressAddon.manifest).last?.reference.description == "Service traefik/traefik")
  }

  @Test func `a record of version 1 opens, and a later one is refused`() throws {
    func secret(version: Int) -> JSONValue {
      let head = """
        {"version": \(version), "name": "a.yaml", "digest": "d", "sources": {"one": "d"}, "appliedDigest": "d",
         "retired": [{"apiVersion": "v1", "kind": "Pod", "namespace": "", "name": "b"}],
         "problems": [{"line": 2, "message": "no"}]}
        """
      let objects =
        #"[{"line": 2, "object": {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}}]"#
      let packed = Base64.encode(Gzip.compress(Array(objects.utf8)) ?? [])
      return ["data": ["record": .string(Base64.encode(head.utf8)), "objects": .string(packed)]]
    }

    let record = try AddonStore.record(in: secret(version: 1))

    #expect((record.references + record.retired).map(\.name) == ["a", "b"])
    #expect(record.masters == ["one"] && record.state == "failing")
    #expect(try AddonStore.record(in: AddonStore.secret(of: record)) == record)
    #expect(throws: (any Error).self) { try AddonStore.record(in: secret(version: 2)) }
  }
}
