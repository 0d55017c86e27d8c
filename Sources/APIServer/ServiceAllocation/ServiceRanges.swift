internal import KubeObject
internal import KubeStorage

/// The ranges that services get their addresses from: ServiceCIDR objects, of which the cluster's first is
/// made from the replicas' configuration.
struct ServiceRanges: Sendable {
  private static let defaultName = "kubernetes"

  let store: any ObjectStore
  let prefix: [UInt8]
  let environment: AllocationEnvironment
  /// One of each family at most, the default family's first.
  let configured: [AddressRange]

  var families: [String] { configured.map(\.family.rawValue) }

  /// Those that addresses may be taken from now. They are read each time: services are made seldom, and
  /// ranges change at any moment.
  func ready() async throws(APIStatus) -> [AddressRange] {
    let stored: [StoredObject]
    do throws(StoreFailure) {
      stored = try await store.page(prefix: prefix, from: nil, limit: 0, revision: 0).objects
    } catch {
      throw APIStatus(error, "failed to allocate a serviceIP")
    }
    if stored.isEmpty { return configured }
    return stored.compactMap { StoredForm.decode($0.value, StoredForm.range) }
      .filter(Self.isReady)
      .flatMap { Self.ranges($0) }
  }

  /// Without the condition it is: the controller that sets it may not run.
  private static func isReady(_ range: JSONValue) -> Bool {
    let conditions = range.at("status", "conditions")?.array ?? []
    let ready = conditions.first { $0["type"]?.string == "Ready" }
    return ready.map { $0["status"]?.string == "True" } ?? true
  }

  private static func ranges(_ object: JSONValue) -> [AddressRange] {
    (object.at("spec", "cidrs")?.array ?? []).compactMap { $0.string.flatMap { AddressRange($0) } }
  }

  /// Makes the cluster's first range, where it isn't there; a cluster that gained a second family gets its
  /// range added.
  func ensureDefault() async throws(APIStatus) {
    let key = prefix + Array(Self.defaultName.utf8)
    do throws(StoreFailure) {
      var found = try await store.get(key).object
      while true {
        guard let stored = found else {
          let value = try? StoredForm.encode(fresh, StoredForm.range)
          guard let value,
            case .conflict(let current) = try await store.create(key, value: value, ttl: nil)
          else { return }
          found = current
          continue
        }
        guard var object = StoredForm.decode(stored.value, StoredForm.range),
          (object.at("spec", "cidrs")?.array ?? []).count == 1, configured.count == 2,
          object.at("spec", "cidrs")?[0]?.string == configured[0].text
        else { return }
        object.set("spec", "cidrs", to: texts)
        guard let value = try? StoredForm.encode(object, StoredForm.range),
          case .conflict(let current) = try await store.update(
            key, value: value, at: stored.modRevision, ttl: nil)
        else { return }
        found = current
      }
    } catch {
      throw APIStatus(error, "failed to store the default ServiceCIDR")
    }
  }

  private var texts: JSONValue { .array(configured.map { .string($0.text) }) }

  private var fresh: JSONValue {
    let now = environment.now().text
    return [
      "metadata": [
        "name": .string(Self.defaultName), "uid": .string(environment.makeUID()),
        "creationTimestamp": .string(now), "generation": 1,
        "finalizers": ["networking.k8s.io/service-cidr-finalizer"],
      ],
      "spec": ["cidrs": texts],
      "status": [
        "conditions": [
          [
            "type": "Ready", "status": "True", "reason": "", "lastTransitionTime": .string(now),
            "message": "Kubernetes default Service CIDR is ready",
          ]
        ]
      ],
    ]
  }
}
