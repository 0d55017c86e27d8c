internal import Catalog
internal import HostNetworking
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Keeps the switch of pod encryption from those who may only edit ConfigMaps, as with a cluster-wide `edit`.
///
/// Nodes follow one key of `kube-public/cluster-info` at once, and would send in clear until a master had restored it.
/// So a new value needs the right to update all Nodes. Without the key, nodes stay as they are.
struct PodEncryptionAccess: AdmissionPlugin {
  let authorizer: any Authorizer

  var resources: [GroupResource]? { [GroupResource(group: "", resource: "configmaps")] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    let key = PodEncryptionKey.name
    guard request.scope.namespace == "kube-public", let object, object.name == "cluster-info",
      let value = object["data"]?[key], value != request.old?["data"]?[key]
    else { return }
    var question = request.attributes
    (question.verb, question.resource, question.namespace, question.name) = ("update", "nodes", "", "")
    if await authorizer.allows(question) { return }
    throw request.forbidden(
      object,
      "\(key) decides whether pod traffic is encrypted, so this needs the right to update all nodes")
  }
}
