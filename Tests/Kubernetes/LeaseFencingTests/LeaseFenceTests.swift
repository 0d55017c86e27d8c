import KubeObject
import LeaseFencing
import Testing

@Suite struct LeaseFenceTests {
  private func lease(holder: String = "höst 1_7", term: Int64 = 3, uid: String = "u") -> JSONValue {
    let metadata: JSONValue = ["namespace": "kube-system", "name": "kube-scheduler", "uid": .string(uid)]
    let spec: JSONValue = ["holderIdentity": .string(holder), "leaseTransitions": .integer(term)]
    return ["metadata": metadata, "spec": spec]
  }

  @Test func `a fence survives its header, whatever the holder is called`() throws {
    let fence = LeaseFence(of: lease())

    let parsed = try LeaseFence(header: fence.headerValue)

    #expect(fence.headerValue == "kube-system kube-scheduler u 3 aMO2c3QgMV83")
    #expect(parsed == fence)
  }

  @Test func `a renewal keeps the fence, and another holder, term or Lease does not`() {
    let fence = LeaseFence(of: lease())
    var renewed = lease()
    renewed.set("spec", "renewTime", to: "2030-01-01T00:00:00.000000Z")

    #expect(LeaseFence(of: renewed) == fence)
    for other in [lease(holder: "other"), lease(holder: ""), lease(term: 4), lease(uid: "v")] {
      #expect(LeaseFence(of: other) != fence)
    }
  }

  @Test(arguments: [
    "", "a b u 1", "a b u 1 YQ== more", "a b u one YQ==", "a b u 1 %", "a/b c u 1 YQ==", "a ../b u 1 YQ==",
    "a b u 99999999999999999999 YQ==",
  ])
  func `a malformed header is a bad request`(text: String) {
    let status = #expect(throws: APIStatus.self) { try LeaseFence(header: text) }

    #expect(status?.code == 400)
  }
}
