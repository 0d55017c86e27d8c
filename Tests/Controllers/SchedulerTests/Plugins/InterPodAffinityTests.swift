import KubeObject
import KubeTypes
import Testing

@testable import Scheduler

@Suite struct InterPodAffinityTests {
  @Test func manyTopologyKeysThatNoNodeHasNeedOneCounter() throws {
    let terms = (0..<50).map { "{labelSelector: {}, topologyKey: key-\($0)}" }.joined(separator: ", ")
    let yaml = "spec: {affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [\(terms)]}}}"
    var (reader, cluster) = (ObjectReader(), ClusterState())
    cluster.setNode("n1", to: reader.info(of: Node()))
    let pod = reader.info(of: Pod(try YAML.parse(Array(yaml.utf8))))
    var candidates = Candidates(slots: [0])

    let affinity = InterPodAffinity(pod, profile: SchedulerConfiguration().profiles[0], in: &cluster)
    affinity.filter(&candidates, in: cluster.topology)

    #expect(cluster.topology.counters.count == 1)
    #expect(candidates.rejected.map(\.reason) == [.podAffinity])
  }
}
