import KubeHelpers

/// How the pods with one `schedulerName` are scheduled. The defaults are kube-scheduler's.
struct SchedulerProfile: Sendable {
  /// The weight of each score. It is zero for a plugin that does not score.
  struct Weights: Equatable, Sendable {
    let taintToleration: Int
    let nodeAffinity: Int
    let nodeResourcesFit: Int
    let podTopologySpread: Int
    let interPodAffinity: Int
    let balancedAllocation: Int
    let imageLocality: Int
    let dynamicResources: Int

    init(_ weight: (Plugin) -> Int) {
      taintToleration = weight(.taintToleration)
      nodeAffinity = weight(.nodeAffinity)
      nodeResourcesFit = weight(.nodeResourcesFit)
      podTopologySpread = weight(.podTopologySpread)
      interPodAffinity = weight(.interPodAffinity)
      balancedAllocation = weight(.nodeResourcesBalancedAllocation)
      imageLocality = weight(.imageLocality)
      dynamicResources = weight(.dynamicResources)
    }
  }

  var name = "default-scheduler"
  /// Zero lets the size of the cluster decide.
  var percentageOfNodesToScore = 0
  var filters = PluginSet(Plugin.allCases)
  var weights = Weights(\.defaultWeight)
  var honorsGates = true
  var preempts = true
  /// Whether DynamicResources is among the post filters.
  var releasesClaims = true
  /// The paths of the arguments that have no effect.
  var ignoredKeys: [String] = []

  // NodeResourcesFit and NodeResourcesBalancedAllocation
  var strategy = ScoringStrategy.leastAllocated
  var scoredResources: [(name: ResourceName, weight: Int)] = [(.cpu, 1), (.memory, 1)]
  var ignoredResources: [String] = []
  var ignoredResourceGroups: [String] = []
  var balancedResources: [ResourceName] = [.cpu, .memory]

  // NodeAffinity
  var enforcedNodes: NodeMatcher?
  var addedPreferences: [PodSignature.Preference] = []

  // PodTopologySpread
  var defaultSpread = SpreadConstraint.systemDefaults
  var usesSystemDefaultSpread = true

  // InterPodAffinity
  var hardPodAffinityWeight = 1
  var ignoresPreferredTermsOfExistingPods = false

  // DefaultPreemption
  var minCandidatePercentage = 10
  var minCandidateNodes = 100

  // VolumeBinding
  var volumeBindTimeout = Duration.seconds(600)

  /// Returns whether a pod fits a node regardless of this resource. Only extended resources can be ignored.
  func ignores(resource name: String) -> Bool {
    guard let slash = name.firstIndex(of: "/") else { return false }
    return ignoredResources.contains(name) || ignoredResourceGroups.contains(String(name[..<slash]))
  }
}
