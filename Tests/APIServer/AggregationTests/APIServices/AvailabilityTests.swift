import Forwarding
import KubeObject
import Testing
import WebhookClient

@testable import Aggregation

@Suite struct AvailabilityTests {
  private static let service = #"{"metadata":{"name":"a"},"spec":{"ports":[{"name":"https","port":443}]}}"#

  private static func slice(of name: String, port: String = "https", isReady: Bool = true) -> String {
    """
    {"metadata":{"labels":{"kubernetes.io/service-name":"\(name)"}},"ports":[{"name":"\(port)","port":8443}],
     "endpoints":[{"addresses":["10.0.0.1"],"conditions":{"ready":\(isReady)}}]}
    """
  }

  @Test func `a Service gives its endpoints, or the reason why it has none`() throws {
    let cases: [(port: Int, slice: String, expected: String)] = [
      (443, Self.slice(of: "a"), "10.0.0.1"),
      (80, Self.slice(of: "a"), "ServicePortError"),
      (443, Self.slice(of: "b"), "EndpointsNotFound"),
      (443, Self.slice(of: "a", isReady: false), "MissingEndpoints"),
      (443, Self.slice(of: "a", port: "metrics"), "MissingEndpoints"),
    ]
    for (port, slice, expected) in cases {
      let result = Availability.backends(
        of: ServiceReference(namespace: "n", name: "a", port: port),
        try JSONValue.parse(Array(Self.service.utf8)),
        slices: [try JSONValue.parse(Array(slice.utf8))])
      let found: String =
        switch result {
        case .success(let backends): backends.map(\.host).joined()
        case .failure(let failure): failure.reason
        }
      #expect(found == expected)
    }
  }

  @Test func `a failed check is written when it repeats, and not again over another server's`() {
    let (own, other) = (Availability.failedDiscovery("own"), Availability.failedDiscovery("other"))
    let cases: [(new: Availability, stored: Availability?, previous: Availability?, writes: Bool)] = [
      (own, nil, nil, true), (own, .passed, .passed, false), (own, .passed, nil, false),
      (own, .passed, own, true),
      (own, other, own, false), (own, other, other, true), (.passed, own, .passed, true),
      (.passed, .passed, own, false),
    ]

    let writes = cases.map { $0.new.replaces($0.stored, previous: $0.previous) }

    #expect(writes == cases.map(\.writes))
  }

  @Test func `other conditions stay, and the time changes only with the status`() {
    let other: JSONValue = ["type": "Other"]
    let (first, second) = (Timestamp(seconds: 1), Timestamp(seconds: 2))
    let failed = Availability.failedDiscovery("a").applied(
      to: ["status": ["conditions": [other]]], now: first)

    let results = [Availability.failedDiscovery("b"), .passed].map {
      $0.applied(to: failed, now: second).array(at: "status", "conditions")
    }

    #expect(results.map(\.first) == [other, other])
    #expect(results.map { $0[1].string(at: "lastTransitionTime") } == [first.text, second.text])
  }
}
