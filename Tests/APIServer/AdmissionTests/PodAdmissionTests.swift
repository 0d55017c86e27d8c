import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite("What a pod gets before it is stored")
struct PodAdmissionTests {
  private let classes = resource("scheduling.k8s.io", "priorityclasses")

  @Test(
    "given a bare pod, when it is created, then account, token, priority and tolerations are set"
  )
  func defaults() async throws {
    let cluster = Cluster()
    let made = try await cluster.write(pod(), .pods)
    #expect(made.string(at: "spec", "serviceAccountName") == "default")
    #expect(made.string(at: "spec", "serviceAccount") == "default")
    #expect(made.optionalValue(at: "spec", "priority") == 0)
    #expect(made.string(at: "spec", "preemptionPolicy") == "PreemptLowerPriority")
    #expect(
      made.array(at: "spec", "tolerations").map { $0.string(at: "key") } == [
        "node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable",
      ])
    let mount = try #require(made.array(at: "spec", "containers").first?.array(at: "volumeMounts").first)
    #expect(
      mount == [
        "name": "kube-api-access-bbbbb", "readOnly": true,
        "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount",
      ])
    let volume = try #require(made.array(at: "spec", "volumes").first)
    #expect(volume.string(at: "name") == "kube-api-access-bbbbb")
    #expect(volume.array(at: "projected", "sources").count == 3)
    // A second time nothing is left to do.
    #expect(try await cluster.write(made, .pods) == made)
  }

  @Test(
    "given an account, when its pod is created, then pull secrets come along and the token only where wanted")
  func account() async throws {
    let cluster = Cluster([
      (
        .serviceAccounts,
        [
          "metadata": ["name": "builder", "namespace": "team"], "automountServiceAccountToken": false,
          "imagePullSecrets": [["name": "registry"]],
        ]
      )
    ])
    let made = try await cluster.write(pod("web", ["serviceAccountName": "builder"]), .pods)
    #expect(made.optionalValue(at: "spec", "imagePullSecrets") == [["name": "registry"]])
    #expect(made.optionalValue(at: "spec", "volumes") == nil)
    let eager = try await cluster.write(
      pod("web", ["serviceAccountName": "builder", "automountServiceAccountToken": true]), .pods)
    #expect(eager.array(at: "spec", "volumes").count == 1)
  }

  @Test("given a new namespace, when its default account is late, then a pod waits for it")
  func lateAccount() async throws {
    let cluster = Cluster([(.namespaces, ["metadata": ["name": "new"]])])
    var late = pod()
    late.set("metadata", "namespace", to: "new")
    #expect(
      await cluster.refusal(late, .pods)
        == "403 pods \"web\" is forbidden: error looking up service account new/default: serviceaccount "
        + "\"default\" not found")
    let account: JSONValue = ["metadata": ["name": "default", "namespace": "new"]]
    cluster.objects.put(.serviceAccounts, account, isCached: false)
    #expect(await cluster.refusal(late, .pods).isEmpty)
  }

  @Test(
    "given a pod that can't be had, when it is created, then the refusal says why in upstream's words",
    arguments: [
      (
        pod("web", ["serviceAccountName": "no"]),
        "error looking up service account team/no: serviceaccount \"no\" not found"
      ),
      (pod("web", ["priorityClassName": "no"]), "no PriorityClass with name no was found"),
      (
        pod("web", ["priority": 7]),
        "the integer value of priority (7) must not be provided in pod spec; priority admission controller "
          + "computed 0 from the given PriorityClass name"
      ),
      (pod("web", ["runtimeClassName": "no"]), "pod rejected: RuntimeClass \"no\" not found"),
      (
        pod("web", ["overhead": ["cpu": "1"]]),
        "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead"
      ),
      (
        pod("web", ["serviceAccountName": "x"], ["annotations": ["kubernetes.io/config.mirror": "1"]]),
        "a mirror pod may not reference service accounts"
      ),
    ] as [(JSONValue, String)])
  func refused(pod: JSONValue, why: String) async {
    #expect(await Cluster().refusal(pod, .pods) == "403 pods \"web\" is forbidden: \(why)")
  }

  @Test("given priority classes, when pods and classes come, then one class is the default and counts")
  func priority() async throws {
    let cluster = Cluster([
      (classes, ["metadata": ["name": "usual"], "value": 5, "globalDefault": true]),
      (classes, ["metadata": ["name": "high"], "value": 100, "preemptionPolicy": "Never"]),
    ])
    let usual = try await cluster.write(pod(), .pods)
    #expect(
      usual.string(at: "spec", "priorityClassName") == "usual"
        && usual.optionalValue(at: "spec", "priority") == 5)
    let high = try await cluster.write(pod("web", ["priorityClassName": "high"]), .pods)
    #expect(
      high.optionalValue(at: "spec", "priority") == 100
        && high.string(at: "spec", "preemptionPolicy") == "Never")
    let second: JSONValue = ["metadata": ["name": "other"], "value": 1, "globalDefault": true]
    #expect(
      await cluster.refusal(second, classes)
        == "403 priorityclasses.scheduling.k8s.io \"other\" is forbidden: PriorityClass usual is already "
        + "marked "
        + "as default. Only one default can exist")
  }

  @Test("given a runtime class, when a pod uses it, then its costs and its places are the pod's")
  func runtimeClass() async throws {
    let cluster = Cluster([
      (
        resource("node.k8s.io", "runtimeclasses"),
        [
          "metadata": ["name": "sandbox"], "overhead": ["podFixed": ["cpu": "250m"]],
          "scheduling": [
            "nodeSelector": ["sandbox": "yes"],
            "tolerations": [["operator": "Exists", "key": "sandbox"]],
          ],
        ]
      )
    ])
    let narrow: JSONValue = ["operator": "Equal", "key": "sandbox", "value": "1", "effect": "NoSchedule"]
    let made = try await cluster.write(
      pod("web", ["runtimeClassName": "sandbox", "tolerations": [narrow], "nodeSelector": ["disk": "fast"]]),
      .pods)
    #expect(made.optionalValue(at: "spec", "overhead") == ["cpu": "250m"])
    #expect(made.optionalValue(at: "spec", "nodeSelector") == ["disk": "fast", "sandbox": "yes"])
    #expect(!made.array(at: "spec", "tolerations").contains(narrow))
    #expect(made.array(at: "spec", "tolerations").contains(["operator": "Exists", "key": "sandbox"]))
    let conflict = pod("web", ["runtimeClassName": "sandbox", "nodeSelector": ["sandbox": "no"]])
    #expect(
      await cluster.refusal(conflict, .pods)
        == "403 pods \"web\" is forbidden: conflict: runtimeClass.scheduling.nodeSelector[sandbox] = yes; "
        + "pod.spec.nodeSelector[sandbox] = no")
  }
}
