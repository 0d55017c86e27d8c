import HTTP
import KubeObject
import Testing

@testable import KubeletServer

struct LogFormatterTests {
  private let log = """
    2026-01-02T03:04:05.5Z stdout F one two three
    2026-01-02T03:04:06Z stderr P par
    2026-01-02T03:04:07Z stderr F tial
    not a record at all
    \(String(repeating: "x", count: 200)) stdout F hidden

    2026-01-02T04:04:08.123456789+01:00 stdout F\u{20}
    2026-01-02T03:04:09Z stdout P no end

    """

  @Test(
    "given options, when a log arrives in pieces of any size, then the output is the same",
    arguments: [
      ("", "one two three\npartial\n\nno end"),
      ("stream=Stderr", "partial\n"),
      ("limitBytes=16", "one two three\npa"),
      ("sinceTime=2026-01-02T03:04:08Z", "\nno end"),
      ("sinceSeconds=1", "no end"),
      (
        "timestamps=true",
        """
        2026-01-02T03:04:05.500000000Z one two three
        2026-01-02T03:04:06.000000000Z partial
        2026-01-02T04:04:08.123456789+01:00\u{20}
        2026-01-02T03:04:09.000000000Z no end
        """
      ),
    ])
  func options(query: String, expected: String) throws {
    let now = try #require(Timestamp(rfc3339: "2026-01-02T03:04:10Z"))
    let bytes = Array(log.utf8)
    for size in [1, 2, 7, 31, 100, bytes.count] {
      var formatter = LogFormatter(try LogOptions(QueryItems(query), now: now))
      let output = stride(from: 0, to: bytes.count, by: size).flatMap {
        formatter.format(Array(bytes[$0...].prefix(size)))
      }
      #expect(text(output) == expected)
    }
  }

  @Test(
    "given invalid options, when they are parsed, then they are refused",
    arguments: [
      ("tailLines=x", 400), ("sinceTime=today", 400), ("tailLines=-1", 422), ("limitBytes=0", 422),
      ("sinceSeconds=0", 422), ("sinceSeconds=1&sinceTime=2026-01-02T03:04:08Z", 422), ("stream=Other", 422),
      ("stream=Stdout&tail=1", 422),
    ])
  func invalid(query: String, status: Int) {
    let failure = #expect(throws: RequestFailure.self) {
      try LogOptions(QueryItems(query), now: Timestamp(seconds: 0))
    }
    #expect(failure?.status == status)
  }
}
