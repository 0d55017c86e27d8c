internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Which tokens a kubelet gets: those of pods on its node, for whom the pod says that they are.
struct NodeTokens {
  private static let volumes = GroupResource.core("persistentvolumes")
  private static let drivers = GroupResource(group: "storage.k8s.io", resource: "csidrivers")

  let reader: any ObjectReader
  let authorizer: any Authorizer
  let node: String

  /// `tokenRequest` is what is sent to `serviceaccounts/NAME/token`. Why it is refused; nil where it isn't.
  func obstacle(_ tokenRequest: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) -> String? {
    guard request.operation == .create, request.scope.subresource == "token" else { return nil }
    guard let bound = tokenRequest.optionalValue(at: "spec", "boundObjectRef"), bound.apiVersion == "v1",
      bound.kind == "Pod",
      !bound.string(at: "name").isEmpty
    else { return "node requested token not bound to a pod" }
    let uid = bound.string(at: "uid")
    guard !uid.isEmpty else { return "node requested token with a pod binding without a uid" }
    let pod = try await pod(bound.string(at: "name"), uid, request.scope.namespace)
    guard exactly(uid, pod.uid) else {
      return
        "the UID in the bound object reference (\(uid)) does not match the UID in record. The object might "
        + "have been deleted and then recreated"
    }
    guard exactly(pod.string(at: "spec", "nodeName"), node) else {
      return "node requested token bound to a pod scheduled on a different node"
    }
    let audiences = tokenRequest.strings(at: "spec", "audiences")
    guard audiences.count < 2 else { return "node may only request 0 or 1 audiences" }
    let audience = audiences.first ?? ""
    if try await mentions(pod, audience) { return nil }
    let question = RequestAttributes(
      user: request.user, verb: "request-serviceaccounts-token-audience", version: "v1", resource: audience,
      namespace: request.scope.namespace, name: request.scope.name)
    if case .allow = try await authorizer.authorize(question) { return nil }
    return
      "audience \(goQuoted(audience)) not found in pod spec volume, \(request.user.name) is not authorized to "
      + "request tokens for this audience"
  }

  /// A kubelet asks as soon as it has heard of its pod, which may be before this replica has.
  private func pod(_ name: String, _ uid: String, _ namespace: String) async throws(APIStatus) -> JSONValue {
    let known = try await reader.object(.pods, namespace: namespace, name: name, isNewest: false)
    if let known, exactly(known.uid, uid), exactly(known.string(at: "spec", "nodeName"), node) {
      return known
    }
    let newest = try await reader.object(.pods, namespace: namespace, name: name, isNewest: true)
    guard let newest else { throw .notFound(.pods, name) }
    return newest
  }

  /// Whether one of the pod's volumes needs a token for that audience.
  private func mentions(_ pod: JSONValue, _ audience: String) async throws(APIStatus) -> Bool {
    for volume in pod.array(at: "spec", "volumes") {
      let projects = volume.array(at: "projected", "sources").contains { source in
        source.hasValue(at: "serviceAccountToken")
          && exactly(source.string(at: "serviceAccountToken", "audience"), audience)
      }
      if projects { return true }
      let driver = try await driver(of: volume, pod)
      guard !driver.isEmpty else { continue }
      let found = try await reader.object(Self.drivers, namespace: "", name: driver, isNewest: false)
      let asks = found?.array(at: "spec", "tokenRequests").contains {
        exactly($0.string(at: "audience"), audience)
      }
      if asks == true { return true }
    }
    return false
  }

  /// The CSI driver of a volume, also of one that comes by a claim; empty where there is none.
  private func driver(of volume: JSONValue, _ pod: JSONValue) async throws(APIStatus) -> String {
    if volume.hasValue(at: "csi") { return volume.string(at: "csi", "driver") }
    var name = volume.string(at: "persistentVolumeClaim", "claimName")
    if volume.hasValue(at: "ephemeral") { name = "\(pod.name)-\(volume.string(at: "name"))" }
    guard !name.isEmpty else { return "" }
    let claim = try await reader.object(.claims, namespace: pod.namespace, name: name, isNewest: false)
    guard let bound = claim?.string(at: "spec", "volumeName"), !bound.isEmpty else { return "" }
    let there = try await reader.object(Self.volumes, namespace: "", name: bound, isNewest: false)
    return there?.string(at: "spec", "csi", "driver") ?? ""
  }
}
