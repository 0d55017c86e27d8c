import KubeObject
import MachineState
import Testing
import WireGuard

@testable import MachineBackup

@Suite struct StoredObjectTests {
  private let key = Array("/registry/secrets/default/kept".utf8)
  private let secret: JSONValue = ["apiVersion": "v1", "kind": "Secret", "metadata": ["name": "kept"]]

  /// All keys have the same name, and differ in their `letter`.
  private func configuration(_ resource: String, letter: Character) throws -> JSONValue {
    let text = """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: ["\(resource)"]
        providers:
        - secretbox: {keys: [{name: key, secret: "\(String(repeating: letter, count: 42))A="}]}
        - kms: {apiVersion: v2, name: vault-\(letter), endpoint: "unix:///run/vault.sock"}
      """
    return try YAML.parse(Array(text.utf8))
  }

  private func codec(_ configuration: JSONValue?) throws -> SnapshotCodec {
    try SnapshotCodec(encryption: configuration.map { try YAML.write($0) }, prefix: "/registry")
  }

  @Test(arguments: ["secrets", "*.", "*.*", "configmaps"], ["secrets", "*.", "*.*", "pods"])
  func `merged keys read the past, and write as the present does`(before: String, now: String) throws {
    let (past, present) = (try configuration(before, letter: "a"), try configuration(now, letter: "b"))

    let merged = EncryptionMerge.adding(past, to: present, for: ["secrets"])

    #expect(try codec(merged).decode(codec(past).encode(secret, key: key), key: key)?.name == "kept")
    #expect(try codec(present).decode(codec(merged).encode(secret, key: key), key: key)?.name == "kept")
    #expect(EncryptionMerge.adding(past, to: merged, for: ["secrets"]) == merged)
  }

  @Test(arguments: ["secrets", "configmaps"])
  func `a restored cluster-info has the present pod encryption`(encrypted: String) throws {
    let codec = try codec(configuration(encrypted, letter: "a"))
    let key = Array(RestoredClusterInfo.key(under: "/registry").utf8)
    let info: JSONValue = [
      "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "cluster-info"],
      "data": ["kubeconfig": "x"],
    ]
    let past = try codec.encode(PodEncryption.off.published(in: info), key: key)

    let edited = try #require(RestoredClusterInfo.publishing(.on, in: past, codec: codec))

    let restored = try #require(try codec.decode(edited, key: key))
    #expect(restored["data"] == ["kubeconfig": "x", "tern.dev.pod-encryption": "on"])
    #expect(RestoredClusterInfo.publishing(.off, in: past, codec: codec) == nil)
  }

  @Test func `a retired KMS plugin is not merged, and its objects are unreadable`() throws {
    let (past, present) = (
      try configuration("secrets", letter: "a"), try configuration("secrets", letter: "b")
    )
    var census = ObjectCensus()

    let merged = try codec(EncryptionMerge.adding(past, to: present, for: ["secrets"]))
    census.add(key: key, value: Array("k8s:enc:kms:v2:vault-a:x".utf8), codec: merged)

    #expect(census.problem?.contains("the KMS plugin vault-a. Start") == true)
  }

  @Test func `a census tells readable objects from lost and unchecked ones`() throws {
    let (own, other) = (
      try codec(configuration("secrets", letter: "a")), try codec(configuration("secrets", letter: "b"))
    )
    var census = ObjectCensus()

    census.add(key: key, value: try own.encode(secret, key: key), codec: own)
    census.add(key: key, value: try other.encode(secret, key: key), codec: own)
    census.add(key: key, value: Array("k8s:enc:kms:v2:vault-a:x".utf8), codec: own)
    census.add(key: Array("/registry/pods/a/b".utf8), value: [1], codec: own)
    census.add(key: Array("/registry/ranges/serviceips".utf8), value: [1], codec: own)

    #expect(census.readable == ["secrets": 1] && census.unchecked == ["secrets": 1])
    #expect(census.unreadable == ["secrets": 1, "pods": 1])
    #expect(census.problem?.contains("/registry/secrets/default/kept") == true)
  }

  @Test func `a trial's encrypted Services lose their addresses, and its volumes are retained`() throws {
    let codec = try codec(configuration("*.*", letter: "a"))
    func isolated(_ object: JSONValue, at path: String) throws -> JSONValue? {
      let key = Array(path.utf8)
      return try codec.decode(
        TrialIsolation.isolated(codec.encode(object, key: key), key: key, codec: codec), key: key)
    }

    let status: JSONValue = ["loadBalancer": ["ingress": [["ip": "10.0.0.200"]]]]
    let service = try isolated(
      ["apiVersion": "v1", "kind": "Service", "status": status], at: "/registry/services/specs/a/b")
    let volume = try isolated(
      ["apiVersion": "v1", "kind": "PersistentVolume"], at: "/registry/persistentvolumes/a")

    #expect(service?.array(at: "status", "loadBalancer", "ingress") == [])
    #expect(volume?.string(at: "spec", "persistentVolumeReclaimPolicy") == "Retain")
  }

  @Test func `a trial keeps only the flags that locate its data`() throws {
    var keys: JSONValue = [:]
    for path in SharedKeys.required { keys[path] = "" }
    var settings = ClusterSettings(name: "shop", masters: [])
    (settings.floatingAddress, settings.loadBalancerPool) = (IPAddress("10.0.0.10"), "10.0.0.200")
    settings.flags[.apiserver] = ["--etcd-prefix=/first", "--etcd-servers-overrides=/events#http://events"]
    let manifest = BackupManifest(
      time: Timestamp(seconds: 0), settings: settings, keys: try SharedKeys(json: keys),
      arguments: [.apiserver: ["--etcd-prefix", "/last/"]])

    let trial = TrialIsolation.settings(from: manifest)

    #expect(trial.flags[.apiserver] == ["--etcd-prefix=/last/"] && manifest.storePrefix == "/last")
    #expect(trial.floatingAddress == nil && trial.loadBalancerPool == nil)
  }
}
