import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeSchema
import KubeTypes
import PKI
import Testing

@testable import CoreControllers

@Suite struct TokenSecretControllerTests {
  private let key: PrivateKey
  private let cluster: InMemoryCluster
  private var secret: Secret? { cluster.get(Secret.self, "token") }

  init() throws {
    key = try PrivateKey.generateP256()
    cluster = try InMemoryCluster(controllers: [TokenSecretController(signingKey: key, caBundle: "pem")])
    try cluster.settle()
  }

  private func createAccount() throws {
    try cluster.apply(
      "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}, secrets: [{name: token}]}")
  }

  private func createSecret(annotations: String = "kubernetes.io/service-account.name: robot") throws {
    try cluster.apply(
      """
      apiVersion: v1
      kind: Secret
      type: kubernetes.io/service-account-token
      metadata: {name: token, annotations: {\(annotations)}}
      """)
    try cluster.settle()
  }

  @Test func `a Secret gets a signed token, the CA and its namespace, once`() throws {
    try createAccount()
    try createSecret()

    let data = try #require(secret).data
    let uid = try #require(cluster.get(ServiceAccount.self, "robot")).uid
    let token = try #require(JWT.parse(data["token"]?.bytes ?? []))
    let claims = try JSONValue.parse(token.claims)
    #expect(JWT.verify(token, key: key.publicKey, algorithm: "ES256"))
    #expect(claims["sub"] == "system:serviceaccount:default:robot")
    #expect(claims["kubernetes.io/serviceaccount/service-account.uid"]?.string == uid)
    #expect(data["ca.crt"]?.text == "pem" && data["namespace"]?.text == "default")
    #expect(secret?.annotations["kubernetes.io/service-account.uid"] == uid)
    #expect(cluster.takeWrites() == ["update secrets default/token"])
  }

  @Test func `a Secret goes with its account, and does not pass to a new one of the same name`() throws {
    try createAccount()
    try createSecret()

    try cluster.delete(ServiceAccount.self, "robot")
    try createAccount()
    try cluster.settle()

    #expect(secret == nil)
  }

  @Test(arguments: ["nobody", "../x"])
  func `a Secret for an account that does not exist is deleted`(name: String) throws {
    try createSecret(annotations: "kubernetes.io/service-account.name: \(name)")

    #expect(secret == nil)
  }

  @Test func `an account that the cache does not show yet keeps its Secret`() throws {
    cluster.process("controller-manager")?
      .delayWatches(of: ServiceAccount.resource, by: .seconds(5), for: .seconds(5))

    try createAccount()
    try createSecret()

    #expect(secret?.data["token"] != nil)
  }

  @Test func `an account no longer lists a Secret that was deleted`() throws {
    try createAccount()
    try createSecret()

    try cluster.delete(Secret.self, "token")
    try cluster.settle()

    #expect(cluster.get(ServiceAccount.self, "robot")?.secrets == [])
  }
}
