import Testing

@testable import Checkers

@Suite struct APIHistoryReaderTests {
  private func read(_ lines: String...) throws(HistoryError) -> APIHistory? {
    try APIHistoryReader.read(Array(lines.joined(separator: "\n").utf8))
  }

  @Test func `operations and watches are read`() throws {
    let item = #"{"name":"a","uid":"u","rev":3,"value":"v"}"#

    let history = try read(
      #"{"t":"api","rev":2}"#,
      #"{"t":"op","id":1,"invoked":4,"returned":5,"verb":"delete","name":"a","if":3,"failed":"Conflict"}"#,
      #"{"t":"op","id":2,"invoked":4,"returned":5,"verb":"list","pages":[{"rev":3,"items":[\#(item)]}]}"#,
      #"{"t":"watch","id":7,"after":2,"events":[{"at":6,"type":"ADDED","object":\#(item)}]}"#, "")

    let object = APIHistory.Object(name: "a", uid: "u", revision: 3, value: "v")
    let pages = APIHistory.Outcome.pages([.init(revision: 3, objects: [object])], isComplete: false)
    let operations: [APIHistory.Operation] = [
      .init(id: 1, invoked: 4, returned: 5, .delete("a", ifRevision: 3), .failed(.conflict)),
      .init(id: 2, invoked: 4, returned: 5, .list(isConsistent: true), pages),
    ]
    let watch = APIHistory.Watch(id: 7, after: 2, events: [.init(received: 6, .added, object)])
    #expect(history == APIHistory(start: 2, operations: operations, watches: [watch]))
  }

  @Test func `a history of the store is left to its own reader`() throws {
    #expect(try read(#"{"t":"start","rev":1}"#) == nil)
  }

  @Test(arguments: [
    "nonsense", #"{"t":"api","rev":3}"#, #"{"t":"op","id":1,"invoked":4,"returned":5,"verb":"apply"}"#,
    #"{"t":"op","id":1,"invoked":4,"returned":3,"verb":"list"}"#,
    #"{"t":"op","id":1,"invoked":4,"returned":5,"verb":"list","deleted":"u"}"#,
  ])
  func `a bad line is refused with its number`(line: String) {
    let error = #expect(throws: HistoryError.self) { try read(#"{"t":"api","rev":2}"#, line) }
    #expect(error?.line == 2)
  }
}
