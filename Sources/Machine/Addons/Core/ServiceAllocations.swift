internal import KubeObject

/// The node ports and cluster IPs of some Services. The API gives each of them to only one Service at a time.
struct ServiceAllocations {
  private let values: [JSONValue]

  /// Objects of other kinds have none.
  init(of objects: [JSONValue]) {
    values = objects.filter { ObjectReference($0).isService }.flatMap { service -> [JSONValue] in
      let spec = service.value(at: "spec")
      let ports =
        spec.array(at: "ports").map { $0.value(at: "nodePort") } + [spec.value(at: "healthCheckNodePort")]
      let addresses = spec.array(at: "clusterIPs") + [spec.value(at: "clusterIP")]
      return ports.filter { $0.int ?? 0 > 0 } + addresses.filter { IPAddress($0.string ?? "") != nil }
    }
  }

  func areWanted(by service: JSONValue) -> Bool {
    ServiceAllocations(of: [service]).values.contains(where: values.contains)
  }

  /// Returns the Service without its requests for these allocations.
  func removed(from service: JSONValue) -> JSONValue {
    func remove(_ field: String, from object: inout JSONValue) {
      let value = object.value(at: field)
      if (value.array ?? [value]).contains(where: values.contains) { object[field] = nil }
    }
    var service = service
    service.updateIfPresent("spec") { spec in
      for field in ["healthCheckNodePort", "clusterIP", "clusterIPs"] { remove(field, from: &spec) }
      spec.updateEach("ports") { remove("nodePort", from: &$0) }
    }
    return service
  }
}
