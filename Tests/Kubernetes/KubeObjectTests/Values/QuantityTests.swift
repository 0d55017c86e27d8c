import Testing

@testable import KubeObject

@Suite("Quantities")
struct QuantityTests {
  @Test(
    "each text becomes the one that Kubernetes returns",
    arguments: [
      ("0", "0"), ("1000m", "1"), ("1500m", "1500m"), ("0.5", "500m"), ("1024Mi", "1Gi"), ("1Gi", "1Gi"),
      ("1.5Gi", "1536Mi"), ("1000", "1k"), ("12e6", "12e6"), ("12E6", "12E6"), ("1e3", "1e3"),
      ("100k", "100k"),
      ("0.1Gi", "107374182400m"), ("512", "512"), ("1023Ki", "1023Ki"), ("0.5Ki", "512"), ("1n", "1n"),
      ("0.1n", "1n"), ("-1.1n", "-2n"), ("+5", "+5"), (".5", "500m"), ("5.", "5."), ("1E", "1E"),
      ("2Ei", "2Ei"),
      ("1u", "1u"), ("1234567", "1234567"), ("1100000", "1100k"), ("-3Mi", "-3Mi"),
      ("99999999999999999999", "99999999999999999999"), ("16Ei", "9223372036854775807"), ("1e100", "10e99"),
      ("1.500", "1.500"), ("0.500", "500m"), ("+8Ki", "8Ki"), ("1000E", "1e21"), ("1e-100", "1e-9"),
      ("Mi", "0"), ("+", "0"), (".", "0"), ("e3", "0"), ("0.000000000000000001Ei", "1152921505n"),
      ("0.0000000000001", "1n"), ("0Ki", "0"),
    ])
  func canonical(_ text: String, _ canonical: String) throws {
    #expect(try #require(Quantity(text)).canonical == canonical)
  }

  @Test(
    "what is no quantity is refused",
    arguments: ["", "x", "1x", "1 Gi", "1.2.3", "--1", "1ki", "1e", "Ei", "1Mi ", "１", "1e9999999", "1K"])
  func refused(_ text: String) { #expect(Quantity(text) == nil) }

  @Test func `the plain form is parsed as the general grammar parses it`() {
    let numbers = [
      "", "0", "01", "1", "7", "64", "999", "1000", "1024", "1500", "1048576", "999999999", "1000000001",
    ]
    let suffixes = ["", "m", "mi", "k", "ki", "K", "Ki", "M", "Mi", "G", "Gi", "Ti", "i", "Gii", "e3", ".5"]
    let differing = numbers.flatMap { number in suffixes.map { number + $0 } }.filter { text in
      let (parsed, general) = (Quantity(text), (try? QuantitySyntax(text)).map { Quantity($0, text) })
      return parsed != general || parsed?.canonical != general?.canonical || parsed?.format != general?.format
    }
    #expect(differing.isEmpty)
  }

  @Test func `amounts beyond 64 bits keep their order and their sums`() throws {
    let ascending = try [
      "-1e100", "-1e40", "-1", "0", "1n", "9223372036854775808", "1e28", "1e40", "2e40", "1e100",
    ]
    .map { try #require(Quantity($0)) }

    #expect(zip(ascending, ascending.dropFirst()).allSatisfy { $0 < $1 })
    #expect(ascending[7] + ascending[7] == ascending[8] && (ascending[9] - ascending[9]).isZero)
    #expect(Quantity("1e40") == Quantity("10000000000000000000000E"))
  }

  @Test func `decoding trims spaces and names the fault`() throws {
    #expect(try Quantity(decoding: " 1Gi ").canonical == "1Gi")
    #expect(throws: QuantityError.suffix) { try Quantity(decoding: "1K") }
    #expect(throws: QuantityError.format) { try Quantity(decoding: "1GB") }
  }

  @Test("amounts compare and add, however they are written")
  func arithmetic() throws {
    let gibi = try #require(Quantity("1Gi"))
    let mebi = try #require(Quantity("1024Mi"))
    #expect(gibi == mebi && !(gibi < mebi))
    #expect((gibi + mebi).canonical == "2Gi" && (gibi - mebi).isZero)
    #expect(try #require(Quantity("1500m")).value == 2)
    #expect(try #require(Quantity("-1500m")).value == -2)
    #expect(try #require(Quantity("0.1234")).roundedToMilli.canonical == "124m")
    #expect(try #require(Quantity("1e100")).milliValue == .max)
  }
}

@Suite("Times")
struct TimestampTests {
  @Test(
    "times are read in every zone and written in one",
    arguments: [
      ("2024-02-29T23:59:59Z", "2024-02-29T23:59:59Z"), ("1970-01-01T01:00:00+01:00", "1970-01-01T00:00:00Z"),
      ("1969-12-31T23:59:59.5Z", "1969-12-31T23:59:59Z"), ("0001-01-01T00:00:00Z", "0001-01-01T00:00:00Z"),
      ("2000-01-01T00:00:00-12:30", "2000-01-01T12:30:00Z"), ("9999-12-31T23:59:59Z", "9999-12-31T23:59:59Z"),
    ])
  func text(_ text: String, _ utc: String) throws {
    #expect(try #require(Timestamp(rfc3339: text)).text == utc)
  }

  @Test("a fraction is kept to the microsecond where the field has one")
  func micro() throws {
    #expect(
      try #require(Timestamp(rfc3339: "2020-05-05T05:05:05.123456789Z")).microText
        == "2020-05-05T05:05:05.123456Z")
  }

  @Test(
    "what is no time is refused",
    arguments: [
      "", "2024-02-30T00:00:00Z", "2023-02-29T00:00:00Z", "2024-01-01", "2024-01-01T24:00:00Z",
      "2024-01-01T00:00:00",
      "2024-1-01T00:00:00Z", "2024-01-01T00:00:00.Z", "2024-01-01T00:00:00Zx",
    ])
  func refused(_ text: String) { #expect(Timestamp(rfc3339: text) == nil) }
}
