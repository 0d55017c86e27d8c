import ComponentConfig
import KubeHelpers
import KubeObject
import KubeTypes

extension SchedulerProfile {
  private typealias Failure = ConfigurationFieldError

  /// - Parameter percentage: The `percentageOfNodesToScore` for profiles that have none.
  init(_ field: ConfigurationField, percentage: Int) throws(ConfigurationFieldError) {
    self.init()
    try field.allow(["schedulerName", "percentageOfNodesToScore", "plugins", "pluginConfig"])
    name = try field["schedulerName"].string() ?? name
    percentageOfNodesToScore = try field["percentageOfNodesToScore"].integer(in: 0...100) ?? percentage

    let plugins = try PluginSelection(field["plugins"])
    filters = PluginSet(Plugin.allCases.filter { plugins.has($0, at: .filter) })
    weights = Weights(plugins.weight(of:))
    honorsGates = plugins.has(.schedulingGates, at: .preEnqueue)
    preempts = plugins.has(.defaultPreemption, at: .postFilter)
    releasesClaims = plugins.has(.dynamicResources, at: .postFilter)

    var configured: Set<Plugin> = []
    for entry in try field["pluginConfig"].elements() {
      try entry.allow(["name", "args"])
      let plugin = try PluginSelection.plugin(named: entry["name"])
      guard configured.insert(plugin).inserted else {
        throw entry.failure("\(plugin.name) is configured twice")
      }
      try readArguments(entry["args"], of: plugin)
    }
  }

  private mutating func readArguments(_ field: ConfigurationField, of plugin: Plugin) throws(Failure) {
    func allow(_ keys: String...) throws(Failure) { try field.allow(keys + ["apiVersion", "kind"]) }
    switch plugin {
    case .nodeResourcesFit:
      try allow("scoringStrategy", "ignoredResources", "ignoredResourceGroups")
      ignoredResources = try field["ignoredResources"].strings()
      ignoredResourceGroups = try field["ignoredResourceGroups"].strings()
      try readStrategy(field["scoringStrategy"])
    case .nodeResourcesBalancedAllocation:
      try allow("resources")
      balancedResources =
        try Self.resources(field["resources"], largestWeight: 1)?.map(\.name) ?? balancedResources
    case .nodeAffinity:
      try allow("addedAffinity")
      try readAddedAffinity(field["addedAffinity"])
    case .podTopologySpread:
      try allow("defaultingType", "defaultConstraints")
      try readDefaultSpread(field)
    case .interPodAffinity:
      try allow("hardPodAffinityWeight", "ignorePreferredTermsOfExistingPods")
      hardPodAffinityWeight = try field["hardPodAffinityWeight"].integer(in: 0...100) ?? hardPodAffinityWeight
      ignoresPreferredTermsOfExistingPods = try field["ignorePreferredTermsOfExistingPods"].bool() ?? false
    case .defaultPreemption:
      try allow("minCandidateNodesPercentage", "minCandidateNodesAbsolute")
      minCandidatePercentage =
        try field["minCandidateNodesPercentage"].integer(in: 0...100) ?? minCandidatePercentage
      minCandidateNodes =
        try field["minCandidateNodesAbsolute"].integer(in: 0...Int(Int32.max)) ?? minCandidateNodes
    case .volumeBinding:
      try allow("bindTimeoutSeconds", "shape")
      if field["shape"].isPresent {
        throw field["shape"].failure("scoring by storage capacity is not supported")
      }
      if let seconds = try field["bindTimeoutSeconds"].integer(in: 0...Int(Int32.max)) {
        volumeBindTimeout = .seconds(seconds)
      }
    case .dynamicResources:
      try allow("filterTimeout", "bindingTimeout")
      for key in ["filterTimeout", "bindingTimeout"] where field[key].isPresent {
        ignoredKeys.append(field[key].path)
      }
    default: try allow()
    }
  }

  private mutating func readStrategy(_ field: ConfigurationField) throws(Failure) {
    guard field.isPresent else { return }
    try field.allow(["type", "resources", "requestedToCapacityRatio"])
    scoredResources = try Self.resources(field["resources"], largestWeight: 100) ?? scoredResources
    let types = ["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"]
    switch try field["type"].required(field["type"].choice(types)) {
    case "LeastAllocated": strategy = .leastAllocated
    case "MostAllocated": strategy = .mostAllocated
    default:
      try field["requestedToCapacityRatio"].allow(["shape"])
      strategy = .requestedToCapacityRatio(try Self.shape(field["requestedToCapacityRatio"]["shape"]))
    }
  }

  private static func shape(_ field: ConfigurationField) throws(Failure) -> [ScoringStrategy.Point] {
    var points: [ScoringStrategy.Point] = []
    for entry in try field.elements() {
      try entry.allow(["utilization", "score"])
      let utilization = try entry["utilization"].integer(in: 0...100) ?? 0
      guard utilization > points.last?.utilization ?? -1 else {
        throw entry["utilization"].failure("must be greater than that of the point before it")
      }
      points.append(
        .init(utilization: utilization, score: 10 * (try entry["score"].integer(in: 0...10) ?? 0)))
    }
    guard !points.isEmpty else { throw field.failure("needs at least one point") }
    return points
  }

  /// Returns nil for an empty list.
  private static func resources(
    _ field: ConfigurationField, largestWeight: Int
  ) throws(Failure) -> [(name: ResourceName, weight: Int)]? {
    var resources: [(name: ResourceName, weight: Int)] = []
    for entry in try field.elements() {
      try entry.allow(["name", "weight"])
      let name = ResourceName(try entry["name"].required(entry["name"].string()))
      resources.append((name, max(try entry["weight"].integer(in: 0...largestWeight) ?? 1, 1)))
    }
    return resources.isEmpty ? nil : resources
  }

  private mutating func readAddedAffinity(_ field: ConfigurationField) throws(Failure) {
    let required = field["requiredDuringSchedulingIgnoredDuringExecution"]
    let preferred = field["preferredDuringSchedulingIgnoredDuringExecution"]
    try field.allow([
      "requiredDuringSchedulingIgnoredDuringExecution", "preferredDuringSchedulingIgnoredDuringExecution",
    ])
    try required.allow(["nodeSelectorTerms"])
    for term in try required["nodeSelectorTerms"].elements() { try Self.check(term: term) }
    if required.isPresent { enforcedNodes = NodeMatcher(NodeSelector(required.value)) }
    for entry in try preferred.elements() {
      try entry.allow(["weight", "preference"])
      _ = try entry["weight"].required(entry["weight"].integer(in: 1...100))
      try Self.check(term: entry["preference"])
      addedPreferences.append(PodSignature.Preference(PreferredSchedulingTerm(entry.value)))
    }
  }

  private static func check(term: ConfigurationField) throws(Failure) {
    try term.allow(["matchExpressions", "matchFields"])
    for requirement in try term["matchExpressions"].elements() + term["matchFields"].elements() {
      try requirement.allow(["key", "operator", "values"])
      _ = try requirement["key"].required(requirement["key"].string())
      let operators = ["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]
      _ = try requirement["operator"].required(requirement["operator"].choice(operators))
      _ = try requirement["values"].strings()
    }
  }

  private mutating func readDefaultSpread(_ field: ConfigurationField) throws(Failure) {
    let entries = try field["defaultConstraints"].elements()
    guard try field["defaultingType"].choice(["System", "List"]) == "List" else {
      guard entries.isEmpty else {
        throw field["defaultingType"].failure("must be List with defaultConstraints")
      }
      return
    }
    usesSystemDefaultSpread = false
    defaultSpread = []
    for entry in entries {
      try entry.allow([
        "maxSkew", "topologyKey", "whenUnsatisfiable", "minDomains", "nodeAffinityPolicy", "nodeTaintsPolicy",
        "matchLabelKeys",
      ])
      _ = try entry["maxSkew"].required(entry["maxSkew"].integer(in: 1...Int(Int32.max)))
      _ = try entry["topologyKey"].required(entry["topologyKey"].string())
      _ = try entry["whenUnsatisfiable"].required(
        entry["whenUnsatisfiable"].choice(["DoNotSchedule", "ScheduleAnyway"]))
      _ = try entry["minDomains"].integer(in: 1...Int(Int32.max))
      for policy in ["nodeAffinityPolicy", "nodeTaintsPolicy"] {
        _ = try entry[policy].choice(["Honor", "Ignore"])
      }
      defaultSpread.append(SpreadConstraint(TopologySpreadConstraint(entry.value), podLabels: Labels()))
    }
  }
}
