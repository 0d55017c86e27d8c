import KubeObject
import KubeTypes
import Testing

@testable import PodEnvironment

struct VolumePlanTests {
  private func source(of pod: Pod) throws -> VolumePlan.Source? {
    try VolumePlan.all(of: pod, allocatable: ["memory": Quantity(4000)]).first?.source
  }

  private func payload(of pod: Pod, _ objects: any ResourceView...) throws -> Payload {
    let projection = try #require(Projection(pod.spec.volumes[0]))
    let status = TokenRequestStatus.with { $0.token = "jwt" }
    var tokens: [TokenKey: IssuedToken] = [:]
    for key in projection.tokenKeys {
      tokens[key] = IssuedToken(status, for: key, now: Timestamp(seconds: 0), uptime: .zero)
    }
    return try projection.payload(
      from: .init(downwardAPI: DownwardAPI(pod: pod), objects: SourceCache(for: pod, objects), tokens: tokens)
    )
  }

  @Test(arguments: [("0", "0", 4000), ("3k", "0", 3000), ("3k", "2k", 2000), ("9k", "8k", 4000)])
  func theSmallestLimitSizesAVolumeInMemory(volume: String, pod: String, bytes: Int64) throws {
    let pod = try makePod(
      volume: "emptyDir: {medium: Memory, sizeLimit: '\(volume)'}",
      more: "resources: {limits: {memory: '\(pod)'}}")
    #expect(try source(of: pod) == .emptyDir(.memory(bytes: bytes)))
  }

  @Test(
    arguments: [
      ("HugePages", "hugepages-2Mi: 4Mi", 2 << 20),
      ("HugePages-1Gi", "hugepages-2Mi: 4Mi, hugepages-1Gi: 1Gi", 1 << 30),
      ("HugePages", "hugepages-2Mi: 4Mi, hugepages-1Gi: 1Gi", nil),
      ("HugePages-1Gi", "hugepages-2Mi: 4Mi", nil),
      ("HugePages-", "hugepages-2Mi: 4Mi", nil), ("HugePages", "", nil),
    ] as [(String, String, Int64?)])
  func theSizeOfHugePagesMustBeOneThatThePodRequests(medium: String, requests: String, size: Int64?) throws {
    let pod = try makePod(
      "volumes: [{name: v, emptyDir: {medium: \(medium)}}], containers: [{name: c, "
        + "volumeMounts: [{name: v, mountPath: /v}], resources: {requests: {\(requests)}}}]")
    #expect((try? source(of: pod)) == size.map { .emptyDir(.hugePages(size: $0)) })
  }

  @Test func anUnsupportedVolumeIsNamedUnlessNoContainerUsesIt() throws {
    let message = failure { try source(of: makePod(volume: "rbd: {image: i}")) as Any }
    #expect(message?.contains("volume \"v\" : volumes of type rbd are not supported") == true)
    #expect(try source(of: makePod("volumes: [{name: v, rbd: {}}]")) == nil)
  }

  @Test func itemsSelectKeysAndModes() throws {
    let pod = try makePod(
      volume:
        "secret: {secretName: keys, defaultMode: 256, items: [{key: a, path: x/y}, {key: b, path: z, mode: 7}]}"
    )
    var expected = try makePayload(["x/y": "1"], mode: 0o400)
    try expected.add("z", Array("2".utf8), mode: 7)

    #expect(try payload(of: pod, makeSecret(["a": "1", "b": "2", "c": "3"])) == expected)
    #expect(
      failure { try payload(of: pod, makeSecret(["a": "1"])) } == "references non-existent secret key: b")
    #expect(failure { try payload(of: pod) } == "secret \"keys\" not found")
  }

  @Test func aProjectionCombinesItsSources() throws {
    let pod = try makePod(
      volume: """
        projected: {sources: [{configMap: {name: config}}, {secret: {name: absent, optional: true}},
          {downwardAPI: {items: [{path: ns, fieldRef: {fieldPath: metadata.namespace}}]}},
          {serviceAccountToken: {path: token}}]}
        """)
    #expect(
      try payload(of: pod, makeConfigMap("a: one", more: "binaryData: {b: dHdv}"))
        == makePayload(["a": "one", "b": "two", "ns": "shop", "token": "jwt"]))
  }

  @Test func aTokenBelongsToThePodsUser() throws {
    let pod = try makePod(
      volume: "projected: {sources: [{serviceAccountToken: {path: t}}]}",
      more: "securityContext: {runAsUser: 7}")
    #expect(
      try payload(of: pod).files.values.first == Payload.File(bytes: Array("jwt".utf8), mode: 0o600, user: 7))
  }

  @Test(arguments: [(100, 100, 2780), (7200, 100, 0), (2000, 100, 880), (-7200, 2880, 0)])
  func aTokenIsDueByWhicheverClockIsAhead(wallSeconds: Int64, uptime: Int, left: Int) {
    let key = TokenKey(.with { $0.expirationSeconds = 3600 })
    let token = IssuedToken(TokenRequestStatus(), for: key, now: Timestamp(seconds: 10_000), uptime: .zero)

    let now = Timestamp(seconds: 10_000 + wallSeconds)

    #expect(token.timeUntilRenewal(now: now, uptime: .seconds(uptime)) == .seconds(left))
  }

  @Test(arguments: [(3600, 3600, 2880), (3600, 600, 480), (3600, -5, 24), (1_000_000, 1_000_000, 86400)])
  func aTokenIsRenewedBeforeItExpires(requested: Int, granted: Int64, renewal: Int) {
    let key = TokenKey(.with { $0.expirationSeconds = requested })
    let status = TokenRequestStatus.with { $0.expirationTimestamp = Timestamp(seconds: 1000 + granted) }
    #expect(
      IssuedToken(status, for: key, now: Timestamp(seconds: 1000), uptime: .zero).renewAt == .seconds(renewal)
    )
  }

  private func claimedPath(_ spec: String, claimUID: String = "c") throws -> NodePath? {
    try ClaimedVolume(key: ObjectKey(name: "data"), isReadOnly: false, isEphemeral: false).source(
      of: PersistentVolume(yaml: "{metadata: {name: pv}, spec: {claimRef: {uid: \(claimUID)}, \(spec)}}"),
      claim: PersistentVolumeClaim(yaml: "metadata: {uid: c}"),
      node: Node(yaml: "metadata: {labels: {zone: a}}"),
      for: makePod("securityContext: {fsGroup: 5, fsGroupChangePolicy: OnRootMismatch}")
    ).path
  }

  @Test func onlyAHostPathIsUsedByItsOwnPathAndItIsNotGivenToTheGroup() throws {
    #expect(try claimedPath("local: {path: /d}") == nil)
    #expect(try claimedPath("hostPath: {path: /d}") == NodePath("/d", type: .unchecked))
  }

  @Test func unusablePersistentVolumesAreRefused() {
    let elsewhere = "{nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [b]}]}]}"
    for (spec, reason) in [
      ("rbd: {image: i}", "is of a type"), ("hostPath: {path: /d}, volumeMode: Block", "is of a type"),
      ("hostPath: {path: /d}, mountOptions: [ro]", "mount options"), ("local: {path: /d/../e}", "'..'"),
      ("local: {path: /d}, nodeAffinity: {required: \(elsewhere)}", "another node"),
    ] {
      #expect(failure { try claimedPath(spec) as Any }?.contains(reason) == true)
    }
    #expect(
      failure { try claimedPath("local: {path: /d}", claimUID: "other") as Any }?.contains("not bound")
        == true)
  }

  @Test(arguments: [256, 257]) func aPodHasABoundedNumberOfMountedVolumes(count: Int) throws {
    let volumes = (0..<count).map { "{name: v\($0), csi: {driver: d}}" }.joined(separator: ", ")
    let message = failure { try source(of: makePod("volumes: [\(volumes)]")) as Any }
    #expect(message == (count > 256 ? "a pod may have at most 256 claims and csi or nfs volumes" : nil))
  }

  @Test func aClaimIsMountedForItsWriterAndOnlyAsWhatItIs() throws {
    let pod = try makePod(
      """
      containers: [{name: c, volumeMounts: [{name: r}], volumeDevices: [{name: w}]}], volumes: [
        {name: r, persistentVolumeClaim: {claimName: c, readOnly: true}}, {name: w, persistentVolumeClaim: {claimName: c}}]
      """)

    let plans = try VolumePlan.all(of: pod, allocatable: [:])

    let key = ObjectKey(namespace: "shop", name: "c")
    #expect(
      plans[0].source
        == .claim(ClaimedVolume(key: key, isReadOnly: true, isEphemeral: false, hasWriter: true)))
    for isBlock in [true, false] {
      let source = VolumeSource(isReadOnly: false, isBlock: isBlock)
      #expect(plans.map { plan in failure { try source.checkMode(of: plan) } != nil } == [isBlock, !isBlock])
    }
  }
}
