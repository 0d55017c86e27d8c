import Testing

@testable import Member

@Suite struct `The unsent bytes of a link` {
  @Test func `are tracked by one write for those before it`() {
    var unsent = UnsentBytes()

    let tracked = [100, 600_000, 600_000, 100, 2_000_000].map { unsent.add($0) }

    #expect(tracked == [nil, nil, 1_200_100, nil, 2_000_100])
  }

  @Test(arguments: [(false, 1024), (true, nil)] as [(Bool, Int?)])
  func `reach the limit only if the peer does not read`(reads: Bool, expected: Int?) {
    var unsent = UnsentBytes()

    let firstFull = (1...4096).first { _ in
      if let tracked = unsent.add(256 << 10), reads { unsent.remove(tracked) }
      return unsent.isFull
    }

    #expect(firstFull == expected)
  }
}
