import KubeObject
import Testing

@testable import CustomResources

/// The expectations follow client-go's `util/jsonpath`.
@Suite struct JSONPathTests {
  private static let object = #"""
    {"labels":{"a.b/c":"dotted","a":{"b/c":"nested"}},"n":[1,2,3,4],"none":null,"ll":[[1],[],[2]],
     "l":[{"t":"x","v":1,"in":{"k.k":"())("}},{"t":"y\"","v":2,"on":true}],"f":[1.5,2.5]}
    """#

  static let found: [(String, String)] = [
    (#".labels['a\.b/c']"#, #"["dotted"]"#), (".labels['a.b/c']", #"["nested"]"#),
    (#"['labels']['a\.b/c']"#, #"["dotted"]"#), (".l[*]['t', 'v']", #"["x","y\"",1,2]"#),
    (" $.n[-2] ", "[3]"), (".n[-1]", "[4]"), (".n[1:-1]", "[2,3]"), (".n[1::2]", "[2,4]"), (".n[2:2]", "[]"),
    (".n[?(@<3)]", "[1,2]"), (".f[?(@ > 1.75)]", "[2.5]"), (".l[?(@.on==true)].v", "[2]"),
    (#".l[?(@.t == "y\"")].v"#, "[2]"), (#".l[?(@.t=='\x78')].v"#, "[1]"),
    (#".l[?(@.in.k\.k == "())(")].v"#, "[1]"), (#".l[?(@.in['k\.k'])].v"#, "[1]"),
    (".l[?(@..on==true)].v", "[2]"), ("...v", "[1,2]"),
    (".n[0]}/{.n[1]", "[1]"), (".none", "[null]"), (".none[0]", "[]"),
    (".l[?(@.t[0])].v", "[1,2]"), (".ll[*][*]", "[1]"),
  ]

  private func values(_ text: String) throws -> String {
    let path = try #require(JSONPath(text))
    return JSONValue.array(path.values(in: try JSONValue.parse(Array(Self.object.utf8)))).text
  }

  @Test(arguments: found)
  func `a path finds its values`(path: String, expected: String) throws {
    #expect(try values(path) == expected)
  }

  @Test(arguments: [
    ".n[0:5]", ".n[-5:]", ".n[3:1]", ".n[::0]", ".n[0,4]", ".labels[*]", ".f[?(@>1)]", ".n[?(@<>1)]",
    ".n word",
    ".n[9223372036854775807]", ".n[-9223372036854775808]",
  ])
  func `a step that does not fit leaves no value`(path: String) throws {
    #expect(try values(path) == "[]")
  }

  @Test(arguments: [
    #".labels["a"]"#, ".n[1", ".n[+1]", ".n[?(@]", "....n", "..*", ".n,.f", ".n +1.2.3", #".n\"#,
    ".n[?(@.a==)]",
  ])
  func `what client-go cannot read is no path`(text: String) {
    #expect(JSONPath(text) == nil)
  }
}
