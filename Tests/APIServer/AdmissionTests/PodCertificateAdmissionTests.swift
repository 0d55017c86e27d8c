import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

struct PodCertificateAdmissionTests {
  private let requests = resource("certificates.k8s.io", "podcertificaterequests")
  private let request: JSONValue = [
    "metadata": ["name": "req", "namespace": "team"],
    "spec": [
      "signerName": "a.io/b", "podName": "web", "podUID": "p1", "serviceAccountName": "app",
      "serviceAccountUID": "s1", "nodeName": "n1", "nodeUID": "u1",
    ],
  ]

  @Test func `an answer takes the right to sign`() async {
    var denied = request
    denied["status"] = ["conditions": [["type": "Denied", "status": "True"]]]
    let (cluster, admin) = (Cluster(), UserInfo(name: "root", groups: ["system:masters"]))

    let refusal = await cluster.refusal(denied, requests, old: request, subresource: "status")

    #expect(refusal.hasPrefix("422") && refusal.contains(#"not permitted to "sign" for signer "a.io/b""#))
    #expect(await cluster.refusal(denied, requests, old: request, subresource: "status", by: admin) == "")
    #expect(await cluster.refusal(request, requests, old: request, subresource: "status") == "")
  }
}
