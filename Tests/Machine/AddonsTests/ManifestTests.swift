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

  @Test func `a download must have the CRDs of Gateway API, and no other kind`() throws {
    let crd = """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: gatewayclasses.gateway.networking.k8s.io}

      """

    try GatewayAPIAddon.check(Array(crd.utf8))
    for text in ["<html>Sign in</html>", crd + configMaps("a")] {
      #expect(throws: (any Error).self) { try GatewayAPIAddon.check(Array(text.utf8)) }
    }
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
