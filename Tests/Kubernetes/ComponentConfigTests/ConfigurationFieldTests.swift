import ComponentConfig
import KubeObject
import Testing

struct ConfigurationFieldTests {
  @Test(arguments: [
    "a: 1", "---\na: 1\n---\n", "---\n# Source\n---\na: 1\n...\n# End\n", "\u{FEFF}a: 1\r\n",
    "{\n\t\"a\": 1\n}\n",
    "<<: {a: 0}\na: 1", "<<: [{a: 1}, {a: 0}]",
  ])
  func `a file with one meaning is read`(text: String) throws {
    #expect(try ConfigurationField(file: Array(text.utf8)).value == ["a": 1])
  }

  @Test(
    arguments: [
      ("a:\n- 1\na:\n- 2", #"line 3: key "a" already set"#), ("a: [{b: 1, 'b': 1}]", #"key "b" already set"#),
      (#"{"a": 1, "\u0061": 2}"#, #"key "a" already set"#),
      ("a: 1\n<<: {a: 0}", #"line 2: key "a" already set"#),
      ("a: 1\n---\nb: 2", "line 3: a second YAML document"), ("a: 1\n---\n---\nb: 2", "line 4: a second"),
      ("{\"a\": 1}\n{\"b\": 2}", "line 2"), ("  a: 1\nb: 2", "line 2"), ("a: 1\n...\nb: 2", "line 3"),
      ("- a", "must be a mapping"),
    ], [false, true])
  func `a file of which a part would be lost is refused`(file: (String, String), hasSecrets: Bool) {
    let error = #expect(throws: ConfigurationFieldError.self) {
      _ = try ConfigurationField(file: Array(file.0.utf8), hasSecrets: hasSecrets)
    }
    #expect(error?.description.contains(file.1) == true)
  }

  @Test(arguments: [
    "a: *c2VjcmV0", "{a:c2VjcmV0}", "{a:c2VjcmV0, a:c2VjcmV0}", "a: [[c2VjcmV0]]", "c2VjcmV0",
  ])
  func `no error shows a secret`(text: String) {
    let error = #expect(throws: ConfigurationFieldError.self) {
      let file = try ConfigurationField(file: Array(text.utf8), hasSecrets: true)
      try file.allow(["a"])
      _ = try file["a"].strings()
    }
    #expect(error?.description.contains("c2VjcmV0") == false)
  }
}
