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
      ("v1", "v1"), ("12:30:45", "12:30:45"), ("+7", 7), ("!!int '5'", 5), ("!!float 5", 5),
      ("!!binary aGk=", "hi"), ("!own 5", "5"), ("0b11", 3), (".iNf", ".iNf"), ("._5", "._5"),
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
      -   w: z
      ---
      kind: Secret
      """
    #expect(
      try parse(text) == [
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "a", "labels": ["b": "c"]],
        "data": ["1": "one", "script": "#!/bin/sh\necho\n", "folded": "a b"], "list": ["x", ["w": "z"]],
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
    let text = "base: &b {x: 1, z: 2}\nmore:\n  <<: *b\n  z: 3\n"
    #expect(try parse(text)["more"] == ["z": 3, "x": 1])
  }

  @Test func `the last value of a repeated key counts, and the key is reported`() throws {
    let document = try YAML.document(Array("a: 1\nb: 2\na: 3\n".utf8))

    #expect(document.value == ["a": 3, "b": 2])
    #expect(document.duplicateKeys == [#"line 3: key "a" already set in map"#])
  }

  @Test func `keys are resolved before they become strings`() throws {
    let value = try parse("{y: 1, off: 2, 'on': 3, 010: 4, 1e7: 5, .inf: 6}")

    #expect(value.object?.keys == ["true", "false", "on", "8", "1e+07", ".inf"])
  }

  @Test func `a merge replaces earlier keys, and its first source wins`() throws {
    #expect(try parse("{a: 0, <<: [{a: 1}, {a: 2, b: 2}]}") == ["a": 1, "b": 2])
  }

  @Test(arguments: ["!!int x", "!!bool 1", "!!binary '*'", "~: 1", "[a]: 1", "<<: 1"])
  func `what Kubernetes cannot convert is refused`(text: String) {
    #expect(throws: YAMLError.self) { try parse(text) }
  }

  @Test func `UTF-16 is read, unless it is truncated`() throws {
    let bytes = "\u{FEFF}a: 😀".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }

    #expect(try YAML.parse(bytes) == ["a": "😀"])
    #expect(throws: YAMLError.self) { try YAML.parse(bytes.dropLast(2)) }
  }

  @Test(
    arguments: [
      ("9:30", #""9:30""#), ("9:60", "9:60"), ("2024-3-5 1:2:3", #""2024-3-5 1:2:3""#),
      ("2024-03", "2024-03"),
      (1234567.5, "1.2345675e+06"), (0.00001, "1e-05"), (0.25, "0.25"),
      (["a10": 1, "a2": 1, "B": 1, "_": 1], "_: 1\nB: 1\na2: 1\na10: 1"),
    ] as [(JSONValue, String)])
  func `scalars and keys are written as by Kubernetes`(value: JSONValue, text: String) throws {
    let written = String(decoding: try YAML.write(value.object == nil ? [value] : value), as: UTF8.self)

    #expect(written == (value.object == nil ? "- " : "") + text + "\n")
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

  @Test func `many values at a great depth are refused, and a few are read`() throws {
    func nested(_ count: Int) -> String {
      String(repeating: "[", count: 255) + String(repeating: "a,", count: count)
        + String(repeating: "]", count: 255)
    }

    #expect(try parse(nested(100)).array?.count == 1)
    let error = #expect(throws: YAMLError.self) { try parse(nested(40_000)) }
    #expect(error?.message.contains("too many deeply nested values") == true)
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
