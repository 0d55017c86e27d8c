internal import Catalog
internal import Forwarding
internal import HTTP
internal import KubeObject
internal import KubeSchema
internal import Registry

/// Subresources that lead out of the server, to the node that a pod is on, or to what runs in the cluster.
struct ForwardedConnections: Sendable {
  let forwarder: Forwarder
  let reader: CachedObjectReader

  func respond(_ call: APICall, _ handler: ResourceHandler) async throws(APIStatus) -> WebResponse {
    let info = call.info
    var options = ConnectOptions(
      subresource: info.subresource, query: QueryItems(call.request.query, limit: .max).items, path: info.rest
    )
    // Reading a log is a GET, which admission never sees.
    if info.subresource != "log" {
      var object = try options.object()
      let connect = handler.writeCall(call, WriteOptions(), info.subresource)
      try await handler.registry.admit(&object, connect, isConnect: true)
      options.update(from: object)
    }
    if info.subresource == "proxy" {
      return try await proxy(call, handler.served.name.resource, options.path)
    }
    let pod = try await object("pods", info.namespace, info.name)
    let query = options.query
    func node(_ name: String) async throws(APIStatus) -> JSONValue { try await object("nodes", "", name) }
    switch info.subresource {
    case "log": return call.carried(log: try await forwarder.log(pod, query: query, node: node))
    case "exec": return try await forwarder.exec(call.request, pod, query: query, node: node)
    case "attach": return try await forwarder.attach(call.request, pod, query: query, node: node)
    case "portforward": return try await forwarder.portForward(call.request, pod, query: query, node: node)
    default: throw .noSuchPath
    }
  }

  private func proxy(_ call: APICall, _ resource: String, _ path: String) async throws(APIStatus)
    -> WebResponse
  {
    let info = call.info
    let backend: Backend
    switch resource {
    case "pods":
      let name = try ProxyName(info.name, kind: "pod")
      backend = try Backend.pod(name, try await object("pods", info.namespace, name.name))
    case "services":
      let name = try ProxyName(info.name, kind: "service")
      let service = try await object("services", info.namespace, name.name)
      let slices = try await reader.objects(
        GroupResource(group: "discovery.k8s.io", resource: "endpointslices"), namespace: info.namespace
      ).filter { $0.labels["kubernetes.io/service-name"]?.string == name.name }
      backend = try await Backend.service(name, service, slices: slices) { (pod) async throws(APIStatus) in
        try await reader.object(
          GroupResource(group: "", resource: "pods"), namespace: info.namespace, name: pod, isNewest: false)
      }
    default:
      let name = try ProxyName(info.name, kind: "node")
      backend = try await Backend.node(name, try await object("nodes", "", name.name), forwarder.options)
    }
    return try await forwarder.proxy(call.request, to: backend, path: path)
  }

  private func object(_ resource: String, _ namespace: String, _ name: String) async throws(APIStatus)
    -> JSONValue
  {
    let resource = GroupResource(group: "", resource: resource)
    guard let found = try await reader.object(resource, namespace: namespace, name: name, isNewest: true)
    else {
      throw .notFound(resource, name)
    }
    return found
  }
}
