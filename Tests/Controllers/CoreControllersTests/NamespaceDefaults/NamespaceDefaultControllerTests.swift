import ControllerRuntime
import InMemoryCluster
import KubeTypes
import Testing

@testable import CoreControllers

@Suite struct NamespaceDefaultControllerTests {
  private let cluster: InMemoryCluster
  private var rootCA: ConfigMap? { cluster.get(ConfigMap.self, "kube-root-ca.crt", in: "shop") }

  init() throws {
    cluster = try InMemoryCluster(
      controllers: [RootCAPublisher(caBundle: "pem"), ServiceAccountController()],
      createsDefaultAccounts: false)
    try cluster.apply("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}")
    try cluster.settle()
    cluster.takeWrites()
  }

  @Test func `a namespace gets its defaults, and gets them back`() throws {
    #expect(rootCA?.data == ["ca.crt": "pem"] && rootCA?.annotations["kubernetes.io/description"] != nil)

    try cluster.delete(ServiceAccount.self, "default", in: "shop")
    try cluster.delete(ConfigMap.self, "kube-root-ca.crt", in: "shop")
    try cluster.settle()

    #expect(
      cluster.takeWrites().sorted() == [
        "create configmaps shop/kube-root-ca.crt", "create serviceaccounts shop/default",
      ])
  }

  @Test func `changed data is restored, and other changes stay`() throws {
    try cluster.patch(
      ConfigMap.self, "kube-root-ca.crt", in: "shop", "{metadata: {labels: {a: b}}, data: {more: x}}")
    try cluster.patch(ServiceAccount.self, "default", in: "shop", "automountServiceAccountToken: false")
    try cluster.settle()

    #expect(cluster.takeWrites() == ["update configmaps shop/kube-root-ca.crt"])
    #expect(rootCA?.data == ["ca.crt": "pem"] && rootCA?.labels == ["a": "b"])
  }

  @Test func `a terminating namespace gets nothing`() throws {
    try cluster.delete(Namespace.self, "shop")
    try cluster.settle()
    try cluster.delete(ServiceAccount.self, "default", in: "shop")
    try cluster.settle()

    #expect(cluster.takeWrites() == [])
  }
}
