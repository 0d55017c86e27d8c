import KubeObject
import PKI
import Testing

@testable import KubeAccess

@Suite("Tokens of service accounts")
struct TokenIssuerTests {
  let cluster: Cluster

  init() throws { cluster = try Cluster() }

  @Test("a token says for whom, how long, and with what it lives")
  func claims() async throws {
    let response = try await cluster.request([
      "expirationSeconds": 600,
      "boundObjectRef": ["kind": "Pod", "apiVersion": "v1", "name": "p", "uid": "u-pod"],
    ])
    #expect(response["status"]?["expirationTimestamp"]?.string == Cluster.now.adding(seconds: 600).text)
    #expect(response["spec"]?["audiences"] == [.string(Cluster.issuer)])
    #expect(response.name == "build")
    var claims = try Cluster.claims(response)
    #expect(claims["jti"]?.string?.utf8.count == 36)
    claims["jti"] = nil
    #expect(
      claims == [
        "aud": [.string(Cluster.issuer)], "exp": 1_800_000_600, "iat": 1_800_000_000,
        "iss": .string(Cluster.issuer), "nbf": 1_800_000_000, "sub": "system:serviceaccount:dev:build",
        "kubernetes.io": [
          "namespace": "dev", "serviceaccount": ["name": "build", "uid": "u-account"],
          "pod": ["name": "p", "uid": "u-pod"], "node": ["name": "n1", "uid": "u-node"],
        ],
      ])
  }

  @Test("what kubelets ask for by default holds a year, and says when it should have ended")
  func extended() async throws {
    let pod: JSONValue = ["kind": "Pod", "apiVersion": "v1", "name": "p"]
    let response = try await cluster.request(["expirationSeconds": 3607, "boundObjectRef": pod])
    #expect(response["status"]?["expirationTimestamp"]?.string == Cluster.now.adding(seconds: 3607).text)
    let claims = try Cluster.claims(response)
    #expect(claims["exp"] == 1_831_536_000)
    #expect(claims["kubernetes.io"]?["warnafter"] == 1_800_003_607)
    for spec: JSONValue in [
      ["expirationSeconds": 3607],
      ["expirationSeconds": 3607, "boundObjectRef": pod, "audiences": ["vault"]],
    ] {
      #expect(try Cluster.claims(try await cluster.request(spec))["exp"] == 1_800_003_607)
    }
    let cut = try await cluster.request(["expirationSeconds": 90_000], maxSeconds: 7200)
    #expect(cut["spec"]?["expirationSeconds"] == 7200)
  }

  @Test(
    "a token is bound only to what is there, and to a pod of the same account",
    arguments: [
      (["kind": "Pod", "apiVersion": "v1", "name": "q"], "404: pods \"q\" not found"),
      (
        ["kind": "Pod", "apiVersion": "v1", "name": "foreign"],
        "400: cannot bind token for serviceaccount \"build\" to pod running with different "
          + "serviceaccount name."
      ),
      (
        ["kind": "ConfigMap", "apiVersion": "v1", "name": "c"],
        "400: cannot bind token to object of type /v1, Kind=ConfigMap"
      ),
      (
        ["kind": "Secret", "apiVersion": "v1", "name": "s", "uid": "old"],
        "409: Operation cannot be fulfilled on Secret \"s\": the UID in the bound object reference (old) "
          + "does "
          + "not match the UID in record. The object might have been deleted and then recreated"
      ),
    ] as [(JSONValue, String)])
  func refusals(_ reference: JSONValue, _ message: String) async throws {
    var foreign = Cluster.object("foreign", "dev", uid: "u")
    foreign["spec"] = ["serviceAccountName": "default"]
    cluster.world.put("pods", foreign)
    let issuer = cluster.issuer()
    let response = await refusal { () async throws(APIStatus) in
      _ = try await issuer.response(
        ["spec": ["boundObjectRef": reference]], namespace: "dev", name: "build", now: Cluster.now)
    }
    #expect(response == message)
  }

  @Test("others learn the issuer and its keys")
  func discovery() throws {
    let keys = TokenKeys([cluster.key.publicKey])
    let document = keys.discoveryDocument(issuer: "https://i", keySetURI: "https://i/openid/v1/jwks")
    #expect(
      document
        == "{\"issuer\":\"https://i\",\"jwks_uri\":\"https://i/openid/v1/jwks\","
        + "\"response_types_supported\":[\"id_token\"],\"subject_types_supported\":[\"public\"],"
        + "\"id_token_signing_alg_values_supported\":[\"ES256\"]}")
    let set = try JSONValue.parse(Array(keys.keySet.utf8))
    #expect(set["keys"]?[0]?["kid"]?.string == JWT.keyID(of: cluster.key.publicKey))
  }

  @Test("a request that names another UID than the service account's is a conflict")
  func uid() async throws {
    func request(_ uid: JSONValue) async -> String {
      await refusal { () async throws(APIStatus) in
        _ = try await cluster.issuer().response(
          ["metadata": ["uid": uid], "spec": [:]], namespace: "dev", name: "build", now: Cluster.now)
      }
    }

    #expect(await request("u-account") == "")
    #expect(
      await request("other").hasPrefix("409: Operation cannot be fulfilled on TokenRequest.authentication"))
  }
}
