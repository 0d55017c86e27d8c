/// The formats that schemas of custom resources may name. Others say nothing, as upstream, which warns of
/// them.
enum CRDFormats {
  private static let texts: Set<String> = [
    "bsonobjectid", "uri", "email", "hostname", "ipv4", "ipv6", "cidr", "mac", "uuid", "uuid3", "uuid4",
    "uuid5",
    "isbn", "isbn10", "isbn13", "creditcard", "ssn", "hexcolor", "rgbcolor", "byte", "password", "date",
    "duration",
    "datetime", "k8sshortname", "k8slongname",
  ]

  /// - type: of the schema that names it; empty where it has none.
  static func isKnown(_ format: String, ofType type: String) -> Bool {
    switch type {
    case "", "string": texts.contains(format.filter { $0 != "-" })
    case "integer": format == "int32" || format == "int64"
    case "number": format == "float" || format == "double"
    default: false
    }
  }
}
