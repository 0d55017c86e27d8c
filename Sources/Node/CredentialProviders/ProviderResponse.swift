internal import KubeObject

/// Why a provider has given no logins. The description never quotes its standard output, which has secrets.
struct ProviderFailure: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

/// A `CredentialProviderResponse`.
struct ProviderResponse: Sendable {
  /// For which images it holds, from the narrowest.
  enum Scope: String, CaseIterable, Sendable {
    case image = "Image"
    case registry = "Registry"
    case global = "Global"
  }

  let scope: Scope
  let cacheDuration: Duration
  /// By the pattern of their images.
  let logins: JSONValue

  init(_ output: [UInt8], of provider: CredentialProvider, token: String?) throws(ProviderFailure) {
    guard let json = try? JSONValue.parse(output), json["kind"]?.string == "CredentialProviderResponse",
      json["apiVersion"]?.string == provider.apiVersion
    else { throw ProviderFailure("its output is no CredentialProviderResponse of \(provider.apiVersion)") }
    guard let scope = json["cacheKeyType"]?.string.flatMap(Scope.init) else {
      throw ProviderFailure("its cacheKeyType is none of Image, Registry and Global")
    }
    self.scope = scope
    if let given = json["cacheDuration"], !given.isNull {
      guard let nanoseconds = given.string.flatMap(GoDuration.parse) else {
        throw ProviderFailure("its cacheDuration is no duration")
      }
      cacheDuration = .nanoseconds(nanoseconds)
    } else {
      cacheDuration = provider.defaultCacheDuration
    }
    var logins: JSONValue = [:]
    for (pattern, login) in json["auth"]?.object?.sorted() ?? [] {
      let password = login["password"]?.string ?? ""
      // The cache would hand one pod's token to the other pods of its account.
      guard password != token || provider.token?.cachesByToken == true else {
        throw ProviderFailure("it returns the token as the password, which needs cacheType: Token")
      }
      logins[pattern] = ["username": .string(login["username"]?.string ?? ""), "password": .string(password)]
    }
    self.logins = logins
  }
}
