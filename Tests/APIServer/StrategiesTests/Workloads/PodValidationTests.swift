import Testing

/// In the tables, each line has an input and the end of its only cause, or `valid`.
struct PodValidationTests {
  private static let appArmor = "container.apparmor.security.beta.kubernetes.io"
  private let pods = WriteFixture("Pod")

  private func pod(annotations: String = "", spec: String = "", container: String = "") -> String {
    "metadata: {annotations: {\(annotations)}}, spec: {containers: [{name: c, image: i, \(container)}], \(spec)}"
  }

  /// Also checks that such a pod stays updatable if an earlier release has stored it.
  private func check(_ table: String, _ make: (String) -> String) throws {
    for line in table.split(separator: "\n") {
      let columns = line.split(separator: " | ").map(String.init)
      let pod = make(columns[0])
      let causes = try pods.create(pod).causes
      #expect(
        causes.map { $0.hasSuffix(columns[1]) } == (columns[1] == "valid" ? [] : [true]), "\(line): \(causes)"
      )
      for subresource in ["", "status"] {
        #expect(
          try pods.update(pod, "metadata: {labels: {a: b}}", subresource: subresource).causes == [], "\(line)"
        )
      }
    }
  }

  @Test func annotations() throws {
    let table = """
      kubernetes.io/config.mirror: a | config.mirror] Invalid
      scheduler.alpha.kubernetes.io/tolerations: a | annotations Invalid
      scheduler.alpha.kubernetes.io/tolerations: '[{"key": "a", "operator": "b"}]' | operator NotSupported
      seccomp.security.alpha.kubernetes.io/pod: docker/default | valid
      seccomp.security.alpha.kubernetes.io/pod: unconfined | seccompProfile.type Forbidden
      container.seccomp.security.alpha.kubernetes.io/c: localhost/../a | /c Invalid
      container.seccomp.security.alpha.kubernetes.io/c: a | /c Invalid
      \(Self.appArmor)/c: localhost/a | valid
      \(Self.appArmor)/c: localhost/b | localhostProfile Forbidden
      \(Self.appArmor)/c: unconfined | appArmorProfile.type Forbidden
      \(Self.appArmor)/d: unconfined | /d] Invalid
      """
    try check(table) {
      pod(
        annotations: $0, spec: "securityContext: {seccompProfile: {type: RuntimeDefault}}",
        container: "securityContext: {appArmorProfile: {type: Localhost, localhostProfile: a}}")
    }
  }

  @Test func containers() throws {
    let table = #"""
      livenessProbe: {httpGet: {port: 1, httpHeaders: [{name: a_b, value: c}]}} | httpHeaders Invalid
      image: "i\u00a0" | image Invalid
      envFrom: [{secretRef: {name: a-}}] | valid
      resources: {limits: {cpu: 1, hugepages-2Mi: 4Mi}} | valid
      resources: {claims: [{name: r}, {name: r, request: a}]} | claims[1] Duplicate
      resources: {claims: [{name: r, request: a}, {name: r}]} | claims[1] Duplicate
      resources: {claims: [{name: r, request: a}, {name: r, request: b}]} | valid
      securityContext: {appArmorProfile: {type: Localhost, localhostProfile: ' a'}} | localhostProfile Invalid
      securityContext: {windowsOptions: {runAsUserName: 'NT AUTHORITY\SYSTEM'}} | valid
      securityContext: {windowsOptions: {runAsUserName: 'a\b\c'}} | runAsUserName Invalid
      securityContext: {windowsOptions: {runAsUserName: '.a\b'}} | runAsUserName Invalid
      securityContext: {windowsOptions: {runAsUserName: 'a@b'}} | runAsUserName Invalid
      securityContext: {windowsOptions: {hostProcess: true}} | hostNetwork Invalid
      """#
    try check(table) { pod(spec: "resourceClaims: [{name: r, resourceClaimName: r}]", container: $0) }
  }

  @Test func specs() throws {
    let table = """
      runtimeClassName: '' | runtimeClassName Invalid
      overhead: {cpu: 1, hugepages-2Mi: 3Mi} | [hugepages-2Mi] Invalid
      overhead: {cpu: 1, hugepages-0: 1} | [hugepages-0] Invalid
      overhead: {hugepages-2Mi: 2Mi} | overhead Forbidden
      hostNetwork: true, initContainers: [{name: d, image: i, ports: [{containerPort: 1, hostPort: 2}]}] | valid
      hostNetwork: true, initContainers: [{name: d, image: i, securityContext: {windowsOptions: {hostProcess: true}}}] | spec Invalid
      """
    try check(table) { pod(spec: $0) }
  }

  @Test func volumes() throws {
    let claim = "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}"
    let table = """
      gitRepo: {repository: r, directory: ../a} | directory Invalid
      awsElasticBlockStore: {volumeID: a, partition: 256} | partition Invalid
      iscsi: {targetPortal: a, iqn: 'iqn.2001-04.com.example:a'} | valid
      iscsi: {targetPortal: a, iqn: iqn.a} | iqn Invalid
      iscsi: {targetPortal: a, iqn: eui.0123456789abcdef, chapAuthSession: true} | secretRef Required
      fc: {} | targetWWNs Required
      fc: {targetWWNs: [a]} | lun Required
      fc: {targetWWNs: [a], lun: 0} | valid
      flocker: {datasetName: a/b} | datasetName Invalid
      quobyte: {registry: 'a:1,[::1]:2', volume: v} | valid
      quobyte: {registry: a, volume: v} | registry Invalid
      flexVolume: {driver: d, options: {kubernetes.io/a: b}} | [kubernetes.io/a] Invalid
      azureDisk: {diskName: a, diskURI: a} | diskURI NotSupported
      cinder: {volumeID: a, secretRef: {}} | secretRef.name Required
      storageos: {volumeName: A} | volumeName Invalid
      csi: {driver: d, nodePublishSecretRef: {name: ../a}} | csi.name Invalid
      projected: {sources: [{serviceAccountToken: {path: t}}]} | serviceAccountToken Forbidden
      ephemeral: {volumeClaimTemplate: {metadata: {name: '', creationTimestamp: null}, \(claim)}} | valid
      ephemeral: {volumeClaimTemplate: {metadata: {name: a}, \(claim)}} | metadata.name Forbidden
      ephemeral: {volumeClaimTemplate: {\(claim)}}}, {name: w, persistentVolumeClaim: {claimName: a-v} | claimName Invalid
      """
    try check(table) { pod(spec: "volumes: [{name: v, \($0)}]") }
  }

  @Test func `a gated pod can only narrow its node affinity`() throws {
    let required = "requiredDuringSchedulingIgnoredDuringExecution"
    func node(_ term: String) -> String { "nodeAffinity: {\(required): {nodeSelectorTerms: [{\(term)}]}}" }
    let (gates, narrow) = (
      "schedulingGates: [{name: g}]", node("matchExpressions: [{key: a, operator: Exists}]")
    )
    let both = "spec: {affinity: {\(narrow), podAntiAffinity: {\(required): [{topologyKey: a}]}}}"

    #expect(try pods.update(pod(spec: gates), "spec: {affinity: {\(narrow)}}").causes == [])
    #expect(try pods.update(pod(spec: gates), both).causes == ["spec Forbidden"])
    #expect(
      try pods.update(pod(spec: "\(gates), affinity: {\(node(""))}"), "spec: {affinity: {\(narrow)}}").causes
        == ["spec.affinity.nodeAffinity.\(required).nodeSelectorTerms[0] Invalid"])
  }

  @Test func `a stored workload whose template is invalid by now can be scaled`() throws {
    let deployments = WriteFixture("Deployment", group: "apps")
    let stored = """
      spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}},
      spec: {containers: [{name: c, image: i}], volumes: [{name: v, fc: {}}]}}}
      """

    #expect(try deployments.create(stored).causes == ["spec.template.spec.volumes[0].fc.targetWWNs Required"])
    #expect(try deployments.update(stored, "spec: {replicas: 0}").causes == [])
  }

  @Test(arguments: [
    ("StatefulSet", "currentReplicas"), ("StatefulSet", "collisionCount"), ("Deployment", "collisionCount"),
    ("DaemonSet", "collisionCount"),
  ])
  func `the counts of a workload's status are checked`(kind: String, field: String) throws {
    let outcome = try WriteFixture(kind, group: "apps").update(
      "status: {collisionCount: 2}", "status: {\(field): 1}", subresource: "status")
    #expect(outcome.causes == ["status.\(field) Invalid"])
  }
}
