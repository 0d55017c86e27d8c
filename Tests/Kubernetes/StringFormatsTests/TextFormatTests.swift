import StringFormats
import Testing

@Suite("Formats of strings")
struct TextFormatTests {
  @Test(
    "formats let in what upstream lets in",
    arguments: [
      ("uri", "https://a.b/c?d", "a b"), ("uri", "/path", "path"), ("email", "Me <a@b.c>", "a.b"),
      ("hostname", "my-host.example.com", "-a.b"), ("ipv4", "010.1.2.3", "1.2.3"),
      ("ipv6", "fe80::1", "1.2.3.4"),
      ("cidr", "10.0.0.0/8", "10.0.0.0/33"), ("mac", "01:23:45:67:89:ab", "01:23"),
      ("uuid", "3F2504E0-4F89-11D3-9A0C-0305E82C3301", "3F25"), ("isbn", "978-0321751041", "978-0321751042"),
      ("isbn10", "0321751043", "0321751044"), ("creditcard", "4111 1111 1111 1111", "4111 1111 1111 1112"),
      ("ssn", "123-45-6789", "123"), ("hexcolor", "#fFf", "#ff"),
      ("rgbcolor", "rgb(0, 99,255)", "rgb(0,0,256)"),
      ("byte", "YWI=", "YWI"), ("date", "2024-02-29", "2023-02-29"), ("duration", "1h30m", "1x"),
      ("duration", "3 days", "days"), ("bsonobjectid", "507f1f77bcf86cd799439011", "507f"),
      ("k8s-short-name", "a-b", "a.b"), ("k8s-long-name", "a.b", "A"),
    ])
  func formats(_ name: String, _ accepted: String, _ refused: String) throws {
    let format = try #require(TextFormat(name: name))
    #expect(format.accepts(accepted))
    #expect(!format.accepts(refused))
  }
}
