package import KubeObject

extension Backend {
  /// What `pods/NAME/proxy` leads to: the port that is named, or the first that a container has.
  package static func pod(_ name: ProxyName, _ pod: JSONValue) throws(APIStatus) -> Backend {
    var port = try name.portNumber()
    if name.port.isEmpty {
      let ports = (pod.at("spec", "containers")?.array ?? []).lazy.compactMap {
        $0["ports"]?.array?.first?["containerPort"]?.int
      }
      port = ports.first ?? port
    }
    let address = pod.at("status", "podIPs")?.array?.first?["ip"]?.string ?? pod.at("status", "podIP")?.string
    guard let address = address.flatMap(proxyable) else { throw .badRequest("address not allowed") }
    return Backend(secure: name.isSecure, host: address, port: port)
  }

  /// What `services/NAME/proxy` leads to: one of the pods behind the service, by chance. `slices` are the
  /// service's EndpointSlices; `pod` reads a pod of the service's namespace. Throws 503 where there is none.
  package static func service(
    _ name: ProxyName, _ service: JSONValue, slices: [JSONValue],
    pod: (String) async throws(APIStatus) -> JSONValue?
  ) async throws(APIStatus) -> Backend {
    var wanted = name.port
    if let number = Int(name.port) {
      let port = (service.at("spec", "ports")?.array ?? []).first { $0["port"]?.int == number }
      guard let port else {
        throw .serviceUnavailable("no service port \(number) found for service \(goQuoted(name.name))")
      }
      wanted = port["name"]?.string ?? ""
    }
    for candidate in candidates(slices, port: wanted).shuffled() {
      // Endpoints are written by users too: the API server talks to nothing but a pod's own address.
      guard candidate.namespace == service.namespace, let host = proxyable(candidate.host),
        let found = try await pod(candidate.pod)
      else { continue }
      let own = (found.at("status", "podIPs")?.array ?? []).compactMap { $0["ip"]?.string }
      guard own.contains(candidate.host) || found.at("status", "podIP")?.string == candidate.host else {
        continue
      }
      return Backend(secure: name.isSecure, host: host, port: candidate.port)
    }
    throw .serviceUnavailable("no endpoints available for service \(goQuoted(name.name))")
  }

  private struct Candidate {
    var host: String
    var port: Int
    var pod: String
    var namespace: String
  }

  private static func candidates(_ slices: [JSONValue], port name: String) -> [Candidate] {
    var found: [Candidate] = []
    for slice in slices where slice["addressType"]?.string != "FQDN" {
      let port = (slice["ports"]?.array ?? []).first { ($0["name"]?.string ?? "") == name }
      guard let number = port?["port"]?.int, (1...65535).contains(number) else { continue }
      for endpoint in slice["endpoints"]?.array ?? []
      where endpoint.at("conditions", "ready")?.bool != false {
        guard let address = endpoint["addresses"]?.array?.first?.string,
          endpoint.at("targetRef", "kind")?.string == "Pod",
          let pod = endpoint.at("targetRef", "name")?.string
        else { continue }
        let namespace = endpoint.at("targetRef", "namespace")?.string ?? ""
        found.append(Candidate(host: address, port: number, pod: pod, namespace: namespace))
      }
    }
    return found
  }
}
