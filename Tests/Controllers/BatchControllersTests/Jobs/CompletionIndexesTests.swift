import KubeObject
import Testing

@testable import BatchControllers

@Suite("Completion indexes")
struct CompletionIndexesTests {
  @Test(
    "text is normalized, and what is malformed or too large is left out",
    arguments: [
      ("", ""), ("0,1", "0,1"), ("0,1,2,4", "0-2,4"), ("7-20,3", "3,7-9"), ("1-5,2-3,6", "1-6"),
      ("x,5-2,-1,1-2-3,4,12,0-99999999999999999999", "4"), ("8-9223372036854775807", "8,9"),
    ])
  func parsing(_ text: String, _ expected: String) {
    #expect(CompletionIndexes(text, below: 10).description == expected)
  }

  @Test("the gaps are found without visiting every index")
  func gaps() {
    let limit = Int(Int32.max)
    let indexes = CompletionIndexes("1,3-2000000000", below: limit)

    #expect(indexes.firstMissing(3, below: limit) == [0, 2, 2_000_000_001])
    #expect(indexes.firstMissing(5, below: 4) == [0, 2])
    #expect(indexes.contains(77) && !indexes.contains(2))
    #expect(indexes.count(sharedWith: CompletionIndexes([0, 1, 2, 3])) == 2)
  }

  @Test("the back-off doubles up to ten minutes")
  func backoff() {
    let ends = [1, 2, 6, 7, 1000].map { FailureBackoff.end(after: $0, lastAt: Timestamp(seconds: 0)).seconds }
    #expect(ends == [10, 20, 320, 600, 600])
  }
}
