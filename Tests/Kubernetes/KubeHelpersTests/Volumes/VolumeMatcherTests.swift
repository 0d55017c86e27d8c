import KubeHelpers
import KubeObject
import KubeTypes
import Testing

struct VolumeMatcherTests {
  private let claim: PersistentVolumeClaim
  private let node = Node.with { $0.metadata.labels["zone"] = "a" }

  init() throws {
    let yaml = """
      metadata: {namespace: ns, name: c, uid: u}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}, selector: {matchLabels: {a: b}}}
      """
    claim = PersistentVolumeClaim(try YAML.parse(Array(yaml.utf8)))
  }

  private func volume(_ name: String, size: String = "2Gi", zone: String = "a") throws -> PersistentVolume {
    let yaml = """
      metadata: {name: \(name), labels: {a: b}}
      spec:
        capacity: {storage: \(size)}
        accessModes: [ReadWriteOnce]
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [\(zone)]}]}]}}
      status: {phase: Available}
      """
    return PersistentVolume(try YAML.parse(Array(yaml.utf8)))
  }

  private func best(_ volumes: [PersistentVolume], on node: Node?, excluding: Set<String> = []) -> String? {
    VolumeMatcher(claim).bestVolume(among: volumes, on: node, excluding: excluding, delaysBinding: true)?.name
  }

  @Test func theSmallestReachableVolumeWins() throws {
    let volumes = try [
      volume("large", size: "9Gi"), volume("tiny", size: "1Gi"), volume("far", zone: "b"),
      volume("fit", size: "3Gi"),
    ]
    #expect(best(volumes, on: node) == "fit")
    #expect(best(volumes, on: node, excluding: ["fit"]) == "large")
    #expect(best(volumes, on: nil) == nil)
  }

  @Test func eachDemandRulesAVolumeOut() throws {
    let changes: [(inout PersistentVolume) -> Void] = [
      { $0.spec.storageClassName = "other" }, { $0.spec.volumeMode = "Block" },
      { $0.spec.accessModes = ["ReadOnlyMany"] }, { $0.spec.volumeAttributesClassName = "fast" },
      { $0.metadata.labels = [:] }, { $0.status.phase = "Released" },
      { $0.metadata.deletionTimestamp = Timestamp(seconds: 1) },
      { $0.spec.claimRef = ObjectReference.with { $0.name = "other" } },
    ]
    for change in changes { #expect(best([try volume("v").with(change)], on: node) == nil) }
  }

  @Test func aReservedVolumeWinsOrNoneDoes() throws {
    let reserved = try volume("reserved", size: "9Gi").bound(to: claim)
    let unreachable = try volume("reserved", zone: "b").bound(to: claim)
    #expect(best([try volume("free"), reserved], on: node) == "reserved")
    #expect(best([reserved], on: nil) == "reserved")
    #expect(best([try volume("free"), unreachable], on: node) == nil)
    #expect(!reserved.isBound(to: claim.with { $0.metadata.uid = "successor" }))
  }
}
