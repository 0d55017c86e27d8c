import KubeHelpers
import KubeObject
import KubeTypes

/// Converts API objects into the scheduler's compact values. The objects themselves are not kept.
struct ObjectReader: Sendable {
  static let preemptionReason = "PreemptionByScheduler"
  private static let unread = Interned(PodLabels(namespace: "", labels: Labels(), isTerminating: false))

  private var strings = Pool<String>()
  private var labels = Pool<Interned<PodLabels>>()
  private var footprints = Pool<Interned<PodFootprint>>()
  private var terms = Pool<Interned<AffinityTerm>>()
  private var signatures = Pool<Interned<PodSignature>>()
  private var constraints = Pool<Interned<PodConstraints>>()

  mutating func shared(_ text: String) -> String { strings.shared(text) }

  mutating func info(of node: Node) -> NodeInfo { NodeInfo(node, strings: &strings) }

  /// - Parameter known: What was read from an earlier version of the same pod.
  mutating func info(of pod: Pod, known: PodInfo? = nil) -> PodInfo {
    let (metadata, status, isTerminating) = (pod.metadata, pod.status, pod.isDeleting)
    // Most updates are of the status. A pod whose spec has never changed has not been resized.
    var info = (metadata.generation == 1 ? known : nil) ?? infoFromSpec(of: pod)
    let visible = PodLabels(
      namespace: info.key.namespace, labels: Labels(metadata.labels), isTerminating: isTerminating)
    if info.labels.value != visible { info.labels = labels.shared(Interned(visible)) }
    info.generation = metadata.generation
    info.startTime = status.startTime?.seconds ?? .max
    info.isPreempted =
      isTerminating
      && status.conditions.contains {
        $0.type == PodConditionType.disruptionTarget && $0.status == .true
          && $0.reason == Self.preemptionReason
      }
    return info
  }

  private mutating func infoFromSpec(of pod: Pod) -> PodInfo {
    let (spec, namespace) = (pod.spec, strings.shared(pod.namespace))
    let claims = spec.volumes.compactMap { volume in
      pod.claimName(of: volume).map { PodInfo.ClaimUse(name: $0, isEphemeral: volume.ephemeral != nil) }
    }
    return PodInfo(
      key: ObjectKey(namespace: namespace, name: pod.name), uid: pod.uid,
      priority: Int(Int32(clamping: spec.priority ?? 0)), labels: Self.unread,
      footprint: footprints.shared(Interned(PodFootprint(pod))),
      terms: AffinityTerm.all(of: spec.affinity, namespace: namespace).map { terms.shared(Interned($0)) },
      claims: claims, startTime: .max, isPreempted: false)
  }

  mutating func request(of pod: Pod, profile: Int) -> PodRequest {
    let (info, spec) = (info(of: pod), pod.spec)
    let preferred = spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []
    let signature = PodSignature(
      profile: profile, footprint: info.footprint, tolerations: TaintMatcher(spec.tolerations),
      nodes: NodeMatcher(requiredBy: spec), preferences: preferred.map(PodSignature.Preference.init))
    let containers = spec.initContainers + spec.containers
    let images = containers.map(\.image) + spec.volumes.compactMap { $0.image?.reference }
    let controller = pod.controller.map {
      WorkloadKey(
        apiVersion: $0.apiVersion, kind: $0.kind, key: ObjectKey(namespace: info.key.namespace, name: $0.name)
      )
    }
    let rest = PodConstraints(
      spread: spec.topologySpreadConstraints.map {
        SpreadConstraint($0, podLabels: info.labels.value.labels)
      },
      controller: controller, images: images.map(Self.tagged), containerCount: containers.count,
      features: DeclaredFeatures(requiredBy: spec, containers: containers),
      mayPreempt: spec.preemptionPolicy != "Never")
    return PodRequest(
      info: info, signature: signatures.shared(Interned(signature)),
      constraints: constraints.shared(Interned(rest)), resourceClaims: pod.claimReferences,
      extendedRequests: info.footprint.value.requests.scalars.isEmpty ? [] : ExtendedRequest.all(of: spec))
  }

  private static func tagged(_ image: String) -> String {
    let (colon, slash) = (UInt8(ascii: ":"), UInt8(ascii: "/"))
    return image.utf8.last { $0 == colon || $0 == slash } == colon ? image : image + ":latest"
  }
}
