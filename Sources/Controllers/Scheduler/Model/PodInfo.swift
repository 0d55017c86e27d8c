import KubeHelpers
import KubeObject
import KubeTypes

/// What a pod means to its node and to other pods. The replicas of a workload share most of it.
struct PodInfo: Equatable, Sendable {
  struct ClaimUse: Equatable, Sendable {
    var name: String
    var isEphemeral: Bool
  }

  var key: ObjectKey
  var uid: String
  var priority: Int
  var labels: Interned<PodLabels>
  var footprint: Interned<PodFootprint>
  var terms: [Interned<AffinityTerm>]
  var claims: [ClaimUse]
  /// In seconds since 1970. A pod that has not started counts as the youngest.
  var startTime: Int64
  /// The pod is terminating because a scheduler preempted it.
  var isPreempted: Bool
  var generation = 0

  var isTerminating: Bool { labels.value.isTerminating }
  var claimKeys: [ObjectKey] { claims.map { ObjectKey(namespace: key.namespace, name: $0.name) } }

  /// A pod that has only this one's identity.
  var reference: Pod {
    Pod.with {
      $0.metadata.namespace = key.namespace
      $0.metadata.name = key.name
      $0.metadata.uid = uid
    }
  }
}

/// All that decides whether a pod fits one node, and how well, whatever the other nodes hold. Pods with equal
/// signatures share their results (KEP-5598).
struct PodSignature: Hashable, Sendable {
  struct Preference: Hashable, Sendable {
    var weight: Int
    var nodes: NodeMatcher

    init(_ term: PreferredSchedulingTerm) {
      weight = min(max(term.weight, 0), 100)
      nodes = NodeMatcher(term: term.preference)
    }
  }

  /// The index of the scheduler's profile.
  var profile: Int
  var footprint: Interned<PodFootprint>
  var tolerations: TaintMatcher
  var nodes: NodeMatcher
  var preferences: [Preference]
}

/// The rest of what a pod without a node asks for.
struct PodConstraints: Hashable, Sendable {
  var spread: [SpreadConstraint]
  var controller: WorkloadKey?
  /// With their tags, as nodes list them.
  var images: [String]
  var containerCount: Int
  var features: DeclaredFeatures
  var mayPreempt: Bool
}

/// A pod that is to be scheduled.
struct PodRequest: Equatable, Sendable {
  var info: PodInfo
  var signature: Interned<PodSignature>
  var constraints: Interned<PodConstraints>
  var resourceClaims: [ClaimReference]
  var extendedRequests: [ExtendedRequest]
}

struct WorkloadKey: Hashable, Sendable {
  var apiVersion: String
  var kind: String
  var key: ObjectKey
}
