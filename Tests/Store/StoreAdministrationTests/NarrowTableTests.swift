import Reporting
import Testing

@testable import StoreAdministration

@Suite struct NarrowTableTests {
  @Test func `a column that does not fit goes below, beside the names`() {
    let (peer, client) = (String(repeating: "p", count: 40), String(repeating: "c", count: 40))
    var table = NarrowTable([("NAME", .left), ("PEER", .left), ("CLIENT", .left)])
    table.add(["a", peer, client])

    #expect(table.text() == "NAME  PEER\na     \(peer)\n\nNAME  CLIENT\na     \(client)")
  }
}
