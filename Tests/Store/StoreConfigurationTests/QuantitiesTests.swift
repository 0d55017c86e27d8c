import Testing

@testable import StoreConfiguration

@Suite struct QuantitiesTests {
  @Test(arguments: [
    ("20ms", 20_000), ("1.5s", 1_500_000), (".5s", 500_000), ("5m0s", 300_000_000), ("1h 30m", 5_400_000_000),
    ("0.3s", 300_000), ("30 s", 30_000_000), ("7d", 604_800_000_000), ("2\u{B5}s", 2), ("3000ns", 3),
    ("0s", 0),
  ])
  func `durations are exact`(text: String, microseconds: Int) {
    #expect(Quantities.duration(text) == .microseconds(microseconds))
  }

  @Test(arguments: [
    "", "s", "5", "-1s", "1,5s", "1.2.3s", ".s", "1m30", "1M", "1e3s", "9999999999999999m",
    "99999999999999999999d",
  ])
  func `other text is not a duration`(text: String) {
    #expect(Quantities.duration(text) == nil)
  }

  @Test(arguments: [
    ("4MB", 4_000_000), ("4M", 4_000_000), ("4mb", 4_000_000), ("4MiB", 4_194_304), ("4Mi", 4_194_304),
    ("1.5 GiB", 1_610_612_736), ("256kB", 256_000), ("4096", 4096), ("7B", 7), ("1TiB", 1_099_511_627_776),
  ])
  func `sizes are decimal unless the unit has an i`(text: String, bytes: Int) {
    #expect(Quantities.size(text) == bytes)
  }

  @Test(arguments: [
    "", "MB", "-4MB", "4,5MB", "4MB 2kB", "4 megs", "9999999999999GiB", "99999999999999999999B",
    "99999999999999999999TiB",
  ])
  func `other text is not a size`(text: String) {
    #expect(Quantities.size(text) == nil)
  }
}
