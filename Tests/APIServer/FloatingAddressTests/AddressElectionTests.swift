import Bytes
import FailureDetection
import KubeObject
import Testing

@testable import FloatingAddress

@Suite struct AddressElectionTests {
  private static let seeds: Range<UInt64> = 0..<5

  @Test(arguments: seeds)
  func `at rest one balancer holds the address, and nothing is written, even with lost packets`(seed: UInt64)
  {
    var link = SimulatedLink(seed: seed)
    link.loss = 20

    link.run(for: .seconds(30))

    #expect(link.holders.count == 1 && link.takeovers == 1 && link.record.revision == 1)
    #expect(!link.events.contains(.conflict))
  }

  @Test(arguments: seeds)
  func `a holder that is cut off is replaced, releases the address, and does not take it back`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.machines[first].isCutOff = true

    let isReplaced = link.run(for: .milliseconds(2200)) { $0.holders.count == 2 }
    let isReleased = link.run(for: AddressElection.lease) { !$0.holders.contains(first) }
    link.run(for: .seconds(5))
    link.machines[first].isCutOff = false
    link.run(for: .seconds(5))
    #expect(isReplaced && isReleased && link.machines[first].resets == 1)
    #expect(link.holders.count == 1 && link.takeovers == 2)
  }

  @Test(arguments: seeds, [true, false])
  func `pauses of any machine move nothing, even if the store is slow to return`(seed: UInt64, isFrozen: Bool)
  {
    var link = SimulatedLink(seed: seed)
    let holders = link.holders

    for round in 0..<15 {
      let index = round % 3
      (link.machines[index].isCutOff, link.machines[index].isFrozen) = (true, isFrozen)
      link.hasQuorum = round.isMultiple(of: 2)
      link.run(for: .milliseconds(400 + round / 3 * 300))
      (link.machines[index].isCutOff, link.machines[index].isFrozen) = (false, false)
      link.run(for: .milliseconds(1500))
      link.hasQuorum = true
      link.run(for: .milliseconds(1000 + link.random.next() % 500))
    }

    #expect(link.holders == holders && link.takeovers == 1)
  }

  @Test(arguments: seeds) func `a holder whose process has ended is replaced before the cut`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)

    link.machines[link.holders[0]].hasExited = true
    link.run(for: .milliseconds(1200))

    #expect(link.takeovers == 2)
  }

  @Test(arguments: seeds) func `a holder whose lease expires keeps its connections if nobody replaces it`(
    seed: UInt64
  ) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    for index in 0..<3 { link.machines[index].isFrozen = true }
    link.run(for: .seconds(4))
    for index in 0..<3 { link.machines[index].isFrozen = false }
    link.run(for: .seconds(6))

    #expect(link.events.contains(.released(.expired)))
    #expect(link.holders == [first] && link.machines[first].resets == 0)
  }

  @Test(arguments: seeds) func `a short reset timeout moves the address early`(seed: UInt64) {
    var link = SimulatedLink(seed: seed, bounds: FailureDetector.Bounds(cut: .milliseconds(200)))

    link.machines[link.holders[0]].isCutOff = true
    link.run(for: .milliseconds(350))

    #expect(link.takeovers == 2)
  }

  @Test(arguments: seeds, [300, 700, 2000, 6000])
  func `a standby that was cut off does not take the address when it returns`(seed: UInt64, milliseconds: Int)
  {
    var link = SimulatedLink(seed: seed)
    let standby = (link.holders[0] + 1) % 3

    link.machines[standby].isCutOff = true
    link.run(for: .milliseconds(milliseconds))
    link.machines[standby].isCutOff = false
    link.run(for: .seconds(4))

    #expect(link.takeovers == 1 && link.record.revision == 1)
  }

  @Test(arguments: seeds) func `one broken link moves nothing`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.brokenLinks = [[first, (first + 1) % 3]]
    link.run(for: .seconds(10))

    #expect(link.holders == [first] && link.takeovers == 1)
  }

  @Test(arguments: seeds) func `a firewall between the balancers moves the address at most once`(seed: UInt64)
  {
    var link = SimulatedLink(seed: seed)

    link.dropsDatagrams = true
    link.run(for: .seconds(15))

    #expect(link.holders.count == 1 && link.takeovers <= 2 && link.events.contains(.conflict))
  }

  @Test(arguments: seeds) func `a holder's short stall is tolerated, and a long one is not`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.machines[first].isFrozen = true
    link.run(for: .milliseconds(1800))
    link.machines[first].isFrozen = false
    link.run(for: .seconds(2))
    #expect(link.takeovers == 1)

    link.machines[first].isFrozen = true
    link.run(for: .milliseconds(2200))
    #expect(link.takeovers == 2)
    link.machines[first].isFrozen = false
    link.run(for: .milliseconds(200))
    #expect(link.holders.count == 1 && link.holders != [first])
  }

  @Test(arguments: seeds) func `a holder that stops hands over without a gap`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.handle(.stop, first)

    let hasGap = link.run(for: .milliseconds(200)) { $0.holders.isEmpty }
    #expect(!hasGap && link.machines[first].hasExited)
    #expect(link.holders.count == 1 && link.holders != [first])
  }

  @Test(arguments: seeds)
  func `a holder without an API server is replaced only by a standby that has one`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]
    for index in 0..<3 { link.machines[index].hasReadyServer = false }
    link.run(for: .seconds(5))
    #expect(link.holders == [first])

    link.machines[(first + 2) % 3].hasReadyServer = true
    link.run(for: .seconds(3))

    #expect(link.holders == [(first + 2) % 3])
  }

  @Test(arguments: seeds) func `the holder keeps the address through a loss of the quorum`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.hasQuorum = false
    let movedDuring = link.run(for: .seconds(10)) { $0.holders != [first] }
    link.hasQuorum = true
    let movedAfter = link.run(for: .seconds(5)) { $0.holders != [first] }

    #expect(!movedDuring && !movedAfter)
    #expect(link.events.suffix(2) == [.continuing(isProvisional: true), .continuing(isProvisional: false)])
  }

  @Test(arguments: seeds) func `without a quorum a machine on the link takes the address`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.hasQuorum = false
    link.machines[first].isCutOff = true
    link.run(for: .seconds(15))

    #expect(link.holders.count == 1 && link.holders != [first])
    #expect(link.events.contains(.holding(.provisional)))
  }

  @Test(arguments: seeds) func `a store that refuses writes does not leave the address vacant`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    let first = link.holders[0]

    link.isOutOfSpace = true
    link.machines[first].isCutOff = true
    link.run(for: .seconds(15))
    #expect(link.holders.count == 1 && link.holders != [first])

    link.isOutOfSpace = false
    link.run(for: .seconds(6))
    #expect(link.holders.map { SimulatedLink.addresses[$0] } == [link.record.holder])
  }

  @Test func `a response that was overtaken is ignored, but a restored store is believed`() {
    let (own, other) = (SimulatedLink.addresses[0], SimulatedLink.addresses[1])
    var election = SimulatedLink(seed: 0).machines[0].election
    _ = election.handle(.record(.init(revision: 9, holder: other), askedAt: .seconds(200)), at: .seconds(201))
    let old = AddressRecord(revision: 5, holder: own)

    _ = election.handle(.record(old, askedAt: .seconds(200.5)), at: .seconds(202))
    #expect(!election.isHolding)
    _ = election.handle(.record(old, askedAt: .seconds(202)), at: .seconds(203))
    #expect(election.isHolding)
  }

  @Test(arguments: UInt64(0)..<20)
  func `under random faults two holders on the link are brief, and one remains`(seed: UInt64) {
    var link = SimulatedLink(seed: seed)
    var lastSingleAt = link.now

    for _ in 0..<25 {
      let (index, draw) = (Int(link.random.next() % 3), link.random.next())
      switch link.random.next() % 8 {
      case 0: link.machines[index].isCutOff = true
      case 1: link.machines[index].isFrozen = true
      case 2: link.hasQuorum.toggle()
      case 3: link.loss = draw % 25
      default: (link.machines[index].isCutOff, link.machines[index].isFrozen) = (false, false)
      }
      let isOverlong = link.run(for: .milliseconds(draw % 3000)) { link in
        if link.holders.count <= 1 { lastSingleAt = link.now }
        return link.now - max(lastSingleAt, link.swappedAt) > AddressElection.lease
      }
      #expect(!isOverlong, "holders \(link.holders) at \(link.now)")
    }
    (link.hasQuorum, link.loss) = (true, 0)
    for index in 0..<3 { (link.machines[index].isCutOff, link.machines[index].isFrozen) = (false, false) }
    link.run(for: .seconds(6))

    #expect(link.holders.map { SimulatedLink.addresses[$0] } == [link.record.holder])
  }
}
