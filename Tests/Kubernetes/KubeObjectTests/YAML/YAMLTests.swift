import Testing

@testable import KubeObject

@Suite("YAML")
struct YAMLTests {
  private func parse(_ text: String) throws -> JSONValue { try YAML.parse(Array(text.utf8)) }

  @Test(
    "plain words are what YAML 1.1 says",
    arguments: [
      ("yes", true), ("off", false), ("~", .null), ("", .null), ("0777", 511), ("0x1F", 31), ("1_000", 1000),
      ("-5", -5),
      ("1.50", 1.5), ("1e3", 1000), ("'1'", "1"), ("\"true\"", "true"), ("2024-01-01", "2024-01-01"),
      ("2024-01-01T00:00:00Z", "2024-01-01T00:00:00Z"), ("1.2.3", "1.2.3"), ("08", 8), ("!!str 5", "5"),
      ("-", [.null]),
      ("v1", "v1"), ("12:30:45", "12:30:45"), ("+7", 7),
    ] as [(String, JSONValue)])
  func scalars(_ text: String, _ value: JSONValue) throws { #expect(try parse(text) == value) }

  @Test("a manifest becomes its object; the second document is left alone")
  func manifest() throws {
    let text = """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: a, labels: {"b": c}}
      data:
        1: one
        script: |
          #!/bin/sh
          echo
        folded: >-
          a
          b
      list:
      - x
      -   y: z
      ---
      kind: Secret
      """
    #expect(
      try parse(text) == [
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "a", "labels": ["b": "c"]],
        "data": ["1": "one", "script": "#!/bin/sh\necho\n", "folded": "a b"], "list": ["x", ["y": "z"]],
      ])
  }

  @Test("given aliases that stand for aliases, then the text is refused before they are taken apart")
  func bomb() throws {
    var text = "a0: &a0 [x, x]\n"
    for level in 1...9 { text += "a\(level): &a\(level) [*a\(level - 1), *a\(level - 1)]\n" }
    #expect(throws: YAMLError.self) { try parse(text + "? *a9\n: 1\n") }
    // A script isn't full of anchors.
    #expect(try parse("run: \"cat 2>&1 *.a *.b *.c *.d *.e *.f *.g *.h *.i; a & b\"").object?.count == 1)
  }

  @Test("anchors and merges stand for what they name")
  func aliases() throws {
    let text = "base: &b {x: 1, y: 2}\nmore:\n  <<: *b\n  y: 3\n"
    #expect(try parse(text)["more"] == ["y": 3, "x": 1])
  }

  @Test("a key that stands twice is refused")
  func duplicates() {
    #expect(throws: YAMLError.self) { try parse("a: 1\nb: 2\na: 3\n") }
  }

  @Test("texts that stand for far too much are refused")
  func bombs() {
    var laughs = "a0: &a0 [x,x,x,x,x,x,x,x,x]\n"
    for level in 1..<9 {
      laughs +=
        "a\(level): &a\(level) [" + (0..<9).map { _ in "*a\(level - 1)" }.joined(separator: ",") + "]\n"
    }
    #expect(throws: YAMLError.self) { try parse(laughs) }
    #expect(throws: YAMLError.self) { try parse(String(repeating: "[", count: 100_000)) }
    #expect(throws: YAMLError.self) { try parse(String(repeating: "- ", count: 100_000)) }
    #expect(throws: YAMLError.self) { try parse("a: .nan") }
  }

  @Test(
    "depth is bounded, however it is disguised",
    arguments: [#"["]","#, "[ #]\n", "? ", "{a: "])
  func depth(_ level: String) {
    let error = #expect(throws: YAMLError.self) { try parse(String(repeating: level, count: 100_000)) }
    #expect(error?.message.hasSuffix("exceeded max depth") == true)
  }

  @Test("aliases count with the length and the depth of what they stand for, not by their number")
  func aliasWeight() throws {
    let uses = "\nb: [" + String(repeating: "*a,", count: 100) + "]"
    #expect(try parse("a: &a short" + uses)["b"]?.array?.count == 100)
    #expect(throws: YAMLError.self) { try parse("a: &a " + String(repeating: "x", count: 100_000) + uses) }
    let tower = (1...300).map { "- &a\($0) [*a\($0 - 1)]\n" }.joined()
    #expect(throws: YAMLError.self) { try parse("- &a0 x\n" + tower) }
  }

  @Test("JSON is taken with all its escapes, and a byte order mark is passed over")
  func otherSpellings() throws {
    #expect(try parse(#"{"a":"\ud83d\ude00"}"#) == ["a": "😀"])
    #expect(try parse("\u{FEFF}a: 1\r\nb: 2\r\n") == ["a": 1, "b": 2])
  }

  @Test("objects are written as kubectl shows them")
  func write() throws {
    let value: JSONValue = [
      "kind": "Pod", "b": ["x": [], "y": [:], "z": .null],
      "a": [1, "1", "true", true, "", "a: b", "2024-01-01"],
      "text": "one\ntwo\n", "n": 1.5, "list": [["p": 1, "q": 2], ["r": 3]],
    ]
    let text = """
      a:
      - 1
      - "1"
      - "true"
      - true
      - ""
      - 'a: b'
      - "2024-01-01"
      b:
        x: []
        "y": {}
        z: null
      kind: Pod
      list:
      - p: 1
        q: 2
      - r: 3
      "n": 1.5
      text: |
        one
        two

      """
    #expect(String(decoding: try YAML.write(value), as: UTF8.self) == text)
    #expect(try parse(text) == value)
  }
}
