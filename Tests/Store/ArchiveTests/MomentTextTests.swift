import Foundation
import Testing

@testable import Archive

@Suite struct MomentTextTests {
  @Test(arguments: [
    "Fri Jan 15 08:00:00 UTC 2027", "Fri Jan 15 09:00:00 AM CET 2027\n", "Fri 15 Jan 2027 05:00:00 PM JST",
    "Fri Jan 15 12:00:00 AM -08 2027", "Fri, 15 Jan 2027 13:30:00 +0530", "2027-01-15T09:00:00+0100",
    "2027-01-15 08:00:00+00", "2027-01-15T09+01:00", "2027-01-15T08:00:00,000000000+00:00",
    "20270115T080000Z",
    "20270115T080000.000Z", "Fri 2027-01-15  8:00 utc", "2027-01-15 16:00:00 +0800 CST", "@1800000000",
    "1800000000.000", "2027/01/15 10:00 +02:00:00", "20270115 08:00Z",
  ])
  func `a moment is read as programs print it`(text: String) {
    #expect(Moment(text)?.milliseconds == 1_800_000_000_000)
  }

  @Test func `an abbreviation with several meanings has only the machine's own`() {
    let text = "Fri Jan 15 02:00:00 CST 2027"

    #expect(Moment(text) == nil)
    #expect(Moment(text, localZones: ["CST": "-0600"])?.milliseconds == 1_800_000_000_000)
  }

  @Test(arguments: [
    "Sat Jan 15 08:00:00 UTC 2027", "Jan 15 08:00:00 UTC", "01/02/2027 08:00 UTC", "2027-01-15 UTC",
    "2027-01-15 13:00 PM UTC", "2027-01-15 08:00 UTC+1", "2027-01-15 08:00 UTC CET", "2027011508", "@", "+",
    "2027-01-15 08:0 UTC", "2027-01-15TZ", "180000000", "+800000000", "1800000000.", "202701015T08Z",
    "2027-01 08:00Z",
    "2026 2027-01-15T08Z", "Feb 2027-01-15T08Z", "16 2027-01-15T08Z", "2027-01-15T08Z 09:00",
    "CET 2027-01-15T08Z",
    "2027-01-15T08:00:00:00Z", "2027-01-15T008:00Z", "2027-01-15T:08Z", "2027-01-15T08+01:00:30",
    "9999-12-31T23:00-01",
  ])
  func `nothing is guessed`(text: String) {
    #expect(Moment(text) == nil)
  }

  @Test(arguments: [
    ("1970-1-1 0:00Z", "1970-01-01T00:00:00.000Z"), ("@1800000000.25", "2027-01-15T08:00:00.250Z"),
    ("9999-12-31T23:59:59.999Z", "9999-12-31T23:59:59.999Z"),
  ])
  func `JSON has a moment in UTC, to the millisecond`(text: String, expected: String) throws {
    #expect(try JSONDecoder().decode(String.self, from: JSONEncoder().encode(Moment(text))) == expected)
  }

  @Test(arguments: [100, 101]) func `a text has at most 100 bytes`(count: Int) {
    let text = "@1800000000." + String(repeating: "0", count: count - 12)

    #expect((Moment(text) != nil) == (count == 100))
  }
}
