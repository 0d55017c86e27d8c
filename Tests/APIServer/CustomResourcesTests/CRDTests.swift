import KubeObject
import KubeSchema
import Testing

@testable import CustomResources

@Suite("Definitions of custom resources")
struct CRDTests {
  /// With the names that it wishes for.
  private func settled(_ crd: JSONValue) -> JSONValue {
    var result = crd
    result["status"] = [
      "acceptedNames": crd.at("spec", "names") ?? [:],
      "conditions": [["type": "Established", "status": "True"]],
    ]
    return result
  }

  private func established() throws -> CRD {
    try CRD(settled(CustomTrial.value(CredentialCRD.text)))
  }

  @Test("a definition is served once its names are its own, however it is stored")
  func serving() throws {
    let object = try CustomTrial.value(CredentialCRD.text)
    #expect(try CRD(object).served.isEmpty)
    let stored = try CRD.converted(settled(object), to: "v1beta1")
    #expect(stored.at("spec", "versions")?[1]?["subresources"] != nil)
    for form in [settled(object), stored] {
      let crd = try CRD(form)
      #expect(crd.served.map(\.kind.version) == ["v1beta1", "v1"])
      #expect(crd.storageVersion == "v1")
      #expect(crd.shortNames == ["cred"])
      #expect(crd.version("v1")?.hasStatus == true)
      #expect(crd.version("v1beta1")?.hasStatus == false)
      #expect(
        crd.version("v1beta1")?.deprecationWarning
          == "pki.example.io/v1beta1 Credential is deprecated; use pki.example.io/v1 Credential")
    }
  }

  @Test("an object of a usual kind is read, completed, found valid, and shown")
  func usual() throws {
    let version = try #require(try established().version("v1"))
    var object = try CustomTrial.value(CredentialCRD.object)
    #expect(try version.prune(&object) == [])
    version.applyDefaults(&object)
    #expect(object.at("spec", "issuerRef", "kind") == "Issuer")
    #expect(object.at("spec", "privateKey") == ["algorithm": "RSA"])
    #expect(version.validateCreate(object).map(\.message) == [])
    #expect(version.columns.map(\.name) == ["Name", "Ready", "Secret", "Names", "Revision", "Age"])
    #expect(version.columns.map(\.priority) == [0, 0, 0, 1, 0, 0])
    #expect(
      version.cells(of: object, now: CustomTrial.moment)
        == ["web", "True", "web-tls", #"["shop.example.com","*.shop.example.com"]"#, 3, "120m"])
    #expect(version.selectable("spec.issuerRef.name", of: object) == "ca")
    #expect(version.selectable("spec.isCA", of: object) == "false")
    #expect(version.selectable("spec.secretName", of: object) == nil)
    #expect(version.selectable("metadata.namespace", of: object) == "shop")
  }

  @Test("a status is checked by its own schema, and named with its place")
  func status() throws {
    let version = try #require(try established().version("v1"))
    let old = try CustomTrial.value(CredentialCRD.object)
    var new = old
    new.set("status", to: ["revision": 4, "conditions": [["type": "Ready", "status": "Yes"]]])
    #expect(
      version.validateUpdate(new, old, subresource: "status").map(\.message) == [
        #"status.conditions[0].status: Unsupported value: "Yes": supported values: "True", "False", "Unknown""#
      ])
  }

  @Test("versions differ by their name and what they know")
  func conversion() throws {
    let crd = try established()
    let old = try #require(crd.version("v1beta1"))
    var object = try CustomTrial.value(CredentialCRD.object)
    old.relabel(&object, as: "v1beta1")
    #expect(object.apiVersion == "pki.example.io/v1beta1")
    #expect(object["spec"] == ["secretName": "web-tls"])
  }

  @Test("where versions need a webhook, changing the name of the version is no conversion")
  func webhooks() throws {
    var crd = try CustomTrial.value(CredentialCRD.text)
    crd.set("spec", "conversion", to: ["strategy": "Webhook"])
    var object = try CustomTrial.value(CredentialCRD.object)
    try CRD(settled(crd)).version("v1beta1")?.relabel(&object, as: "v1beta1")
    #expect(object.apiVersion == "pki.example.io/v1")
  }

  @Test("what is published has an object's own members, and what its extensions mean")
  func publishing() throws {
    let version = try #require(try established().version("v1"))
    let schema = version.openAPISchema()
    #expect(version.openAPIName == "io.example.pki.v1.Credential")
    #expect(
      schema.at("properties", "metadata", "allOf")?[0]
        == ["$ref": "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"])
    #expect(
      schema["x-kubernetes-group-version-kind"]
        == [["group": "pki.example.io", "version": "v1", "kind": "Credential"]])
    #expect(schema["x-kubernetes-selectable-fields"]?[0] == ["fieldPath": "spec.issuerRef.name"])
    #expect(schema.at("properties", "spec", "properties", "secretName", "minLength") == 1)
    let list = version.openAPIListSchema(.v2)
    #expect(
      list.at("properties", "items", "items", "$ref") == "#/definitions/io.example.pki.v1.Credential")
  }

  @Test("patterns that are none, and defaults that the schema refuses, are found in a definition")
  func check() throws {
    func problems(_ schema: String, old: String? = nil) throws -> [String] {
      func crd(_ schema: String) throws -> JSONValue {
        let schema = try CustomTrial.value(schema)
        return [
          "spec": ["group": "x.io", "versions": [["name": "v1", "schema": ["openAPIV3Schema": schema]]]]
        ]
      }
      return try CRDCompiledSchemaCheck.errors(in: crd(schema), old: old.map(crd)).map(\.message)
    }
    let wrong = #"{"type":"object","properties":{"a":{"type":"string","pattern":"["}}}"#
    #expect(
      try problems(wrong) == [
        #"spec.validation.openAPIV3Schema.properties[a].pattern: Invalid value: "[": must be a valid regular "#
          + "expression, but isn't: error parsing regexp: missing closing ]: `[`"
      ])
    #expect(try problems(wrong, old: wrong) == [])
    #expect(
      try problems(
        #"""
        {"type":"object","properties":{"a":{"type":"integer","default":"x"},
         "b":{"type":"object","default":{"c":1},"properties":{"d":{"type":"string"}}}}}
        """#) == [
          #"spec.validation.openAPIV3Schema.properties[a].default: Invalid value: "string": "#
            + #" in body must be of type integer: "string""#,
          #"spec.validation.openAPIV3Schema.properties[b].default: Invalid value: {"c":1}: "#
            + "must not have unknown fields",
        ])
  }
}
