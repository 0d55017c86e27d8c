/// The `[auth]` section.
enum AuthReader {
  private enum Kind: String, CaseIterable {
    case simple, jwt
  }

  static func read(_ table: TableReader, _ findings: inout Findings) -> AuthConfiguration {
    var table = table
    var auth = AuthConfiguration()
    if let ttl = table.duration("token-ttl", from: "1s", to: "365d", &findings) { auth.tokenTTL = ttl }
    if let cost = table.integer("bcrypt-cost", within: 4...31, &findings) { auth.bcryptCost = cost }
    if table.choice("token", &findings) == Kind.jwt {
      auth.token = .jwt(jwt(&table, &findings))
    } else {
      for key in ["jwt-method", "jwt-private-key-file", "jwt-public-key-file"] where table.value(key) != nil {
        findings.add(
          .contradiction, table.path(of: key), "has no effect on simple tokens",
          "Set token = \"jwt\", or remove the key.")
      }
    }
    table.reportUnknownKeys(&findings)
    return auth
  }

  private static func jwt(_ table: inout TableReader, _ findings: inout Findings) -> AuthConfiguration.JWT {
    if table.value("jwt-method") == nil {
      findings.add(
        .missingKey, table.path(of: "jwt-method"), "is missing",
        "Add the algorithm that suits the key, such as jwt-method = \"ES256\".")
    }
    if table.value("jwt-private-key-file") == nil, table.value("jwt-public-key-file") == nil {
      findings.add(
        .missingKey, table.path(of: "jwt-private-key-file"), "is missing",
        "Name the PEM file of the key that signs tokens; all members need the same.")
    }
    return AuthConfiguration.JWT(
      method: table.choice("jwt-method", &findings) ?? .es256,
      privateKeyFile: table.file("jwt-private-key-file", &findings),
      publicKeyFile: table.file("jwt-public-key-file", &findings))
  }
}
