import ControllerRuntime
import Glibc
import KubeObject
import KubeTypes
import Logging
import PKI
import Synchronization
import TestSupport
import Testing

@testable import PodEnvironment

struct PodEnvironmentTests {
  private let scratch = Scratch()
  private let api = FakeAPI()
  private let mounter = FakeMounter()
  private let configFile = "pods/u1/volumes/kubernetes.io~configmap/v/a"
  private let tokenFile = "pods/u1/volumes/kubernetes.io~projected/v/token"
  private let tokenVolume = "projected: {sources: [{serviceAccountToken: {path: token}}]}"

  /// Runs the body with one run of the kubelet.
  private func running(timeout: Duration = .seconds(30), _ body: (PodEnvironment) async throws -> Void)
    async throws
  {
    var settings = PodEnvironment.Settings(nodeName: "n1")
    settings.rootDirectory = scratch.path
    var logger = Logger(label: "test")
    logger.logLevel = .critical
    let environment = PodEnvironment(
      settings: settings, source: api, mounter: mounter, timeout: timeout, logger: logger)
    let task = Task { await environment.run() }
    defer { task.cancel() }
    try await body(environment)
    task.cancel()
    await task.value
  }

  @Test func aPodWaitsForItsCertificateAndALaterKubeletReplacesIt() async throws {
    let pod = try makePod(
      volume:
        "projected: {sources: [{podCertificate: {signerName: a.io/b, keyType: ED25519, keyPath: key}}]}",
      more: "nodeName: n1, serviceAccountName: app")
    api.put(try Node(yaml: "{metadata: {name: n1, uid: n1-uid}}"))
    api.put(try ServiceAccount(yaml: "{metadata: {name: app, namespace: shop, uid: s}}"))
    func mountedKey() -> [UInt8]? {
      scratch.text("pods/u1/volumes/kubernetes.io~projected/v/key").flatMap { try? PrivateKey(pem: $0.utf8) }?
        .publicKey.der
    }
    /// Returns the public key of the request.
    func issue(_ index: Int) async throws -> [UInt8] {
      try await eventually { api.certificateRequests.count > index }
      let request = api.certificateRequests[index]
      api.put(try request.answered("Issued", renewal: 4_000_000_000))
      return try CertificateRequest(der: request.spec.stubPKCS10Request.bytes).publicKey.der
    }

    try await running { environment in
      let setUp = Task { try await environment.setUpVolumes(of: pod) }
      let requested = try await issue(0)
      try await setUp.value
      #expect(mountedKey() == requested)
    }
    try await running { environment in
      let old = mountedKey()
      try await environment.setUpVolumes(of: pod)
      #expect(mountedKey() == old)
      let requested = try await issue(1)
      try await eventually { mountedKey() == requested }
    }
  }

  @Test(.timeLimit(.minutes(1)), arguments: ["Issued", "Denied"])
  func aCertificateThatIsStaleOrRefusedMakesAnEvent(outcome: String) async throws {
    let pod = try makePod(
      volume:
        "projected: {sources: [{podCertificate: {signerName: a.io/b, keyType: ED25519, keyPath: key}}]}",
      more: "nodeName: n1, serviceAccountName: app")
    api.put(try Node(yaml: "{metadata: {name: n1, uid: n1-uid}}"))
    api.put(try ServiceAccount(yaml: "{metadata: {name: app, namespace: shop, uid: s}}"))

    try await running { environment in
      let setUp = Task { try await environment.setUpVolumes(of: pod) }
      try await eventually { !api.certificateRequests.isEmpty }
      api.put(try api.certificateRequests[0].answered(outcome, renewal: 1000))
      _ = await setUp.result

      let event = await environment.events.first { _ in true }
      #expect(event?.reason == (outcome == "Issued" ? "CertificateOverdueForRefresh" : "Denied"))
      #expect(event?.subject.uid == "u1" && event?.host == "n1")
      #expect(
        await environment.certificateStates() == ["a.io/b": [outcome == "Issued" ? "expired" : "denied": 1]])
    }
  }

  @Test func anOptionalConfigMapAppearsChangesAndDisappears() async throws {
    try await running { environment in
      try await environment.setUpVolumes(of: makePod(volume: "configMap: {name: config, optional: true}"))
      #expect(scratch.text(configFile) == nil)

      for text in ["one", "two"] {
        api.put(try makeConfigMap("a: \(text)"))
        try await eventually { scratch.text(configFile) == text }
      }
      api.delete(try makeConfigMap(""))
      try await eventually { scratch.text(configFile) == nil }
    }
  }

  @Test func aRunningPodKeepsAnImmutableConfigMapThatALaterPodFindsReplaced() async throws {
    let first = try makePod(volume: "configMap: {name: config}")
    let second = first.with { $0.metadata.uid = "u2" }
    api.put(try makeConfigMap("a: old", more: "immutable: true"))
    try await running { environment in
      try await environment.setUpVolumes(of: first)
      api.put(try makeConfigMap("a: new", more: "immutable: true"))

      try await environment.setUpVolumes(of: second)
      try await environment.setUpVolumes(of: first)

      #expect(scratch.text("pods/u2/volumes/kubernetes.io~configmap/v/a") == "new")
      #expect(scratch.text(configFile) == "old")
    }
  }

  @Test func aVolumeThatHasGoneIsMadeAgainForTheNextContainer() async throws {
    let pod = try makePod(volume: "configMap: {name: config}")
    api.put(try makeConfigMap("a: one"))
    try await running { environment in
      try await environment.setUpVolumes(of: pod)
      try scratch.directory("pods/u1").removeTree("volumes", mounter: mounter)

      _ = try await environment.containerInputs(
        of: pod, container: pod.spec.containers[0], attempt: 1, podIPs: [])

      #expect(scratch.text(configFile) == "one")
    }
  }

  @Test func aContainerWaitsForAHostPathThatHasGone() async throws {
    let path = try scratch.directory("data").path
    let pod = try makePod(volume: "hostPath: {path: \(path), type: Directory}")
    try await running { environment in
      try await environment.setUpVolumes(of: pod)
      rmdir(path)

      let error = await #expect(throws: PodEnvironmentError.self) {
        try await environment.containerInputs(
          of: pod, container: pod.spec.containers[0], attempt: 1, podIPs: [])
      }

      #expect(error?.description.contains("hostPath type check failed") == true)
    }
  }

  @Test func aMissingConfigMapFailsTheSetUp() async throws {
    try await running(timeout: .milliseconds(1)) { environment in
      let pod = try makePod(volume: "configMap: {name: config}")
      let error = await #expect(throws: PodEnvironmentError.self) {
        try await environment.setUpVolumes(of: pod)
      }
      #expect(error?.description.hasPrefix("MountVolume.SetUp failed for volume \"v\" : ") == true)
    }
  }

  @Test func newLabelsReachTheDownwardAPI() async throws {
    let volume = "downwardAPI: {items: [{path: l, fieldRef: {fieldPath: metadata.labels}}]}"
    try await running { environment in
      try await environment.setUpVolumes(of: makePod(volume: volume, metadata: "labels: {a: one}"))
      try await environment.setUpVolumes(of: makePod(volume: volume, metadata: "labels: {a: two}"))
      #expect(scratch.text("pods/u1/volumes/kubernetes.io~downward-api/v/l") == "a=\"two\"")
    }
  }

  @Test func aTokenIsRetriedWhileTheAuthorizerLagsAndRenewedWhenDue() async throws {
    api.state.withLock { $0.refusals = 2 }
    try await running { environment in
      try await environment.setUpVolumes(of: makePod(volume: tokenVolume))
      #expect(scratch.text(tokenFile) == "token-1")
      #expect(mounter.memory.withLock { $0.count } == 1)

      await environment.makeTokensDue("u1")
      try await eventually { scratch.text(tokenFile) == "token-2" }
    }
  }

  @Test func volumesOutlastARestartWithoutAnAPIServerAndThenCatchUp() async throws {
    let pod = try makePod(
      """
      containers: [{name: c, volumeMounts: [{name: v, mountPath: /v}, {name: t, mountPath: /t}, {name: d, mountPath: /d}]}],
      volumes: [{name: v, configMap: {name: config}}, {name: t, \(tokenVolume)},
        {name: d, persistentVolumeClaim: {claimName: data, readOnly: true}}]
      """, metadata: "annotations: {kubernetes.io/config.source: file}")
    api.put(try makeConfigMap("a: one"))
    api.put(
      try PersistentVolumeClaim(
        yaml:
          "{metadata: {name: data, namespace: shop, uid: c}, spec: {volumeName: pv}, status: {phase: Bound}}")
    )
    api.put(
      try PersistentVolume(
        yaml: "{metadata: {name: pv}, spec: {claimRef: {uid: c}, hostPath: {path: \(scratch.path)}}}"))
    try await running { try await $0.setUpVolumes(of: pod) }

    api.state.withLock { $0.isDown = true }
    try await running { environment in
      try await environment.setUpVolumes(of: pod)
      let inputs = try await environment.containerInputs(
        of: pod, container: pod.spec.containers[0], attempt: 1, podIPs: [])
      #expect(
        inputs.mounts.last == ContainerMount(hostPath: scratch.path, containerPath: "/d", isReadOnly: true))
      #expect(scratch.text(configFile) == "one")
    }

    api.state.withLock { $0.isDown = false }
    api.put(try makeConfigMap("a: two"))
    try await running { environment in
      try await environment.setUpVolumes(of: pod)
      try await eventually { scratch.text(configFile) == "two" }
      try await eventually { scratch.text("pods/u1/volumes/kubernetes.io~projected/t/token") == "token-2" }
    }
  }

  @Test func aContainerGetsItsHostsFileTerminationLogAndVariablesFromAFile() async throws {
    let pod = try makePod(
      """
      volumes: [{name: v, emptyDir: {}}],
      containers: [{name: c, args: ["$(A)"], terminationMessagePath: /dev/termination-log,
        env: [{name: A, valueFrom: {fileKeyRef: {volumeName: v, path: env, key: KEY}}}]}]
      """)
    try await running { environment in
      try await environment.setUpVolumes(of: pod)
      try scratch.write("KEY='value'", to: "pods/u1/volumes/kubernetes.io~empty-dir/v/env")

      let inputs = try await environment.containerInputs(
        of: pod, container: pod.spec.containers[0], attempt: 3, podIPs: [IPAddress("10.0.0.7")!])

      #expect(inputs.args == ["value"])
      #expect(inputs.mounts.map(\.containerPath) == ["/etc/hosts", "/dev/termination-log"])
      #expect(scratch.text("pods/u1/etc-hosts")?.hasSuffix("10.0.0.7\tweb\n") == true)
      #expect(scratch.status("pods/u1/containers/c/3")?.permissions == 0o666)
      // The hosts file, the termination log with its two directories, and the volume with its file.
      #expect(
        environment.storagePaths(podUID: "u1").compactMap { TreeUsage(of: $0.path)?.inodes } == [1, 3, 2])

      try scratch.write("a" + String(repeating: "b", count: 4096), to: "pods/u1/containers/c/3")
      try await environment.tearDownVolumes(podUID: "u1")
      let message = await environment.terminationMessage(podUID: "u1", container: "c", attempt: 3)
      #expect(message == String(repeating: "b", count: 4096))
    }
  }

  @Test func removingAPodEndsItsWatchesAndLeavesNoFiles() async throws {
    api.put(try makeConfigMap("a: one"))
    try await running { environment in
      try await environment.setUpVolumes(of: makePod(volume: "configMap: {name: config}"))
      #expect(try await environment.podUIDs() == ["u1"])

      try await environment.remove(podUID: "u1")
      try await environment.remove(podUID: "u1")

      #expect(try await environment.podUIDs() == [])
      #expect(api.state.withLock { $0.watches.count } == 0)
      await #expect(throws: PodEnvironmentError.self) { try await environment.remove(podUID: "..") }
    }
  }

  @Test func aCancelledPullStartsNoWatch() async throws {
    try await running { environment in
      let pod = try makePod("imagePullSecrets: [{name: keys}]")
      let pull = Task {
        withUnsafeCurrentTask { $0?.cancel() }
        return await environment.pullCredentials(of: pod, image: "r.example/app")
      }
      #expect(await pull.value == [])
      #expect(api.state.withLock { $0.watches.count } == 0)
    }
  }

  @Test func aVolumeInMemoryTakesNoDiskSpace() async throws {
    try await running { environment in
      try await environment.setUpVolumes(of: makePod(volume: "emptyDir: {medium: Memory}"))
      #expect(environment.storagePaths(podUID: "u1").compactMap { TreeUsage(of: $0.path) }.isEmpty)
    }
  }

  @Test func aMissingPullSecretIsSkipped() async throws {
    let login = #"{"r.example": {"username": "u", "password": "p"}}"#
    api.put(try makeSecret([".dockercfg": login], type: "kubernetes.io/dockercfg"))
    try await running { environment in
      let pod = try makePod("imagePullSecrets: [{name: missing}, {name: keys}]")
      #expect(await environment.pullCredentials(of: pod, image: "r.example/app").map(\.username) == ["u"])
    }
  }
}

extension PodEnvironment {
  fileprivate func makeTokensDue(_ uid: String) {
    for (key, token) in pods[uid]?.tokens ?? [:] {
      let status = TokenRequestStatus.with { $0.token = token.text }
      pods[uid]?.tokens[key] = IssuedToken(
        status, for: key, now: Timestamp(seconds: 0), uptime: .seconds(-86400))
    }
    restartTokenRenewal(uid)
  }
}
