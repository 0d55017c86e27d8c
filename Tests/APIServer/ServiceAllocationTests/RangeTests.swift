import KubeObject
import Testing

@testable import ServiceAllocation

@Suite struct RangeTests {
  @Test func `A range gives its own address to nobody, and last what is kept for others`() throws {
    let range = try #require(AddressRange("10.0.0.0/26"))
    let all = range.candidates(random: 77).map(\.text)

    #expect(all.count == 62 && Set(all).count == 62)
    #expect(Set(all.suffix(16)) == Set((1...16).map { "10.0.0.\($0)" }))
    #expect(!range.contains(IPAddress("10.0.0.63")!) && !range.contains(IPAddress("10.0.0.0")!))
    #expect(AddressRange("fd00::/64")?.contains(IPAddress("fd00::ffff:1")!) == true)
    for wrong in ["10.0.0.0", "10.0.0.0/33", "10.0.0.0/32", "x/8", "10.0.0.0/-1"] {
      #expect(AddressRange(wrong) == nil)
    }
  }

  @Test func `Ports are kept as one large number, the first port its lowest bit`() throws {
    var ports = PortBitmap(30000...32767)
    #expect(ports.take(30000) && ports.take(30009) && !ports.take(30009) && !ports.take(29999))
    #expect(ports.bytes == [0x02, 0x01])
    #expect(PortBitmap(30000...32767, range: "30000-32767", bytes: [2, 1]) == ports)
    #expect(PortBitmap(30000...32767, range: "30000-32766", bytes: [2, 1]) == nil)
    #expect(PortBitmap(30000...30007, range: "30000-30007", bytes: [2, 1]) == nil)
    let any = ports.takeAny(random: 5) ?? 0
    #expect(any >= 30086)
  }
}
