import ComponentConfig
import KubeSchema
import Testing

@testable import Encryption

private let secret = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
private let secrets = GroupResource(group: "", resource: "secrets")
private let storeKey = Array("/registry/secrets/default/a".utf8)
private let object = Array("k8s\0an object".utf8)

private func configuration(_ entries: String) throws(ConfigurationFieldError) -> EncryptionConfiguration {
  let text =
    "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [\(entries)]}"
  return try EncryptionConfiguration(parsing: Array(text.utf8))
}

private func provider(_ cipher: String, _ name: String = "one", _ key: String = secret) -> String {
  "{\(cipher): {keys: [{name: \(name), secret: '\(key)'}]}}"
}

private func kms(_ fields: String) -> String { "{kms: {apiVersion: v2, \(fields)}}" }

private func providers(_ list: String...) throws -> ProviderList {
  try configuration("{resources: [secrets], providers: [\(list.joined(separator: ","))]}").providers(
    of: secrets)
}

@Suite struct EncryptionConfigurationTests {
  @Test(arguments: ["aescbc", "aesgcm", "secretbox"])
  func `only the key that wrote a value reads it, and no part of the value`(cipher: String) throws {
    let list = try providers(provider(cipher))
    let stored = try #require(list.encrypt(object, key: storeKey))
    #expect(stored != list.encrypt(object, key: storeKey))
    #expect(list.decrypt(stored, key: storeKey) == .value(object, isStale: false))

    let other = provider(cipher, "one", "eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHh4eHg=")
    let rotated = try providers("{identity: {}}", other, provider(cipher))
    #expect(rotated.decrypt(stored, key: storeKey) == .value(object, isStale: true))

    var results = try [providers(other), .identity].map { $0.decrypt(stored, key: storeKey) }
    results += stored.indices.map { list.decrypt(Array(stored[..<$0]), key: storeKey) }
    for case .value(let plain, _) in results { Issue.record("decrypted to \(plain)") }
  }

  @Test func `a value of AES-GCM cannot be moved to another key`() throws {
    let list = try providers(provider("aesgcm"))
    let stored = try #require(list.encrypt(object, key: storeKey))
    #expect(list.decrypt(stored, key: storeKey + [0x62]) != .value(object, isStale: false))
  }

  @Test func `a KMS provider reads only its own values`() throws {
    let list = try providers(kms("name: a, endpoint: 'unix:///@b'"), provider("aesgcm"), "{identity: {}}")
    let settings = KMSSettings(name: "a", socket: "@b", timeout: .seconds(3))
    let ofVersion1 = Array("k8s:enc:kms:v1:a:data".utf8)

    #expect(list.kmsWriter == settings && list.encrypt(object, key: storeKey) == nil)
    #expect(list.kmsReader(of: Array("k8s:enc:kms:v2:a:data".utf8)) == settings)
    #expect(list.kmsReader(of: Array("k8s:enc:kms:v2:ab:data".utf8)) == nil)
    #expect(list.kmsReader(of: ofVersion1) == nil)
    #expect(
      list.decrypt(ofVersion1, key: storeKey)
        == .failure("it is encrypted with the KMS v1 provider 'a', which --encryption-provider-config lacks"))
  }

  @Test func `a KMS provider is validated`() {
    let valid = "name: a, endpoint: 'unix:///b'"
    let cases: KeyValuePairs<String, String> = [
      "{kms: {apiVersion: v1, \(valid)}}": "[0].kms.apiVersion: must be v2. KMS v1",
      kms("\(valid), cachesize: 10"): "[0].kms.cachesize: is not supported",
      kms("\(valid), timeout: 0s"): "[0].kms.timeout: must be a positive duration",
      kms("endpoint: 'unix:///b'"): "[0].kms.name: is required",
      kms("name: 'a:b', endpoint: 'unix:///b'"): "[0].kms.name: must not contain",
      kms("name: a"): "[0].kms.endpoint: is required",
      kms("name: a, endpoint: 'http:///b'"): "[0].kms.endpoint: must be unix:",
      kms("name: a, endpoint: 'unix://b'"): "[0].kms.endpoint: must be unix:",
      kms("name: a, endpoint: 'unix:///\(String(repeating: "b", count: 103))'"): "[0].kms.endpoint: names a",
      "\(kms(valid)), \(kms(valid))": "[1].kms.name: is also the name",
    ]
    for (list, expected) in cases {
      let message = #expect(throws: ConfigurationFieldError.self) { try providers(list) }?.description ?? ""
      #expect(message.hasPrefix("resources[0].providers" + expected), "\(message)")
    }
  }

  @Test func `keys of the store lead to their resources`() {
    let cases: KeyValuePairs<String, String> = [
      "secrets/default/a": "secrets", "minions/a": "nodes", "services/specs/default/a": "services",
      "services/endpoints/default/a": "endpoints", "events/default/a": "events",
      "deployments/default/a": "deployments.apps", "example.com/widgets/a": "widgets.example.com",
      "apiextensions.k8s.io/customresourcedefinitions/a": "customresourcedefinitions.apiextensions.k8s.io",
      "masterleases/10.0.0.1": "", "ranges/servicenodeports": "",
    ]
    let layout = KeyLayout(prefix: "/other/prefix")
    for (path, expected) in cases {
      #expect((layout.resource(of: Array("/other/prefix/\(path)".utf8)).map { "\($0)" } ?? "") == expected)
    }
  }

  @Test func `an error names the field, and never a secret`() {
    let identity = "providers: [{identity: {}}]"
    let cases: KeyValuePairs<String, String> = [
      "": "resources: needs at least one entry",
      "{resources: [secrets], resources: [pods], \(identity)}": "line 1: key \"resources\" already set",
      "{resources: [secret], \(identity)}": "resources[0].resources[0]: names no resource",
      "{resources: [deployments], \(identity)}": "resources[0].resources[0]: names no resource",
      "{resources: [a.example.com, 'secrets, b.example.com'], \(identity)}":
        "resources[0].resources[1]: names no",
      "{resources: ['*'], \(identity)}": "resources[0].resources[0]: use '*.'",
      "{resources: [secrets, '*.'], \(identity)}": "resources[0].resources[1]: overlaps",
      "{resources: ['*.*'], \(identity)}, {resources: [secrets], \(identity)}":
        "resources[1].resources[0]: is masked",
      "{resources: [secrets], providers: [{identity: null}]}": "resources[0].providers[0]: needs exactly one",
      "{resources: [secrets], providers: [{kms: {name: a}}]}":
        "resources[0].providers[0].kms.apiVersion: must be v2",
      "{resources: [secrets], providers: [\(provider("secretbox", "a", "MDEyMzQ1Njc4OWFiY2RlZg=="))]}":
        "resources[0].providers[0].secretbox.keys[0].secret: has 16 bytes",
      "{resources: [secrets], providers: [{aescbc: {keys: {name: a, secret: \(secret)}}}]}":
        "resources[0].providers[0].aescbc.keys: must be a list",
      "{resources: [secrets], providers: [{aescbc: {keys: [{name: a, secret:\(secret)}]}}]}":
        "resources[0].providers[0].aescbc.keys[0]: has an unknown field",
    ]
    for (entries, expected) in cases {
      let message =
        #expect(throws: ConfigurationFieldError.self) { try configuration(entries) }?.description ?? ""
      #expect(message.hasPrefix(expected) && !message.contains("MDEy"), "\(message)")
    }
  }
}
