import Bytes
import KubeAccess
import KubeObject
import KubeSchema
import PKI
import Testing

@testable import Admission

@Suite("Who may approve, sign and bind, and what isn't there yet")
struct AccessAdmissionTests {
  private let roles = resource("rbac.authorization.k8s.io", "clusterroles")
  private let bindings = resource("rbac.authorization.k8s.io", "clusterrolebindings")

  /// Ann may approve for all signers of example.com, and nothing else.
  private func cluster() -> Cluster {
    let cluster = Cluster()
    let role: JSONValue = [
      "metadata": ["name": "approver"],
      "rules": [
        [
          "verbs": ["approve"], "apiGroups": ["certificates.k8s.io"], "resources": ["signers"],
          "resourceNames": ["example.com/*"],
        ]
      ],
    ]
    let binding: JSONValue = [
      "metadata": ["name": "ann"], "roleRef": ["kind": "ClusterRole", "name": "approver"],
      "subjects": [["kind": "User", "name": "ann"]],
    ]
    cluster.authorizer.apply(roles, namespace: "", name: "approver", object: role)
    cluster.authorizer.apply(bindings, namespace: "", name: "ann", object: binding)
    return cluster
  }

  @Test(
    "given a request for a certificate, when it is approved or signed, then the signer's permission decides")
  func signers() async {
    let cluster = cluster()
    func request(_ signer: String) -> JSONValue {
      ["metadata": ["name": "csr"], "spec": ["signerName": .string(signer)]]
    }
    let mine = request("example.com/web")
    #expect(await cluster.refusal(mine, .signingRequests, old: mine, subresource: "approval").isEmpty)
    let other = request("kubernetes.io/kubelet-serving")
    let start =
      "403 certificatesigningrequests.certificates.k8s.io \"csr\" is forbidden: user not permitted to "
    #expect(
      await cluster.refusal(other, .signingRequests, old: other, subresource: "approval")
        == start + "approve requests with signerName \"kubernetes.io/kubelet-serving\"")
    var signed = mine
    signed.set("status", "certificate", to: "eA==")
    #expect(
      await cluster.refusal(signed, .signingRequests, old: mine, subresource: "status")
        == start + "sign requests with signerName \"example.com/web\"")
  }

  @Test("given a request for system:masters, when it is created, then the cluster's signer refuses it")
  func masters() async throws {
    let asked = try CertificateRequest.make(
      subject: DistinguishedName(commonName: "eve", organizations: ["system:masters"]),
      key: PrivateKey.generateP256())
    let request: JSONValue = [
      "metadata": ["name": "csr"],
      "spec": [
        "signerName": "kubernetes.io/kube-apiserver-client",
        "request": .string(Base64.encode(Array(asked.pem.utf8))),
      ],
    ]
    #expect(
      await cluster().refusal(request, .signingRequests)
        == "403 certificatesigningrequests.certificates.k8s.io \"csr\" is forbidden: use of "
        + "kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed")
  }

  @Test("given a role with more than its author has, when it is created, then it is refused")
  func escalation() async {
    let role: JSONValue = [
      "metadata": ["name": "all"], "rules": [["verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]]],
    ]
    #expect(
      await cluster().refusal(role, roles).contains(
        "user \"ann\" (groups=[]) is attempting to grant RBAC permissions not currently held"))
    let master = UserInfo(name: "root", groups: ["system:masters"])
    #expect(await cluster().refusal(role, roles, by: master).isEmpty)
  }
}
