package import KubeClient
package import KubeObject

/// A component that is no pod, and that Prometheus finds through a headless Service in kube-system.
///
/// The Service's name and label, and the name of its port, are those that kube-prometheus selects. The components do
/// not publish themselves, because the right to write EndpointSlices there would let them redirect the cluster's DNS.
package enum ScrapeTarget: String, CaseIterable, Sendable {
  case scheduler = "kube-scheduler"
  case controllerManager = "kube-controller-manager"

  private static let portName: JSONValue = "https-metrics"
  private static let manager = (
    label: "endpointslice.kubernetes.io/managed-by", name: "control-plane.tern.dev"
  )
  private static let services = "/api/v1/namespaces/kube-system/services"
  private static let slices = "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices"

  package var port: Int { self == .scheduler ? 10259 : 10257 }

  /// Creates the Service if it is missing, and writes the slice `NAME-suffix`. `addresses` are of one family.
  /// - Parameter node: The Node with which the slice is deleted, if any.
  package func publish(
    _ addresses: [IPAddress], as suffix: String, node: JSONValue? = nil, with client: KubeClient
  )
    async throws(APIStatus)
  {
    try await createServiceIfMissing(client)
    let slice = slice(addresses, as: suffix, node: node)
    _ = try await client.raw(
      "PATCH", "\(Self.slices)/\(slice.name)",
      query: [("fieldManager", "tern"), ("force", "true")], body: slice.encoded(),
      contentType: "application/apply-patch+yaml")
  }

  /// Deletes the slice that `publish` wrote, if any. Another author's slice of that name stays.
  package func withdraw(_ suffix: String, with client: KubeClient) async throws(APIStatus) {
    _ = try await client.raw(
      "DELETE", Self.slices,
      query: [
        ("fieldSelector", "metadata.name=\(rawValue)-\(suffix)"),
        ("labelSelector", "\(Self.manager.label)=\(Self.manager.name)"),
      ])
  }

  /// It reads first, because admission precedes "already exists". A policy could refuse the request, and at a
  /// cluster's start a webhook's pod does not run yet.
  private func createServiceIfMissing(_ client: KubeClient) async throws(APIStatus) {
    do throws(APIStatus) {
      _ = try await client.raw("GET", "\(Self.services)/\(rawValue)")
      return
    } catch {
      guard error.isNotFound else { throw error }
    }
    do throws(APIStatus) {
      _ = try await client.raw("POST", Self.services, body: service.encoded())
    } catch {
      guard error.reason == "AlreadyExists" else { throw error }
    }
  }

  private var ports: JSONValue {
    [["name": Self.portName, "protocol": "TCP", "port": .integer(Int64(port))]]
  }

  private var service: JSONValue {
    [
      "apiVersion": "v1", "kind": "Service",
      "metadata": ["name": .string(rawValue), "labels": ["app.kubernetes.io/name": .string(rawValue)]],
      "spec": ["clusterIP": "None", "ports": ports],
    ]
  }

  private func slice(_ addresses: [IPAddress], as suffix: String, node: JSONValue?) -> JSONValue {
    let labels: JSONValue = [
      "kubernetes.io/service-name": .string(rawValue), "service.kubernetes.io/headless": "",
      Self.manager.label: .string(Self.manager.name),
    ]
    var metadata: JSONValue = ["name": .string("\(rawValue)-\(suffix)"), "labels": labels]
    if let node {
      metadata["ownerReferences"] = [
        ["apiVersion": "v1", "kind": "Node", "name": .string(node.name), "uid": .string(node.uid)]
      ]
    }
    let endpoints = addresses.map { address -> JSONValue in
      ["addresses": [.string(address.text)], "conditions": ["ready": true]]
    }
    return [
      "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, "ports": ports,
      "addressType": addresses.first?.isIPv6 == true ? "IPv6" : "IPv4", "endpoints": .array(endpoints),
    ]
  }
}
