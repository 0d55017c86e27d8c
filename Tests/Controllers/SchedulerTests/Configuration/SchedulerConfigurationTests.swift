import ComponentConfig
import InMemoryCluster
import Testing

@testable import Scheduler

@Suite struct SchedulerConfigurationTests {
  @Test func anEmptyFileGivesTheDefaults() throws {
    let (profile, expected) = (try configuration("").profiles[0], SchedulerProfile())

    #expect(profile.name == "default-scheduler")
    #expect(profile.weights == expected.weights)
    #expect(
      [profile.weights.taintToleration, profile.weights.nodeAffinity, profile.weights.imageLocality] == [
        3, 2, 1,
      ])
    #expect(profile.preempts && profile.honorsGates && profile.filters.contains(.volumeZone))
  }

  @Test func settingsWithoutEffectAreNamed() throws {
    let settings = try configuration(
      """
      parallelism: 4
      enableProfiling: false
      profiles: [{pluginConfig: [{name: DynamicResources, args: {filterTimeout: 5s}}]}]
      """)

    #expect(settings.ignoredKeys == ["parallelism", "profiles[0].pluginConfig[0].args.filterTimeout"])
  }

  @Test func anExtensionPointOverridesMultiPoint() throws {
    let settings = try configuration(
      """
      percentageOfNodesToScore: 70
      leaderElection: {leaderElect: false, leaseDuration: 15s, resourceName: second}
      clientConnection: {kubeconfig: /etc/scheduler.conf, qps: 50.5, burst: 100}
      profiles:
      - plugins:
          multiPoint:
            enabled: [{name: ImageLocality, weight: 4}, {name: NodeAffinity, weight: 4}]
            disabled: [{name: PodTopologySpread}, {name: EBSLimits}]
          score: {enabled: [{name: NodeAffinity, weight: 7}], disabled: [{name: TaintToleration}]}
          postFilter: {disabled: [{name: '*'}]}
      """)

    let (profile, weights) = (settings.profiles[0], settings.profiles[0].weights)
    #expect(
      [weights.imageLocality, weights.nodeAffinity, weights.podTopologySpread, weights.taintToleration] == [
        4, 7, 0, 0,
      ])
    #expect(profile.filters.contains(.taintToleration) && !profile.filters.contains(.podTopologySpread))
    #expect(!profile.preempts && profile.percentageOfNodesToScore == 70)
    #expect(
      settings.leaderElection == .init(isEnabled: false, leaseDuration: .seconds(15), resourceName: "second"))
    #expect(settings.clientConnection == .init(kubeconfig: "/etc/scheduler.conf", qps: 50.5, burst: 100))
  }

  @Test func pluginArgumentsTakeEffect() throws {
    let cluster = try InMemoryCluster.withScheduler(
      nodes: 3,
      configuration: """
        profiles:
        - pluginConfig:
          - {name: NodeResourcesFit, args: {ignoredResourceGroups: [example.com]}}
          - name: NodeAffinity
            args:
              addedAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [b]}]}]
        """)
    let gpu = "initContainers: [{name: init, image: app, resources: {limits: {example.com/gpu: '1'}}}]"

    #expect(try cluster.schedule("web", spec: gpu) == "n2")
    #expect(
      try cluster.schedule("large", cpu: "4").contains(
        "2 node(s) didn't match scheduler-enforced node affinity"))
  }

  @Test(arguments: [
    ("extenders: [{urlPrefix: x}]", "extenders: extenders are not supported"),
    ("profils: []", "profils: unknown field"),
    ("percentageOfNodesToScore: 101", "percentageOfNodesToScore: must be an integer from 0 to 100, not 101"),
    ("podInitialBackoffSeconds: 20", "podMaxBackoffSeconds: must not be less"),
    ("leaderElection: {leaseDuration: soon}", "leaderElection.leaseDuration: must be a positive duration"),
    ("profiles: [{schedulerName: a}, {schedulerName: a}]", "profiles[1].schedulerName: must not be"),
    (
      "profiles: [{plugins: {score: {enabled: [{name: Coscheduling}]}}}]",
      "there is no plugin \"Coscheduling\""
    ),
    ("profiles: [{plugins: {score: {enabled: [{name: NodePorts}]}}}]", "NodePorts is not a score plugin"),
    (
      "profiles: [{plugins: {multiPoint: {disabled: [{name: '*'}]}}}]",
      "PrioritySort must be enabled at queueSort"
    ),
    (
      "profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: RequestedToCapacityRatio}}}]}]",
      "requestedToCapacityRatio.shape: needs at least one point"
    ),
  ])
  func mistakesAreNamed(yaml: String, message: String) {
    let error = #expect(throws: ConfigurationFieldError.self) { try configuration(yaml) }

    #expect(error?.description.contains(message) == true)
  }
}
