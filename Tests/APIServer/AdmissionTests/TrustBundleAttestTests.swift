import KubeObject
import Testing

struct TrustBundleAttestTests {
  @Test(
    arguments: [("finalizers", ["a.io/keep"], ""), ("labels", ["stage": "live"], "403")]
      as [(String, JSONValue, String)])
  func `only what the garbage collector changes needs no right to attest`(
    field: String, value: JSONValue, code: String
  ) async {
    let old: JSONValue = ["metadata": ["name": "a.io:b:roots"], "spec": ["signerName": "a.io/b"]]
    var new = old
    new.set("metadata", field, to: value)

    let refusal = await Cluster().refusal(
      new, resource("certificates.k8s.io", "clustertrustbundles"), old: old)

    #expect(refusal.prefix(3) == code)
  }
}
