import KubeAccess
import KubeObject
import NIOConcurrencyHelpers
import Strategies
import Testing

@testable import FlowControl

@Suite("The built-in FlowSchemas")
struct ClassificationTests {
  /// User, group, verb, path or group:resource:subresource:namespace, and the expected schema.
  private static let cases = """
    admin system:masters list :pods:: exempt
    bob system:authenticated list :pods:: global-default
    bob system:authenticated get /readyz/etcd probes
    bob system:authenticated get /readyzz global-default
    bob nobody get /version catch-all
    system:node:a system:nodes patch :nodes:status: system-node-high
    system:node:a system:nodes patch :pods:status:default system-nodes
    system:kube-scheduler - update coordination.k8s.io:leases::kube-system system-leader-election
    system:kube-scheduler - list coordination.k8s.io:leases::kube-system kube-scheduler
    system:kube-scheduler - get coordination.k8s.io:leases:: kube-scheduler
    system:serviceaccount:kube-system:x system:serviceaccounts list :pods:: kube-system-service-accounts
    system:serviceaccount:kube-system2:x system:serviceaccounts list :pods:: service-accounts
    """

  private let controller = FlowController(
    seats: 100,
    mandatoryLevels: SystemFlowControl.levels.filter(SystemFlowControl.isMandatory).map(
      LevelConfiguration.init),
    mandatorySchemas: SystemFlowControl.schemas.filter(SystemFlowControl.isMandatory).map(FlowSchema.init))

  private func configure() {
    controller.configure(
      levels: SystemFlowControl.levels.map(LevelConfiguration.init),
      schemas: SystemFlowControl.schemas.map(FlowSchema.init))
  }

  @Test("The matching schema with the lowest precedence wins")
  func matching() {
    configure()
    for line in Self.cases.split(separator: "\n") {
      let words = line.split(separator: " ").map(String.init)
      let parts = words[3].split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      var request = RequestAttributes(
        user: UserInfo(name: words[0], groups: [words[1]]), verb: words[2], isResource: parts.count > 1,
        path: words[3])
      if request.isResource {
        (request.group, request.resource, request.subresource, request.namespace) = (
          parts[0], parts[1], parts[2], parts[3]
        )
      }
      #expect(controller.classify(request).schema.name == words[4], "\(line)")
    }
  }

  @Test("A thousand writes of one user on an idle server borrow their seats at once")
  func burst() async throws {
    let controller = FlowController(
      seats: 6000, mandatoryLevels: SystemFlowControl.levels.map(LevelConfiguration.init),
      mandatorySchemas: SystemFlowControl.schemas.map(FlowSchema.init))
    let request = RequestAttributes(
      user: UserInfo(name: "bob", groups: ["system:authenticated"]), verb: "create")
    var held: [Seats] = []
    for _ in 0..<1000 {
      held.append(try await controller.classify(request).takeSeats(1, for: request, timeout: .seconds(1)))
    }
    #expect(controller.classify(request).level.state.withLockedValue { $0.queues.executing } == held.count)
  }

  @Test("When all objects are deleted, the mandatory ones remain and a busy level drains")
  func deletion() async throws {
    configure()
    let request = RequestAttributes(
      user: UserInfo(name: "bob", groups: ["system:authenticated"]), verb: "get")
    let seats = try await controller.classify(request).takeSeats(1, for: request, timeout: .seconds(60))

    controller.configure(levels: [], schemas: [])
    controller.adjust()
    #expect(controller.classify(request).schema.name == "catch-all")
    #expect(controller.sortedLevels.map(\.level.name) == ["catch-all", "exempt", "global-default"])

    seats.release()
    controller.adjust()
    #expect(controller.sortedLevels.count == 2)
  }
}
