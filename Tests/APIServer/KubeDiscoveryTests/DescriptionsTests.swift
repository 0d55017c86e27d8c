import KubeObject
import KubeSchema
import Testing

@testable import KubeDiscovery

@Suite struct DescriptionsTests {
  private let schema = Schema.shared

  /// Returns the types of these kinds, and all that are reached through the fields that `follows` accepts.
  private func types(from kinds: [ResourceInfo], follows: (FieldInfo) -> Bool) -> [TypeInfo] {
    var seen: Set<TypeID> = []
    func visit(_ type: ValueType) {
      switch type {
      case .array(let element), .map(let element): visit(element)
      case .object(let id) where seen.insert(id).inserted:
        for field in schema[id].fields where follows(field) { visit(field.type) }
      default: break
      }
    }
    for kind in kinds { visit(.object(kind.type)) }
    return seen.map { schema[$0] }
  }

  @Test func `every kind has a text, and every text is a sentence about a published type or field`() throws {
    let definitions = try #require(try Served().document("/openapi/v2")["definitions"]?.object)

    var published: Set<String> = []
    for (name, definition) in definitions {
      guard let type = schema.type(named: name).map({ schema[$0] }) else { continue }
      #expect(type.kinds.isEmpty || definition["description"] != nil, "\(name)")
      let key = Descriptions.key(of: type)
      published.formUnion([key] + type.fields.map { "\(key).\($0.name)" })
    }

    #expect(Set(Descriptions.all.keys).subtracting(published) == [])
    #expect(Descriptions.all.values.filter { !$0.hasSuffix(".") || $0.contains("  ") } == [])
  }

  @Test func `every field in manifests of workloads, Services, Ingresses and claims has a text`() {
    let kinds: Set = [
      "Pod", "Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job",
      "CronJob",
      "Service", "Ingress", "PersistentVolumeClaim", "ResourceClaim", "ResourceClaimTemplate",
    ]
    // These have a text, but their own fields do not: the server writes them, or Tern does not act on them.
    let leaves = """
      status managedFields ephemeralContainers windowsOptions schedulingGroup clusterTrustBundle podCertificate \
      awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk gitRepo \
      glusterfs iscsi photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume
      """.split(separator: " ")
    let resources = schema.resources.filter { $0.version == "v1" && kinds.contains($0.kind) }

    let missing = types(from: resources) { !leaves.contains($0.name[...]) }.flatMap { type in
      zip(type.fields, Descriptions.texts(of: type).fields).filter { $0.1 == nil }.map {
        "\(type.name).\($0.0.name)"
      }
    }

    #expect(resources.count == kinds.count)
    #expect(missing == [])
  }

  @Test func `in OpenAPI 3 the text and the patch strategy stand outside a reference`() throws {
    let schemas = try Served().document("/openapi/v3/apis/policy/v1").at("components", "schemas")

    let selector = try #require(
      schemas?.at("io.k8s.api.policy.v1.PodDisruptionBudgetSpec", "properties", "selector"))

    #expect(Set(selector.object?.keys ?? []) == ["allOf", "description", "x-kubernetes-patch-strategy"])
  }
}
