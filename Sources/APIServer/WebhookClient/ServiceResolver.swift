internal import HostNetworking
package import KubeAccess
package import KubeObject
internal import KubeSchema

/// A port of a Service.
package struct ServiceReference: Sendable, Hashable {
  package var namespace: String
  package var name: String
  package var port: Int

  package init(namespace: String, name: String, port: Int = 443) {
    self.namespace = namespace
    self.name = name
    self.port = port
  }

  /// Reads the `service` of a webhook's `clientConfig` or of an APIService.
  package init(_ json: JSONValue) {
    self.init(
      namespace: json.string(at: "namespace"), name: json.string(at: "name"), port: json["port"]?.int ?? 443)
  }

  /// The name that the server's certificate must have.
  package var hostName: String { "\(name).\(namespace).svc" }
}

/// Finds an address to connect to for a Service.
package protocol ServiceResolver: Sendable {
  func resolve(_ service: ServiceReference) async throws(WebhookError) -> (host: String, port: Int)
}

/// A reader that can find the EndpointSlices of a Service without decoding all of its namespace.
package protocol EndpointSliceReader: ObjectReader {
  func slices(in namespace: String, _ selector: LabelSelector) async throws(APIStatus) -> [JSONValue]
}

/// Resolves a Service to a random ready endpoint, or to its external name. A cluster IP would not work, because
/// masters run no service proxy.
package struct EndpointResolver: ServiceResolver {
  private static let services = GroupResource(group: "", resource: "services")
  private static let nodes = GroupResource(group: "", resource: "nodes")
  private static let slices = GroupResource(group: "discovery.k8s.io", resource: "endpointslices")
  private static let serviceLabel = "kubernetes.io/service-name"
  private static let maxNodeLookups = 4

  private let reader: any ObjectReader

  package init(reader: any ObjectReader) { self.reader = reader }

  package func resolve(_ reference: ServiceReference) async throws(WebhookError) -> (host: String, port: Int)
  {
    let service: JSONValue?
    let slices: [JSONValue]
    do {
      service = try await reader.object(
        Self.services, namespace: reference.namespace, name: reference.name, isNewest: false)
      slices = try await self.slices(of: reference)
    } catch {
      throw WebhookError(error.message)
    }
    guard let service else { throw WebhookError("service \(goQuoted(reference.name)) not found") }
    let addresses = try Self.addresses(of: service, port: reference.port, slices: slices).shuffled()
    guard let last = addresses.last else {
      throw WebhookError("no endpoints available for service \(goQuoted(reference.name))")
    }
    for address in addresses.dropLast().prefix(Self.maxNodeLookups) {
      guard await isOnSilentNode(address.host, slices: slices) else { return address }
    }
    return last
  }

  /// The slices will say so too, but the write that changes them may itself have to pass this webhook.
  private func isOnSilentNode(_ host: String, slices: [JSONValue]) async -> Bool {
    let endpoints = slices.lazy.flatMap { $0.array(at: "endpoints") }
    guard
      let name = endpoints.first(where: { $0.strings(at: "addresses").first == host })?["nodeName"]?.string
    else { return false }
    return (try? await reader.labels(Self.nodes, name: name))?[NodeSilence.label] != nil
  }

  private func slices(of service: ServiceReference) async throws(APIStatus) -> [JSONValue] {
    guard let selecting = reader as? any EndpointSliceReader else {
      return try await reader.objects(Self.slices, namespace: service.namespace)
    }
    let owned = LabelRequirement(Self.serviceLabel, .equals, [service.name])
    return try await selecting.slices(in: service.namespace, LabelSelector(requirements: [owned]))
  }

  /// Returns the ready addresses of a Service's port, of its first IP family if that has any. `slices` may
  /// include those of other Services.
  package static func addresses(
    of service: JSONValue, port: Int, slices: [JSONValue]
  ) throws(WebhookError) -> [(host: String, port: Int)] {
    if service.string(at: "spec", "type") == "ExternalName" {
      return [(service.string(at: "spec", "externalName"), port)]
    }
    guard let servicePort = service.array(at: "spec", "ports").first(where: { $0["port"]?.int == port })
    else {
      throw WebhookError("no service port \(port) found for service \(goQuoted(service.name))")
    }
    let portName = servicePort.string(at: "name")
    let family = service.strings(at: "spec", "ipFamilies").first
    var preferred: [(host: String, port: Int)] = []
    var others: [(host: String, port: Int)] = []
    for slice in slices where slice.labels[serviceLabel]?.string == service.name {
      let target = slice.array(at: "ports").first { $0.string(at: "name") == portName }
      guard let number = target?["port"]?.int, (1...65535).contains(number) else { continue }
      let ready = slice.array(at: "endpoints").filter { $0.optionalBool(at: "conditions", "ready") != false }
      let found = ready.compactMap { $0.strings(at: "addresses").first }.map { (host: $0, port: number) }
      if slice.string(at: "addressType") == family { preferred += found } else { others += found }
    }
    return preferred.isEmpty ? others : preferred
  }
}
