internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import WebhookClient

extension CachedObjectReader: EndpointSliceReader {
  func slices(in namespace: String, _ selector: LabelSelector) async throws(APIStatus) -> [JSONValue] {
    let kind = GroupVersionKind(group: "discovery.k8s.io", version: "v1", kind: "EndpointSlice")
    guard let served = resource(of: kind) else { return [] }
    return try await parameters(ObjectScope(served, namespace: namespace), selector)
  }
}
