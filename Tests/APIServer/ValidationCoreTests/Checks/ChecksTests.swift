import KubeObject
import Testing
import ValidationCore

/// Checks a table in which each line has an input, followed by a part of each error that it must cause.
func expectErrors(_ table: String, from check: (String, inout FieldErrors) throws -> Void) rethrows {
  for line in table.split(separator: "\n") {
    let parts = line.split(separator: " | ")
    var errors = FieldErrors()
    try check(String(parts[0]), &errors)
    let messages: [String] = errors.errors.map(\.message)
    let expected = parts.dropFirst()
    #expect(messages.count == expected.count, "\(line): \(messages)")
    for (message, part) in zip(messages, expected) { #expect(message.contains(part), "\(line)") }
  }
}

func json(_ text: some StringProtocol) throws -> JSONValue { try JSONValue.parse(Array(text.utf8)) }

@Suite struct ChecksTests {
  private let path = FieldPath("f")

  @Test func `an address that programs could read differently is refused`() {
    let table = """
      10.0.0.1
      2001:db8::1
      010.0.0.1 | must not have leading 0s
      ::ffff:10.0.0.1 | IPv4-mapped
      2001:db8:0::1 | canonical form ("2001:db8::1")
      10.0.0 | must be a valid IP address
      """
    expectErrors(table) { Checks.canonicalAddress($0, path, &$1) }
  }

  @Test func `a CIDR has no host bits or leading zeros`() {
    let table = """
      10.0.0.0/8
      2001:db8:0::/64
      10.0.0.1/8 | bits set beyond the prefix length
      10.0.0.0/08 | leading 0s
      10.0.0.0/33 | must be a valid CIDR
      """
    expectErrors(table) { Checks.cidr($0, path, &$1) }
  }

  @Test func `a special address is recognised in any spelling`() {
    let table = """
      10.0.0.1
      0.0.0.0 | unspecified
      127.0.0.01 | loopback
      ::ffff:127.0.0.1 | loopback
      fe80::1 | link-local range
      224.0.0.1 | link-local multicast
      """
    expectErrors(table) { Checks.ordinaryAddress($0, path, &$1) }
  }

  @Test func `a label requirement has values exactly if its operator takes them`() throws {
    let table = """
      {"key": "a", "operator": "In", "values": ["b"]}
      {"key": "a", "operator": "Exists"}
      {"key": "a", "operator": "NotIn"} | f.values: Required
      {"key": "a", "operator": "DoesNotExist", "values": ["b"]} | f.values: Forbidden
      {"key": "-", "operator": "Gt", "values": ["-"]} | f.operator: | f.key: | f.values[0]:
      """
    try expectErrors(table) { Checks.labelRequirement(try json($0), path, &$1) }
  }

  @Test func `a webhook has either a plain https URL or a service`() throws {
    let table = """
      {"url": "https://a:8443/b"}
      {"service": {"namespace": "n", "name": "s", "path": "/a/b/"}}
      {} | exactly one
      {"url": "https://a", "service": {"name": "s"}} | exactly one
      {"url": "http://a"} | only allowed URL scheme
      {"url": "https:///b"} | host must be specified
      {"url": "https://user:secret@a"} | "user": user information
      {"url": "https://a?b#c"} | "c": fragments | "b": query parameters
      {"service": {"port": 0}} | f.service.name: | f.service.namespace: | f.service.port:
      {"service": {"namespace": "n", "name": "s", "path": "/a//b"}} | segment[1] may not be empty
      """
    try expectErrors(table) { Checks.webhookClientConfig(try json($0), path, &$1) }
  }
}
