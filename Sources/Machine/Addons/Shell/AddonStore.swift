internal import Bytes
internal import FoundationEssentials
internal import Host
package import KubeClient
internal import KubeObject
internal import KubeSchema
internal import PKI

/// The records of add-ons. Each is a Secret, because manifests can have Secrets, which must stay encrypted and private.
package struct AddonStore: Sendable {
  package static let namespace = "kube-system"
  package static let selection = ListOptions(fieldSelector: "type=" + type)
  private static let type = "tern.dev/addon"

  private let client: KubeClient

  package init(_ client: KubeClient) { self.client = client }

  /// Throws if any cannot be read, because nobody could tell then which objects are still wanted.
  package func list() async throws -> [AddonRecord] {
    try await client.raw("GET", Self.path(""), query: Self.selection.query).json().array(at: "items")
      .map(Self.record).sorted { $0.name < $1.name }
  }

  /// Whether these are still all records, and unchanged. It reads no manifest.
  func isCurrent(_ records: [AddonRecord]) async throws -> Bool {
    let accept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json"
    let list = try await client.raw("GET", Self.path(""), query: Self.selection.query, accept: accept).json()
    return list.array(at: "items").map(\.resourceVersion).sorted() == records.map(\.resourceVersion).sorted()
  }

  /// Has its objects pruned.
  package func remove(_ record: AddonRecord) async throws {
    var record = record
    record.replace(with: nil)
    try await write(record)
  }

  /// Returns the objects in force, as a List in JSON.
  package static func manifest(of record: AddonRecord) -> [UInt8] {
    let items = record.entries.map(\.object)
    return (["apiVersion": "v1", "kind": "List", "items": .array(items)] as JSONValue).pretty()
  }

  /// Fails if the record has changed since it was read. One with nothing left to do is deleted.
  func write(_ record: AddonRecord) async throws {
    let secret = try Self.secret(of: record)
    if record.digest.isEmpty, record.retired.isEmpty {
      var options = DeleteOptions()
      options.resourceVersion = record.resourceVersion
      _ = try await client.raw("DELETE", Self.path(secret.name), body: options.json.encoded())
    } else if record.resourceVersion.isEmpty {
      _ = try await client.raw("POST", Self.path(""), body: secret.encoded())
    } else {
      _ = try await client.raw("PUT", Self.path(secret.name), body: secret.encoded())
    }
  }

  static func secret(of record: AddonRecord) throws -> JSONValue {
    let name = "tern-addon-" + Hex.encode(SHA256.hash(Array(record.name.utf8)).prefix(10))
    let (head, objects) = (Base64.encode(try JSONEncoder().encode(record)), Base64.encode(record.packed))
    return [
      "apiVersion": "v1", "kind": "Secret", "type": .string(type),
      "metadata": ["name": .string(name), "resourceVersion": .string(record.resourceVersion)],
      "data": ["record": .string(head), "objects": .string(objects)],
    ]
  }

  static func record(in secret: JSONValue) throws -> AddonRecord {
    func field(_ key: String) -> [UInt8] { Base64.decode(secret.string(at: "data", key).utf8) ?? [] }
    let packed = field("objects")
    guard var record = try? JSONDecoder().decode(AddonRecord.self, from: Data(field("record"))),
      record.version == AddonRecord.currentVersion,
      let entries = record.digest.isEmpty ? [] : Manifest.unpack(packed)
    else {
      throw CommandFailure(
        "the Secret \(namespace)/\(secret.name) is corrupt, or from a later release. Deleting it deletes no other object"
      )
    }
    (record.packed, record.entries) = (packed, entries)
    record.resourceVersion = secret.resourceVersion
    return record
  }

  private static func path(_ name: String) -> String {
    RequestText.path(.secrets, namespace: namespace, name: name)
  }
}
