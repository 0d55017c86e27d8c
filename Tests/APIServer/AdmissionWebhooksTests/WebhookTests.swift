import KubeObject
import Testing
import WebhookClient

@testable import AdmissionWebhooks

private func json(_ text: some StringProtocol) throws -> JSONValue { try YAML.parse(Array(text.utf8)) }

@Suite struct WebhookTests {
  /// Each line has the version, the phase, the response, and a part of the result. "W3t9XQ==" is `[{}]`.
  private static let responses = """
    v1 | admit | {uid: u, allowed: true, patch: W3t9XQ==, patchType: JSONPatch} | allowed with 1
    v1 | admit | null | webhook response was absent
    v1 | admit | {uid: other, allowed: true} | expected response.uid="u", got "other"
    v1 | admit | {uid: u, allowed: "true"} | not a boolean
    v1 | admit | {uid: u, allowed: true, patch: W3t9XQ==} | but not response.patchType
    v1 | admit | {uid: u, allowed: true, patchType: JSONPatch} | but not response.patch
    v1 | admit | {uid: u, allowed: true, patch: W3t9XQ==, patchType: Merge} | unsupported patch type "Merge"
    v1 | admit | {uid: u, allowed: true, patch: e30=, patchType: JSONPatch} | undecodable patch
    v1 | admit | {uid: u, allowed: true, patch: [1], patchType: JSONPatch} | undecodable patch
    v1 | validating | {uid: u, allowed: true, patch: W3t9XQ==} | may not return response.patch
    v1 | validating | {uid: u} | 400 admission webhook "a" denied the request without explanation
    v1 | validating | {uid: u, status: {code: 200, reason: Why}} | 400 admission webhook "a" denied the request: Why
    v1 | validating | {uid: u, status: {code: 99999, message: m}} | 500 admission webhook "a" denied the request: m
    v1beta1 | admit | {allowed: true, patch: W3t9XQ==} | allowed with 1
    v1beta1 | validating | {allowed: true, patch: W3t9XQ==} | allowed with 0
    """

  @Test func responsesAreChecked() throws {
    for line in Self.responses.split(separator: "\n") {
      let cells: [String] = line.split(separator: " | ").map { String($0) }
      let review = AdmissionReview(version: cells[0] == "v1" ? .v1 : .v1beta1, uid: "u")
      let sent = try json("{apiVersion: admission.k8s.io/v1, kind: AdmissionReview, response: \(cells[2])}")
      let result: String
      do {
        let response = try review.read(sent, from: "a", phase: cells[1] == "admit" ? .mutating : .validating)
        result = response.denial.map { "\($0.code) \($0.message)" } ?? "allowed with \(response.patch.count)"
      } catch {
        result = error.message
      }
      #expect(result.contains(cells[3]), "\(line)")
    }
  }

  @Test func theMostSpecificUserComesFirst() {
    let usual = WebhookCredentials.userNames(host: "a.b.svc", port: 443).joined(separator: " ")
    let other = WebhookCredentials.userNames(host: "a.b", port: 8443).joined(separator: " ")
    #expect(usual == "a.b.svc:443 *.b.svc:443 *.svc:443 a.b.svc *.b.svc *.svc * ")
    #expect(other == "a.b:8443 *.b:8443 * ")
  }

  @Test func aServiceResolvesToItsReadyEndpointsOfTheFirstFamily() throws {
    let service = try json(
      "{metadata: {name: a}, spec: {ipFamilies: [IPv4], ports: [{name: tls, port: 443}]}}")
    func slice(_ owner: String, _ type: String, _ endpoints: String) throws -> JSONValue {
      try json(
        "{metadata: {labels: {kubernetes.io/service-name: \(owner)}}, addressType: \(type), "
          + "ports: [{name: plain, port: 80}, {name: tls, port: 8443}], endpoints: [\(endpoints)]}")
    }
    func resolve(_ slices: [JSONValue]) throws -> String {
      try EndpointResolver.addresses(of: service, port: 443, slices: slices).map { "\($0.host) \($0.port)" }
        .joined(separator: ", ")
    }
    let others: [JSONValue] = [
      try slice("a", "IPv6", "{addresses: ['fd00::1']}"), try slice("b", "IPv4", "{addresses: [10.0.0.9]}"),
      try slice("a", "IPv4", "{addresses: [10.0.0.2], conditions: {ready: false}}"),
    ]
    let ready = try slice("a", "IPv4", "{addresses: [10.0.0.1]}")

    let (preferred, fallback) = (try resolve(others + [ready]), try resolve(others))

    #expect(preferred == "10.0.0.1 8443" && fallback == "fd00::1 8443")
  }

  @Test func aPathCannotBreakTheRequestLine() throws {
    let endpoint = try WebhookEndpoint(clientConfig: ["url": "https://host/a b\r\nc/"])
    #expect(endpoint.path == "/a%20b%0D%0Ac")
  }
}
