import KubeObject
import KubeSchema
import Testing

@testable import KubeAccess

@Suite("What nodes may do")
struct NodeAuthorizerTests {
  static let node = UserInfo(name: "system:node:n1", groups: ["system:nodes", "system:authenticated"])
  let authorizer = NodeAuthorizer()

  init() throws {
    let pod = #"""
      {"metadata":{"name":"web","namespace":"dev"},"spec":{"nodeName":"n1","serviceAccountName":"build",
      "imagePullSecrets":[{"name":"pull"}],
      "containers":[{"env":[{"valueFrom":{"secretKeyRef":{"name":"env"}}}],
      "envFrom":[{"configMapRef":{"name":"cm"}}]}],
      "volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"data"}},{"name":"tmp","ephemeral":{}},
      {"name":"p","projected":{"sources":[{"configMap":{"name":"projected"}}]}}],
      "resourceClaims":[{"name":"gpu","resourceClaimTemplateName":"t"}]},
      "status":{"resourceClaimStatuses":[{"name":"gpu","resourceClaimName":"web-gpu"}]}}
      """#
    let volume = #"""
      {"metadata":{"name":"pv"},"spec":{"claimRef":{"namespace":"dev","name":"data"},
      "csi":{"nodeStageSecretRef":{"namespace":"csi","name":"stage"},
      "controllerPublishSecretRef":{"namespace":"csi","name":"control"}}}}
      """#
    apply("", "pods", try JSONValue.parse(Array(pod.utf8)))
    apply("", "persistentvolumes", try JSONValue.parse(Array(volume.utf8)))
    apply("storage.k8s.io", "volumeattachments", ["metadata": ["name": "va"], "spec": ["nodeName": "n1"]])
  }

  private func apply(_ group: String, _ resource: String, _ object: JSONValue) {
    authorizer.apply(
      GroupResource(group: group, resource: resource), namespace: object.namespace, name: object.name,
      object: object)
  }

  private static let unrelated = "no relationship found between node 'n1' and this object"

  @Test(
    "a node reads what its pods need, and writes what is its own; nil is allowed",
    arguments: [
      ("get secrets dev/pull", nil), ("watch secrets dev/env", nil), ("get configmaps dev/cm", nil),
      ("get configmaps dev/projected", nil), ("get persistentvolumeclaims dev/data", nil),
      ("get persistentvolumeclaims dev/web-tmp", nil), ("get persistentvolumes /pv", nil),
      ("get secrets csi/stage", nil), ("get resource.k8s.io:resourceclaims dev/web-gpu", nil),
      ("get storage.k8s.io:volumeattachments /va", nil), ("create serviceaccounts/token dev/build", nil),
      ("get pods dev/web", nil), ("patch pods/status dev/web", nil), ("get nodes /n1", nil),
      ("update coordination.k8s.io:leases kube-node-lease/n1", nil), ("get services dev/a", nil),
      ("get secrets dev/other", unrelated), ("get secrets csi/control", unrelated),
      ("get secrets prod/pull", unrelated), ("create serviceaccounts/token dev/default", unrelated),
      ("get serviceaccounts dev/build", nil), ("get serviceaccounts dev/default", unrelated),
      ("list secrets dev/", "No Object name found"),
      ("update secrets dev/env", "can only read resources of this type"),
      ("get nodes /n2", "node 'n1' cannot read 'n2', only its own Node object"),
      ("list pods dev/", "can only list/watch pods with spec.nodeName field selector"),
      (
        "update coordination.k8s.io:leases kube-node-lease/n2",
        "can only access node lease with the same name as the requesting node"
      ),
      ("delete services dev/a", ""),
      ("create certificates.k8s.io:podcertificaterequests dev/", nil),
      (
        "list certificates.k8s.io:podcertificaterequests dev/",
        "can only list/watch podcertificaterequests with nodeName field selector"
      ),
      (
        "update certificates.k8s.io:podcertificaterequests/status dev/a",
        "nodes may not access the status subresource of PodCertificateRequests"
      ),
      ("watch certificates.k8s.io:clustertrustbundles /roots", nil),
      ("update certificates.k8s.io:clustertrustbundles /roots", ""),
    ] as [(String, String?)])
  func table(_ asked: String, _ refusal: String?) {
    let decision = authorizer.decide(request(asked, by: Self.node))
    #expect(decision == refusal.map { .noOpinion($0) } ?? .allow(""))
  }

  @Test("a node lists its pods by a selector of its own name")
  func selector() {
    var list = request("list pods", by: Self.node)
    list.fieldSelector = FieldSelector(requirements: [.init("spec.nodeName", "n1")])
    #expect(authorizer.decide(list) == .allow(""))
    list.fieldSelector = FieldSelector(requirements: [.init("spec.nodeName", "n2")])
    #expect(authorizer.decide(list) != .allow(""))
  }

  @Test("a pod that goes takes along what only it needed")
  func deletion() {
    let secret = request("get secrets dev/env", by: Self.node)
    apply(
      "", "pods",
      [
        "metadata": ["name": "two", "namespace": "dev"],
        "spec": ["nodeName": "n1", "imagePullSecrets": [["name": "env"]]],
      ])
    let pods = GroupResource(group: "", resource: "pods")
    authorizer.apply(pods, namespace: "dev", name: "web", object: nil)
    #expect(authorizer.decide(secret) == .allow(""))
    #expect(authorizer.decide(request("get secrets csi/stage", by: Self.node)) == .noOpinion(Self.unrelated))
    authorizer.apply(pods, namespace: "dev", name: "two", object: nil)
    #expect(authorizer.decide(secret) == .noOpinion(Self.unrelated))
  }

  @Test("a mirror pod, which the node itself makes, gives it nothing")
  func mirror() {
    apply(
      "", "pods",
      [
        "metadata": [
          "name": "m", "namespace": "kube-system", "annotations": ["kubernetes.io/config.mirror": "x"],
        ],
        "spec": ["nodeName": "n1", "imagePullSecrets": [["name": "loot"]]],
      ])
    #expect(authorizer.decide(request("get pods kube-system/m", by: Self.node)) == .allow(""))
    #expect(
      authorizer.decide(request("get secrets kube-system/loot", by: Self.node)) == .noOpinion(Self.unrelated))
  }

  @Test("who isn't in the group of nodes is none")
  func strangers() {
    let user = UserInfo(name: "system:node:n1", groups: ["system:authenticated"])
    #expect(authorizer.decide(request("get secrets dev/env", by: user)) == .noOpinion(""))
  }
}
