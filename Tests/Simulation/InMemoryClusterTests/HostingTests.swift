import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

/// Emits fixed outputs at its start, and writes down its inputs.
private struct Probe: Component {
  var outputs: [ComponentOutput]
  var deadline: Duration?
  var inputs: [String] = []

  mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started: return outputs
    case .watch(_, .replace(let objects, _)): inputs.append("list \(objects.map { Pod($0).name })")
    case .watch(_, .put(let object)): inputs.append("put \(Pod(object).name)")
    case .watch(_, .remove(let object)): inputs.append("remove \(Pod(object).name)")
    case .watch(_, .disconnected): inputs.append("disconnected")
    case .watch(_, .connected): inputs.append("connected")
    case .watch(_, .bookmark): inputs.append("bookmark")
    case .watch(_, .synchronized): inputs.append("synchronized")
    case .response(_, .success): inputs.append("success")
    case .response(_, .failure(let status)):
      inputs.append(status.isUnknownOutcome ? "unknown" : status.reason)
    case .timer:
      inputs.append("timer \(time.uptime.components.seconds)")
      deadline = nil
    case .becameLeader, .lostLeadership: break
    }
    return []
  }
}

extension HostedProcess {
  fileprivate var inputs: [String] { (component as? Probe)?.inputs ?? [] }
}

@Suite struct HostingTests {
  private let watch = ComponentOutput.subscribe(
    SubscriptionID(1), Subscription(Pod.resource, labelSelector: "app=web"))

  @Test func `a watch lists, and then reports objects that enter and leave its selection`() throws {
    let cluster = try InMemoryCluster()
    try cluster.apply(podYAML("a"))
    let probe = cluster.start("probe", as: .scheduler) {
      Probe(outputs: [watch, .synchronize(SubscriptionID(1))])
    }
    try cluster.settle()

    try cluster.apply(podYAML("b", app: "db"))
    try cluster.apply(podYAML("b", app: "web"))
    try cluster.apply(podYAML("a", app: "db"))
    try cluster.advance(by: .seconds(60))

    #expect(probe.inputs == [#"list ["a"]"#, "synchronized", "put b", "remove a", "bookmark"])
  }

  @Test(arguments: [(false, ["connected", "put a"]), (true, [#"list ["a"]"#])])
  func `a broken watch resumes or relists`(relists: Bool, expected: [String]) throws {
    let cluster = try InMemoryCluster()
    let probe = cluster.start("probe", as: .scheduler) { Probe(outputs: [watch]) }
    try cluster.settle()

    probe.breakWatches(for: .seconds(2), relists: relists)
    try cluster.apply(podYAML("a"))
    try cluster.advance(by: .seconds(2))

    #expect(probe.inputs == ["list []", "disconnected"] + expected)
  }

  @Test func `a paused process gets its timer when it resumes`() throws {
    let cluster = try InMemoryCluster()
    let probe = cluster.start("probe", as: .scheduler) { Probe(outputs: [], deadline: .seconds(5)) }
    try cluster.settle()

    probe.pause()
    try cluster.advance(by: .seconds(9))
    probe.resume()
    try cluster.settle()

    #expect(probe.inputs == ["timer 9"])
  }

  @Test func `a write whose response is lost takes effect`() throws {
    let cluster = try InMemoryCluster()
    let pod = Pod(try YAML.parse(Array(podYAML("a").utf8))).with { $0.metadata.namespace = "default" }
    let create = ComponentOutput.send(RequestID(1), .create(pod), serviceAccount: "replicaset-controller")
    let probe = cluster.start("probe", as: .controllerManager) { Probe(outputs: [create]) }

    probe.network.responseLoss = 1
    try cluster.settle()

    #expect(probe.inputs == ["unknown"])
    #expect(cluster.takeWrites() == ["create pods default/a"])
    #expect(cluster.get(Pod.self, "a") != nil)
  }

  @Test(arguments: [(false, "success"), (true, "LeaseLost")])
  func `a write on its way is refused if another process has won`(isDeposed: Bool, expected: String) throws {
    let cluster = try InMemoryCluster()
    let pod = Pod(try YAML.parse(Array(podYAML("a").utf8))).with { $0.metadata.namespace = "default" }
    let create = ComponentOutput.send(RequestID(1), .create(pod), serviceAccount: "replicaset-controller")
    let old = cluster.start("old", as: .controllerManager, leads: false) { Probe(outputs: [create]) }
    let new = cluster.start("new", as: .controllerManager, leads: false) { Probe(outputs: []) }
    old.win(election: "manager")

    if isDeposed { new.win(election: "manager") }
    try cluster.settle()

    #expect(old.inputs == [expected])
    #expect((cluster.get(Pod.self, "a") == nil) == isDeposed)
  }

  @Test func `a request outside the role of its service account stops the cluster`() throws {
    let cluster = try InMemoryCluster()
    let request = APIRequest.get(Secret.resource, ObjectKey(namespace: "default", name: "a"))
    cluster.start("probe", as: .controllerManager) {
      Probe(outputs: [.send(RequestID(1), request, serviceAccount: "replicaset-controller")])
    }

    let failure = #expect(throws: ClusterFailure.self) { try cluster.settle() }

    #expect(failure?.description.hasPrefix("probe was denied `get secrets default/a`") == true)
  }
}
