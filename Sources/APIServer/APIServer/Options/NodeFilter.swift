internal import Catalog
internal import HTTP
internal import KubeObject
internal import KubeSchema
internal import WatchCache

/// Selects by the name of a node, which the watch cache has at hand for each pod, so that no object is decoded.
enum NodeFilter {
  private static let path = "spec.nodeName"
  private static let parameter = WellKnownParameter.nodeRange

  /// Takes the requirements on the node out of a selector of pods.
  static func move(from selector: inout FieldSelector, to scope: inout CacheScope) {
    let wanted = selector.requirements.filter { $0.path == path }.map {
      (Array($0.value.text.utf8), $0.isNegated)
    }
    guard !wanted.isEmpty else { return }
    scope.indexedField = selector.required(path).map { (path, $0) }
    scope.preselects = { pod in
      guard let node = pod.field(path) else { return true }
      return wanted.allSatisfy { name, isNegated in (node == name) != isNegated }
    }
    selector = FieldSelector(requirements: selector.requirements.filter { $0.path != path })
  }

  /// A watch with `tern.dev/nodeRange=FIRST,LAST` gets only the nodes with names in that range, or the pods on them.
  /// A shorter name comes first, so that `node-9,node-11` is three nodes. Upstream ignores the parameter, and its
  /// selectors can name only one node, where a process of simulated nodes has thousands.
  static func narrow(_ scope: inout CacheScope, of served: ServedResource, by query: QueryItems)
    throws(APIStatus)
  {
    guard let text = query[parameter] else { return }
    let (names, isPod) = (
      text.utf8.split(separator: UInt8(ascii: ",")).map { Array($0) }, served.kind.kind == "Pod"
    )
    guard names.count == 2, served.custom == nil, isPod || served.kind.kind == "Node" else {
      throw .badRequest(
        "\(parameter) takes two names of nodes, as in node-1,node-50, in a watch of pods or nodes")
    }
    let others = scope.preselects
    scope.preselects = { object in
      let node = isPod ? object.field(path)?[...] : object.key.split(separator: UInt8(ascii: "/")).last
      guard let node else { return true }
      return !precedes(node, names[0][...]) && !precedes(names[1][...], node) && others?(object) != false
    }
  }

  private static func precedes(_ one: ArraySlice<UInt8>, _ other: ArraySlice<UInt8>) -> Bool {
    one.count == other.count ? one.lexicographicallyPrecedes(other) : one.count < other.count
  }
}
