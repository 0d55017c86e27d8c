import KubeObject
import KubeTypes
import Testing
import VolumeManager

struct DriverListingTests {
  private let node: Node

  init() throws { node = try Node(yaml: "metadata: {name: n, uid: u, labels: {zone: a}}") }

  private func listing(id: String, limit: Int64 = 0) -> DriverListing {
    DriverListing(["d": .init(nodeID: id, topology: ["zone": "a"], maxVolumes: limit)])
  }

  @Test func aLimitChangesInPlaceAndAnIDInTwoSteps() throws {
    let first = try #require(listing(id: "x").next(after: nil, of: node))

    #expect(listing(id: "x").next(after: first, of: node) == nil)
    #expect(
      listing(id: "x", limit: 3).next(after: first, of: node)?.spec.drivers.first?.allocatable?.count == 3)
    let emptied = listing(id: "y").next(after: first, of: node)
    #expect(emptied?.spec.drivers.isEmpty == true)
    #expect(listing(id: "y").next(after: emptied, of: node)?.spec.drivers.map(\.nodeID) == ["y"])
  }

  @Test func aLabelWithAnotherValueIsACollision() {
    #expect(
      DriverListing.Entry(nodeID: "x", topology: ["zone": "b"], maxVolumes: 0).collision(with: node) != nil)
    #expect(
      DriverListing.Entry(nodeID: "x", topology: ["zone": "a"], maxVolumes: 0).collision(with: node) == nil)
  }
}
