import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite("What a kubelet may write")
struct NodeRestrictionTests {
  private let kubelet = UserInfo(name: "system:node:n1", groups: ["system:nodes"])
  private let node: JSONValue = ["metadata": ["name": "n1", "uid": "u1"]]

  private func mirror(_ spec: JSONValue = [:], owner: String = "u1") -> JSONValue {
    var pod = pod("static-n1", spec)
    pod.set("spec", "nodeName", to: "n1")
    pod.set("metadata", "annotations", to: ["kubernetes.io/config.mirror": "hash"])
    pod.set(
      "metadata", "ownerReferences",
      to: [["apiVersion": "v1", "kind": "Node", "name": "n1", "uid": .string(owner), "controller": true]])
    return pod
  }

  @Test(
    "given a mirror pod, when its kubelet creates it, then it must be the node's own and refer to nothing")
  func mirrorPods() async {
    let cluster = Cluster([(.nodes, node)])
    #expect(await cluster.refusal(mirror(), .pods, by: kubelet).isEmpty)
    let volume: JSONValue = ["volumes": [["name": "v", "configMap": ["name": "x"]]]]
    let cases: [(JSONValue, String)] = [
      (mirror(owner: "u2"), "node n1 UID mismatch: expected u2 got u1"),
      (mirror(volume), "node \"n1\" can not create pods that reference configmaps"),
      (
        pod("static-n1"),
        "pod does not have \"kubernetes.io/config.mirror\" annotation, node \"n1\" can only create mirror "
          + "pods"
      ),
    ]
    for (pod, why) in cases {
      #expect(
        await cluster.refusal(pod, .pods, by: kubelet) == "403 pods \"static-n1\" is forbidden: \(why)")
    }
  }

  @Test("given pods of other nodes, when a kubelet deletes them or tells their status, then it is refused")
  func otherPods() async {
    let cluster = Cluster()
    let other = pod("web", ["nodeName": "n2"])
    let deletion = await cluster.refusal { () async throws(APIStatus) in
      try await cluster.delete(other, .pods, by: kubelet)
    }
    #expect(
      deletion
        == "403 pods \"web\" is forbidden: node \"n1\" can only delete pods with spec.nodeName set to itself")
    #expect(
      await cluster.refusal(other, .pods, old: other, subresource: "status", by: kubelet)
        == "403 pods \"web\" is forbidden: node \"n1\" can only update pod status for pods with "
        + "spec.nodeName "
        + "set to itself")
  }

  @Test(
    "given its node, when a kubelet writes labels and taints, then only those that are its own may change")
  func ownNode() async throws {
    let cluster = Cluster()
    var labelled = node
    labelled.set("metadata", "labels", to: ["kubernetes.io/hostname": "n1", "disk": "fast"])
    let made = try await cluster.write(labelled, .nodes, by: kubelet)
    #expect(
      made.optionalValue(at: "spec", "taints") == [
        ["key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"]
      ])
    var greedy = labelled
    greedy.set("metadata", "labels", "node-restriction.kubernetes.io/secure", to: "yes")
    greedy.set("metadata", "labels", "node-role.kubernetes.io/master", to: "")
    let labels = "node-restriction.kubernetes.io/secure, node-role.kubernetes.io/master"
    #expect(
      await cluster.refusal(greedy, .nodes, by: kubelet)
        == "403 nodes \"n1\" is forbidden: node \"n1\" is not allowed to set the following labels: \(labels)")
    #expect(
      await cluster.refusal(greedy, .nodes, old: labelled, by: kubelet)
        == "403 nodes \"n1\" is forbidden: is not allowed to modify labels: \(labels)")
    #expect(
      await cluster.refusal(labelled, .nodes, old: made, subresource: "status", by: kubelet)
        == "403 nodes \"n1\" is forbidden: node \"n1\" is not allowed to modify taints")
    #expect(
      await cluster.refusal(["metadata": ["name": "n2"]], .nodes, by: kubelet)
        == "403 nodes \"n2\" is forbidden: node \"n1\" is not allowed to modify node \"n2\"")
  }

  @Test(
    "given a token request, when a kubelet makes it, then it must be for a pod of its node and its audience")
  func tokens() async {
    let cluster = Cluster([
      (.pods, pod("web", ["nodeName": "n1"], ["uid": "p1"])),
      (.pods, pod("far", ["nodeName": "n2"], ["uid": "p2"])),
    ])
    func ask(_ name: String, _ uid: String, audience: JSONValue = []) async -> String {
      let request: JSONValue = [
        "metadata": ["name": "default", "namespace": "team"],
        "spec": [
          "boundObjectRef": ["apiVersion": "v1", "kind": "Pod", "name": .string(name), "uid": .string(uid)],
          "audiences": audience,
        ],
      ]
      let refusal = await cluster.refusal(request, .serviceAccounts, subresource: "token", by: kubelet)
      return refusal.replacing("403 serviceaccounts \"default\" is forbidden: ", with: "")
    }
    #expect(await ask("far", "p2") == "node requested token bound to a pod scheduled on a different node")
    #expect(
      await ask("web", "p1", audience: ["vault"])
        == "audience \"vault\" not found in pod spec volume, system:node:n1 is not authorized to request tokens "
        + "for this audience")
    #expect(await ask("web", "") == "node requested token with a pod binding without a uid")
    #expect(await ask("gone", "p3") == "404 pods \"gone\" not found")
  }
}
