import ControllerRuntime
import InMemoryCluster
import KubeClient
import KubeObject
import KubeTypes
import Testing

@testable import CoreControllers

@Suite struct NamespaceControllerTests {
  private let cluster: InMemoryCluster
  private var shop: Namespace? { cluster.get(Namespace.self, "shop") }
  private var problems: [String] {
    shop?.status.conditions.filter { $0.status == .true }.map(\.message) ?? []
  }

  init() throws {
    cluster = try InMemoryCluster(controllers: [NamespaceController(delay: .seconds(1))])
    try cluster.apply(
      """
      {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 80}]}}
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: elsewhere}}
      """)
  }

  @Test func `a deleted namespace is emptied after the delay and goes, and no other is touched`() throws {
    try cluster.delete(Namespace.self, "shop")
    try cluster.advance(by: .milliseconds(900))
    #expect(cluster.writes.isEmpty)

    try cluster.advance(by: .milliseconds(200))

    #expect(shop == nil && cluster.list(Service.self, in: "shop").isEmpty)
    #expect(cluster.list(ConfigMap.self).map(\.name) == ["elsewhere"])
  }

  @Test func `a finalizer of an object holds the namespace, whose conditions say so`() throws {
    try cluster.patch(ConfigMap.self, "settings", in: "shop", "metadata: {finalizers: [example.com/keep]}")

    try cluster.delete(Namespace.self, "shop")
    try cluster.advance(by: .seconds(2))
    #expect(
      problems == [
        "Some resources are remaining: configmaps. has 1 resource instances",
        "Some content in the namespace has finalizers remaining: example.com/keep in 1 resource instances",
      ])

    try cluster.update(ConfigMap.self, "settings", in: "shop") { $0.metadata.finalizers = [] }
    try cluster.advance(by: .seconds(2))
    #expect(shop == nil)
  }

  @Test func `nothing else is deleted while a pod is terminating`() throws {
    try cluster.apply(
      """
      {apiVersion: v1, kind: Pod, metadata: {name: p, namespace: shop}, spec: {nodeName: a, containers: [{name: c, image: i}]}}
      """)

    try cluster.delete(Namespace.self, "shop")
    try cluster.advance(by: .seconds(2))
    #expect(problems == ["Some resources are remaining: pods. has 1 resource instances"])
    #expect(cluster.get(ConfigMap.self, "settings", in: "shop") != nil)

    try cluster.delete(Pod.self, "p", in: "shop", gracePeriodSeconds: 0)
    try cluster.advance(by: .seconds(2))
    #expect(shop == nil)
  }

  @Test func `a resource that fails holds the namespace, but not the other resources`() throws {
    cluster.intercept = { $0.resource == Secret.resource ? .badRequest("secrets are broken") : nil }

    try cluster.delete(Namespace.self, "shop")
    try cluster.advance(by: .seconds(2))
    #expect(problems == ["Failed to delete all resource types, 1 remaining: secrets are broken"])
    #expect(cluster.list(ConfigMap.self, in: "shop").isEmpty)

    cluster.intercept = nil
    try cluster.advance(by: .seconds(2))
    #expect(shop == nil)
  }

  @Test func `a stale cache does not empty a new namespace of the same name`() throws {
    try cluster.delete(Namespace.self, "shop")
    try cluster.advance(by: .milliseconds(500))
    cluster.process("controller-manager")?.breakWatches(for: .seconds(5), relists: false)

    try cluster.update(Namespace.self, "shop", subresource: "finalize") { $0.spec.finalizers = [] }
    try cluster.apply("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}")
    try cluster.advance(by: .seconds(10))

    #expect(cluster.writes.isEmpty && shop?.isDeleting == false)
  }

  @Test func `a resource without deletecollection is listed in pages and deleted one by one`() throws {
    let document = """
      items:
        - metadata: {name: example.com}
          versions:
            - version: v1
              resources: [{resource: widgets, scope: Namespaced, responseKind: {kind: Widget}, verbs: [list, delete]}]
      """
    let discovery = Discovery([try YAML.parse(Array(document.utf8))])
    var sweep = NamespaceSweep("shop", deletedAt: cluster.now, discovery: discovery)
    func respond(_ bodies: String...) throws -> [String] {
      sweep.advance(with: try bodies.map { .success(try YAML.parse(Array($0.utf8))) }, at: cluster.now)
      return sweep.requests.map(\.description)
    }

    #expect(
      try respond("{metadata: {continue: more}, items: [{metadata: {name: a}}]}") == ["list widgets shop"])
    #expect(
      try respond("{items: [{metadata: {name: b}}]}") == ["delete widgets shop/a", "delete widgets shop/b"])
    #expect(try respond("{}", "{}") == ["list widgets shop"])
    #expect(try respond("{items: []}") == [])
    #expect(sweep.remains.isEmpty && !sweep.remains.hasFailed)
  }
}
