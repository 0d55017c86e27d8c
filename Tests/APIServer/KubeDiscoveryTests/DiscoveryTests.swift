import Catalog
import CustomResources
import KubeObject
import KubeSchema
import Testing

@testable import KubeDiscovery

@Suite("What a server says that there is")
struct DiscoveryTests {
  private let served = Served()
  private static let aggregated = ";g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

  @Test("groups come in upstream's order, each with its best version first")
  func groups() throws {
    let groups = try served.document("/apis")["groups"]?.array ?? []
    let names = groups.map { $0["name"]?.string }
    #expect(names.prefix(3) == ["apiregistration.k8s.io", "apps", "events.k8s.io"])
    let scaling = try #require(groups.first { $0["name"] == "autoscaling" })
    #expect(scaling.at("preferredVersion", "version") == "v2")
    #expect(try served.document("/apis/autoscaling/")["preferredVersion"] == scaling["preferredVersion"])
    #expect(try served.document("/api")["versions"] == ["v1"])
  }

  @Test("a version lists its resources and, after each, its subresources")
  func resources() throws {
    let document = try served.document("/api/v1")
    #expect(document["groupVersion"] == "v1" && document["apiVersion"] == nil)
    let resources = document["resources"]?.array ?? []
    let pods = try #require(resources.first { $0["name"] == "pods" })
    #expect(pods["storageVersionHash"] == "xPOwRZ+Yhw8=" && pods["shortNames"] == ["po"])
    #expect(pods["categories"] == ["all"] && pods["singularName"] == "pod")
    let eviction = try #require(resources.first { $0["name"] == "pods/eviction" })
    #expect(eviction["group"] == "policy" && eviction["version"] == "v1")
    let statuses = try #require(resources.first { $0["name"] == "componentstatuses" })
    #expect(statuses["storageVersionHash"] == nil)
  }

  @Test("one document tells all to who asks for it, and nothing to who has it already")
  func aggregation() throws {
    let accept =
      "application/json;as=APIGroupDiscoveryList;v=v2;g=apidiscovery.k8s.io,application/json;q=0.9"
    let response = try #require(try served.response("/apis", accept: accept))
    #expect(response.contentType == "application/json" + Self.aggregated)
    let document = try JSONValue.parse(response.body)
    let apps = try #require(document["items"]?.array?.first { $0.at("metadata", "name") == "apps" })
    let resources = apps["versions"]?[0]?["resources"]?.array
    let deployments = try #require(resources?.first { $0["resource"] == "deployments" })
    #expect(deployments["responseKind"] == ["group": "", "version": "", "kind": "Deployment"])
    #expect(
      deployments["subresources"]?[0]?["responseKind"]
        == ["group": "autoscaling", "version": "v1", "kind": "Scale"])
    let again = try #require(try served.response("/apis", accept: accept, ifNoneMatch: response.tag))
    #expect(again.code == 304 && again.body.isEmpty && again.tag == response.tag)
    // Only the two roots have it.
    #expect(try served.response("/apis/apps", accept: accept)?.contentType == "application/json")
  }

  @Test(
    "protobuf and YAML say the same as JSON", arguments: ["/api", "/apis", "/apis/apps", "/apis/apps/v1"])
  func forms(_ path: String) throws {
    let document = try served.document(path)
    let yaml = try #require(try served.response(path, accept: "application/yaml")).body
    #expect(try YAML.parse(yaml) == document)
    for aggregated in path.count > 5 ? [""] : ["", Self.aggregated] {
      let response = try #require(
        try served.response(path, accept: "application/vnd.kubernetes.protobuf" + aggregated))
      let expected = try served.document(path, accept: "application/json" + aggregated)
      let envelope = try Protobuf.open(response.body)
      let package = aggregated.isEmpty ? OpenAPISchemas.meta : "io.k8s.api.apidiscovery.v2."
      let type = try #require(Schema.shared.type(named: package + envelope.kind.kind))
      var decoded = try Protobuf.decode(response.body[envelope.raw], as: type)
      // These stand in the envelope.
      for name in ["kind", "apiVersion"] { decoded[name] = expected[name] }
      #expect(withoutZeros(decoded) == withoutZeros(expected))
      #expect(envelope.kind.kind == expected.kind)
    }
  }

  /// Which of them are written differs between the forms.
  private func withoutZeros(_ value: JSONValue) -> JSONValue {
    if let items = value.array { return .array(items.map(withoutZeros)) }
    guard let members = value.object else { return value }
    var result: JSONObject = [:]
    for (name, member) in members {
      let member = withoutZeros(member)
      if ![.null, "", false, [], [:]].contains(member) { result[name] = member }
    }
    return .object(result)
  }

  @Test("who takes nothing that there is gets 406, who asks for what isn't there nothing")
  func refusals() throws {
    let error = #expect(throws: APIStatus.self) { try served.response("/apis", accept: "text/html") }
    #expect(error?.code == 406)
    #expect(try served.response("/apis", accept: "text/html, */*;q=0.1")?.contentType == "application/json")
    for path in [
      "/apis/none", "/apis/apps/v9", "/api/v2", "/openapi/v3/apis/none/v1", "/openapi", "/healthz",
    ] {
      #expect(try served.response(path) == nil, "\(path)")
    }
  }

  @Test("a custom resource is there at once, behind the built-in ones, and in its own words")
  func custom() throws {
    let served = Served(custom: [.tab()], handler: served.handler)
    let names = try served.document("/apis")["groups"]?.array?.map { $0["name"] }
    #expect(names?.last == "stable.example.com")
    let resources = try served.document("/apis/stable.example.com/v1")["resources"]?.array ?? []
    #expect(resources.map { $0["name"] } == ["crontabs", "crontabs/status", "crontabs/scale"])
    let all = try served.document("/apis", accept: "application/json" + Self.aggregated)
    let tabs = all["items"]?.array?.last?["versions"]?[0]?["resources"]?[0]
    #expect(
      tabs?["responseKind"] == ["group": "stable.example.com", "version": "v1", "kind": "CronTab"])
  }

  @Test("finished versions come before betas and alphas, higher before lower, others last")
  func versions() {
    let order = [
      "v10", "v2", "v1", "v11beta2", "v10beta3", "v3beta1", "v12alpha1", "v11alpha2", "foo1", "foo10",
    ]
    #expect(order.shuffled().sorted { VersionPriority($0) > VersionPriority($1) } == order)
  }

  @Test("betas are served where nothing finished is, and alphas only when they are asked for")
  func usual() {
    let names = ServedCatalog.usual(Schema.shared.resources).map {
      "\($0.group)/\($0.version)/\($0.resource)"
    }
    #expect(names.contains("autoscaling/v1/horizontalpodautoscalers"))
    #expect(names.contains("certificates.k8s.io/v1beta1/clustertrustbundles"))
    #expect(!names.contains("networking.k8s.io/v1beta1/ipaddresses"))
    #expect(!names.contains { $0.contains("alpha") })
  }

  @Test(
    "objects lie where upstream has them", .disabled(if: Facts.areMissing, "no reference data"))
  func keys() throws {
    for fact in try Facts.load("resources").array ?? [] {
      guard let path = fact["path"]?.string else { continue }
      let name = GroupVersionResource(
        group: fact["group"]?.string ?? "", version: fact["version"]?.string ?? "",
        resource: fact["resource"]?.string ?? "")
      let resource = try #require(served.catalog.resource(name))
      let parts = path.split(separator: "/")
      let scope = ObjectScope(resource, namespace: "{namespace}", name: String(parts.last ?? ""))
      #expect(scope.key == path && path.hasPrefix(scope.keyPrefix))
    }
  }
}

extension ServedResource {
  /// As the definition of `CronTab` in Kubernetes' own guide would make it.
  static func tab(field: String = "cronSpec") -> ServedResource {
    let kind = GroupVersionKind(group: "stable.example.com", version: "v1", kind: "CronTab")
    let schema: JSONValue = [
      "type": "object",
      "properties": [
        "spec": [
          "type": "object",
          "properties": .object([field: ["type": "string", "description": "When to run."]]),
        ]
      ],
    ]
    let scale = CustomScale(replicas: ".spec.replicas", statusReplicas: ".status.replicas", selector: nil)
    let changes = ["get", "patch", "update"]
    return ServedResource(
      name: GroupVersionResource(group: kind.group, version: kind.version, resource: "crontabs"), kind: kind,
      listKind: "CronTabList", singular: "crontab", shortNames: ["ct"], categories: [], isNamespaced: true,
      verbs: ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"],
      subresources: [
        Subresource(name: "status", kind: kind, verbs: changes),
        Subresource(
          name: "scale", kind: GroupVersionKind(group: "autoscaling", version: "v1", kind: "Scale"),
          verbs: changes),
      ], storagePrefix: "/registry/stable.example.com/crontabs", storedAs: kind,
      shape: .custom(
        CustomVersion(kind: kind, schema: StructuralSchema(schema), hasStatus: true, scale: scale)))
  }
}
