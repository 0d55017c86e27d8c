import Testing

@testable import FailoverTest

struct WriteCheckTests {
  private typealias Write = WriteCheck.Write

  @Test func `each write is confirmed by the next, which returns it`() {
    var check = WriteCheck()

    let first = check.acknowledged(at: 10, replacing: nil)
    let second = check.acknowledged(at: 20, replacing: Write(number: 1, revision: 10))

    #expect(first == .nothingToCheck && second == .confirmed)
    #expect(check.unchecked == Write(number: 2, revision: 20) && check.nextNumber == 3)
  }

  @Test func `any other previous value casts doubt on the last write`() {
    for previous in [nil, Write(number: 1, revision: 11), Write(number: 2, revision: 10)] {
      var check = WriteCheck()
      _ = check.acknowledged(at: 10, replacing: nil)

      let result = check.acknowledged(at: 20, replacing: previous)

      #expect(result == .doubtful(Write(number: 1, revision: 10)))
    }
  }

  @Test func `the value that is left says how many writes are lost`() {
    let write = Write(number: 7, revision: 90)

    #expect(WriteCheck.lost(write, replacedBy: Write(number: 4, revision: 60)) == 3)
    #expect(WriteCheck.lost(write, replacedBy: nil) == 7)
    #expect(WriteCheck.lost(write, replacedBy: Write(number: 8, revision: 90)) == 1)
  }
}
