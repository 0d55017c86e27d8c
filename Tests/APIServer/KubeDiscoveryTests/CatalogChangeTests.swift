import Catalog
import KubeSchema
import Testing

@Suite struct CatalogChangeTests {
  @Test func `resources that leave and return take their old places, and the others stay the same objects`() {
    func listed(_ catalog: ServedCatalog) -> [ServedResource] {
      catalog.groups.flatMap(\.versions).flatMap(\.resources)
    }
    let original = Served().catalog
    let moved = listed(original).filter { $0.name.group == "autoscaling" || $0.name.resource == "pods" }
    var catalog = original

    for resource in moved { catalog.remove(resource.name) }
    #expect(catalog.group("autoscaling") == nil && catalog.identity !== original.identity)
    #expect(moved.allSatisfy { catalog.resource($0.name) == nil && catalog.resource(of: $0.kind) == nil })
    for resource in moved.reversed() { catalog.insert(resource) }

    #expect(listed(catalog).map(ObjectIdentifier.init) == listed(original).map(ObjectIdentifier.init))
  }
}
