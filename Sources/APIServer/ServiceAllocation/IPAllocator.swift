internal import KubeObject
internal import KubeStorage

/// A service, by the names that address objects call it by.
struct ServiceName: Hashable, Sendable {
  let namespace: ExactText
  let name: ExactText

  init(namespace: String, name: String) {
    self.namespace = ExactText(namespace)
    self.name = ExactText(name)
  }

  init(_ object: JSONValue) {
    self.init(namespace: object.namespace, name: object.name)
  }

  /// Whom an IPAddress object belongs to; nil where that is no service.
  init?(parentOf address: JSONValue) {
    guard let parent = address.at("spec", "parentRef"), parent["resource"]?.string == "services",
      parent["group"]?.string ?? "" == "", let name = parent["name"]?.string
    else { return nil }
    self.init(namespace: parent["namespace"]?.string ?? "", name: name)
  }
}

/// The addresses that are taken: an IPAddress object each, which the store lets only one replica create.
struct IPAllocator: Sendable {
  static let managedBy = "ipaddress.kubernetes.io/managed-by"
  static let manager = "ipallocator.k8s.io"

  let store: any ObjectStore
  let prefix: [UInt8]
  let environment: AllocationEnvironment

  func key(_ address: IPAddress) -> [UInt8] { prefix + Array(address.mixedText.utf8) }

  /// The revision of the mark; nil where the address is taken.
  func take(_ address: IPAddress, for owner: ServiceName) async throws(APIStatus) -> Int64? {
    let bytes = try StoredForm.encode(object(address, owner), StoredForm.address)
    do throws(StoreFailure) {
      switch try await store.create(key(address), value: bytes, ttl: nil) {
      case .done(let revision): return revision
      case .conflict: return nil
      }
    } catch {
      throw APIStatus(error, "failed to allocate a serviceIP")
    }
  }

  private func object(_ address: IPAddress, _ owner: ServiceName) -> JSONValue {
    [
      "metadata": [
        "name": .string(address.mixedText), "uid": .string(environment.makeUID()),
        "creationTimestamp": .string(environment.now().text),
        "labels": [
          "ipaddress.kubernetes.io/ip-family": .string(address.family.rawValue),
          Self.managedBy: .string(Self.manager),
        ],
      ],
      "spec": [
        "parentRef": [
          "resource": "services", "namespace": .string(owner.namespace.text),
          "name": .string(owner.name.text),
        ]
      ],
    ]
  }

  /// Takes away the mark that was made at `revision`, if it is still there.
  func free(_ address: IPAddress, markedAt revision: Int64) async {
    await free(address) { $0.createRevision == revision }
  }

  /// Takes away the mark of an address that a service had, unless it is another's by now.
  func free(_ address: IPAddress, of owner: ServiceName) async {
    await free(address) {
      StoredForm.decode($0.value, StoredForm.address).flatMap { ServiceName(parentOf: $0) } == owner
    }
  }

  /// What can't be freed now is found by a repair.
  private func free(_ address: IPAddress, where isOurs: (StoredObject) -> Bool) async {
    let key = key(address)
    var found = try? await store.get(key).object
    while let object = found, isOurs(object) {
      let outcome = try? await store.delete(key, at: object.modRevision)
      guard case .conflict(let current)? = outcome else { return }
      found = current
    }
  }

  /// Every address that is taken.
  func all() async throws(StoreFailure) -> Set<IPAddress> {
    let marks = try await store.page(prefix: prefix, from: nil, limit: 0, revision: 0).objects
    return Set(marks.compactMap { self.address($0.key) })
  }

  func address(_ key: [UInt8]) -> IPAddress? {
    IPAddress(String(decoding: key.dropFirst(prefix.count), as: UTF8.self))
  }
}
