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

  @Test(
    arguments: [
      ([:], true), (["nodeName": "n2", "nodeUID": "u2", "podName": "far", "podUID": "p2"], false),
      (["nodeUID": "u2"], false), (["podUID": "p2"], false), (["podName": "gone"], false),
      (["podName": "far", "podUID": "p2"], false), (["podName": "mirror", "podUID": "p3"], false),
      (["serviceAccountUID": "s2"], false),
      (["serviceAccountName": "other", "serviceAccountUID": "s2"], false),
    ] as [([String: String], Bool)])
  func `a node asks only for its own pods and their accounts`(changes: [String: String], isAllowed: Bool)
    async
  {
    let here: JSONValue = ["nodeName": "n1", "serviceAccountName": "app"]
    let cluster = Cluster([
      (.nodes, ["metadata": ["name": "n1", "uid": "u1"]]),
      (.nodes, ["metadata": ["name": "n2", "uid": "u2"]]),
      (.serviceAccounts, ["metadata": ["name": "app", "namespace": "team", "uid": "s1"]]),
      (.serviceAccounts, ["metadata": ["name": "other", "namespace": "team", "uid": "s2"]]),
      (.pods, pod("far", ["nodeName": "n2", "serviceAccountName": "app"], ["uid": "p2"])),
      (.pods, pod("mirror", here, ["uid": "p3", "annotations": ["kubernetes.io/config.mirror": ""]])),
    ])
    cluster.objects.put(.pods, pod("web", here, ["uid": "p1"]), isCached: false)
    var asked = request
    for (field, value) in changes { asked.set("spec", field, to: .string(value)) }

    let refusal = await cluster.refusal(
      asked, requests, by: UserInfo(name: "system:node:n1", groups: ["system:nodes"]))

    #expect(refusal.prefix(3) == (isAllowed ? "" : "403"))
  }
}
