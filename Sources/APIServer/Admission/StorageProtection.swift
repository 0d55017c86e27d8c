internal import Catalog
package import KubeObject
package import KubeSchema

/// StorageObjectInUseProtection: storage objects are created with a finalizer that keeps them while they are in use.
package struct StorageProtection: AdmissionPlugin {
  package enum Protected: CaseIterable, Sendable {
    case claim, volume, attributesClass

    package var resource: GroupResource {
      switch self {
      case .claim: .claims
      case .volume: .core("persistentvolumes")
      case .attributesClass: GroupResource(group: "storage.k8s.io", resource: "volumeattributesclasses")
      }
    }

    package var finalizer: JSONValue {
      switch self {
      case .claim: "kubernetes.io/pvc-protection"
      case .volume: "kubernetes.io/pv-protection"
      case .attributesClass: "kubernetes.io/vac-protection"
      }
    }

    /// Whether the object is being deleted and waits for this finalizer.
    package func holds(_ object: JSONValue) -> Bool {
      object.hasValue(at: "metadata", "deletionTimestamp")
        && object.array(at: "metadata", "finalizers").contains(finalizer)
    }

    /// Whether something still needs the object. `list` returns the objects of a resource in its namespace, or in
    /// all if it has none.
    package func isInUse(
      _ object: JSONValue, list: (GroupResource) async throws(APIStatus) -> [JSONValue]
    ) async throws(APIStatus) -> Bool {
      switch self {
      case .volume: return object.string(at: "status", "phase") == "Bound"
      case .claim:
        return try await list(.pods).contains { pod in
          !pod.isEmpty(at: "spec", "nodeName")
            && pod.array(at: "spec", "volumes").contains { Self.claimName(of: $0, in: pod) == object.name }
        }
      case .attributesClass:
        let users = try await list(.claims) + list(Self.volume.resource)
        return users.contains { user in
          let names: [String] = [
            user.string(at: "spec", "volumeAttributesClassName"),
            user.string(at: "status", "currentVolumeAttributesClassName"),
            user.string(at: "status", "modifyVolumeStatus", "targetVolumeAttributesClassName"),
          ]
          return names.contains(object.name)
        }
      }
    }

    private static func claimName(of volume: JSONValue, in pod: JSONValue) -> String {
      volume.hasValue(at: "ephemeral")
        ? "\(pod.name)-\(volume.string(at: "name"))" : volume.string(at: "persistentVolumeClaim", "claimName")
    }
  }

  package init() {}

  package var resources: [GroupResource]? { Protected.allCases.map(\.resource) }

  package func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation,
      let kind = Protected.allCases.first(where: { $0.resource == request.scope.resource })
    else { return }
    let finalizers = object.array(at: "metadata", "finalizers")
    guard !finalizers.contains(kind.finalizer) else { return }
    object.set("metadata", "finalizers", to: .array(finalizers + [kind.finalizer]))
  }
}
