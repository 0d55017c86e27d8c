internal import KubeHelpers
internal import KubeTypes

/// The names, labels and claims that go with each ordinal of a StatefulSet.
struct StatefulIdentity {
  static let podNameLabel = "statefulset.kubernetes.io/pod-name"
  static let indexLabel = "apps.kubernetes.io/pod-index"

  let set: StatefulSet
  /// The ordinals that should have a pod (KEP-3335). There can be two thousand million, so never walk them
  /// all.
  let ordinals: Range<Int>
  let claimTemplates: [PersistentVolumeClaim]
  private let setName: String

  init(_ set: StatefulSet) {
    self.set = set
    let start = max(0, set.spec.ordinals?.start ?? 0)
    ordinals = start..<start + max(0, set.spec.replicas ?? 1)
    claimTemplates = set.spec.volumeClaimTemplates
    setName = set.name
  }

  /// Splits `web-3` into `web` and 3. Each ordinal has one spelling, so `web-03` has none.
  static func split(_ name: String) -> (base: String, ordinal: Int)? {
    guard let dash = name.utf8.lastIndex(of: UInt8(ascii: "-")) else { return nil }
    let digits = name[name.utf8.index(after: dash)...]
    guard let ordinal = UInt32(digits), String(ordinal) == digits else { return nil }
    return (String(name[..<dash]), Int(ordinal))
  }

  func ordinal(of pod: Pod) -> Int? { Self.split(pod.name).flatMap { $0.base == setName ? $0.ordinal : nil } }

  func podName(_ ordinal: Int) -> String { "\(setName)-\(ordinal)" }

  func claimName(_ template: PersistentVolumeClaim, _ ordinal: Int) -> String {
    "\(template.name)-\(podName(ordinal))"
  }

  func makePod(_ ordinal: Int, template: PodTemplateSpec, revision: String) -> Pod {
    var pod = Pod(template: template, controlledBy: set)
    pod.metadata.name = podName(ordinal)
    pod.metadata.labels[RevisionHistory.podLabel] = revision
    pod.spec.hostname = podName(ordinal)
    pod.spec.subdomain = set.spec.serviceName
    return withVolumes(withLabels(pod, ordinal), ordinal)
  }

  func makeClaim(_ template: PersistentVolumeClaim, _ ordinal: Int) -> PersistentVolumeClaim {
    template.with {
      $0.kind = ""
      $0.apiVersion = ""
      $0.metadata.name = claimName(template, ordinal)
      $0.metadata.namespace = set.namespace
      $0.metadata.labels.merge(set.spec.selector?.matchLabels ?? [:])
    }
  }

  /// The pod with its label and volumes restored, or nil if they are right.
  func repaired(_ pod: Pod, _ ordinal: Int) -> Pod? {
    let volumes = claimTemplates.isEmpty ? [] : pod.spec.volumes
    let claims = Dictionary(volumes.map { ($0.name, $0.persistentVolumeClaim?.claimName ?? "") }) {
      first, _ in first
    }
    let hasVolumes = claimTemplates.allSatisfy { claims[$0.name] == claimName($0, ordinal) }
    if hasVolumes, pod.labels[Self.podNameLabel] == pod.name { return nil }
    return withLabels(hasVolumes ? pod : withVolumes(pod, ordinal), ordinal)
  }

  private func withLabels(_ pod: Pod, _ ordinal: Int) -> Pod {
    pod.with {
      $0.metadata.labels[Self.podNameLabel] = podName(ordinal)
      $0.metadata.labels[Self.indexLabel] = String(ordinal)
    }
  }

  /// Each claim template gives a volume, which replaces one of the same name.
  private func withVolumes(_ pod: Pod, _ ordinal: Int) -> Pod {
    var names: Set<String> = []
    let volumes = claimTemplates.filter { names.insert($0.name).inserted }.map { template in
      Volume.with {
        $0.name = template.name
        $0.persistentVolumeClaim = .with { $0.claimName = claimName(template, ordinal) }
      }
    }
    return pod.with { $0.spec.volumes = volumes + pod.spec.volumes.filter { !names.contains($0.name) } }
  }
}
