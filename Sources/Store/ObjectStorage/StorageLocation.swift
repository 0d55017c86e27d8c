internal import HTTP
internal import Host

/// Where objects are kept, and how to get in. The property names are a stored format.
package struct StorageLocation: Codable, Equatable, Sendable {
  private enum CodingKeys: CodingKey {
    case url, endpoint, region, isVirtualHosted, credentials, credentialsFile, profile, caBundle
  }

  /// `s3://BUCKET/PREFIX` or `file:///FOLDER`. It holds no secret.
  package var url: String
  package var endpoint: String?
  package var region: String?
  /// Nil for path-style requests.
  package var isVirtualHosted: Bool?
  package var credentials: S3Credentials?
  /// The absolute path from which `credentials` came. Where that file exists, renewed ones are read from it.
  package var credentialsFile: String?
  package var profile: String?
  /// PEM. Without it, the system's CAs are trusted.
  package var caBundle: String?
  /// The variables that choose a proxy, if not those of this process. They are not stored.
  package var environment: [String: String]?

  package init(url: String) { self.url = url }

  package static func isURL(_ text: String) -> Bool { text.contains("://") }

  /// Sends no request.
  package func open() throws -> any ObjectStore {
    if url.hasPrefix("file:///") { return FolderStore(path: String(url.dropFirst("file://".count))) }
    let address = try S3Address(
      url: url, endpoint: endpoint, region: self.region, isVirtualHosted: isVirtualHosted ?? false)
    guard let credentials else {
      throw CommandFailure(
        "the bucket needs credentials. Pass --s3-credentials-file, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
        status: .usage)
    }
    let region = region ?? "us-east-1"
    guard !region.isEmpty, S3Signer.escaped(region) == region else {
      throw CommandFailure("--s3-region: expected a name such as eu-west-1", status: .usage)
    }
    return try S3Store(
      address, region: region,
      credentials: CredentialSource(credentials, file: credentialsFile, profile: profile),
      caBundle: caBundle,
      proxies: environment.map { variables in ProxySettings { variables[$0] } } ?? .environment)
  }
}
