internal import Host

/// Where objects are kept, and how to get in. The property names are a stored format.
package struct StorageLocation: Codable, Equatable, Sendable {
  /// `s3://BUCKET/PREFIX` or `file:///FOLDER`. It holds no secret.
  package var url: String
  package var endpoint: String?
  package var region: String?
  package var credentials: S3Credentials?
  /// PEM. Without it, the system's CAs are trusted.
  package var caBundle: String?

  package init(url: String) { self.url = url }

  package static func isURL(_ text: String) -> Bool { text.contains("://") }

  /// Sends no request.
  package func open() throws -> any ObjectStore {
    if url.hasPrefix("file:///") { return FolderStore(path: String(url.dropFirst("file://".count))) }
    let address = try S3Address(url: url, endpoint: endpoint, region: self.region)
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
      address, signer: S3Signer(credentials: credentials, region: region), caBundle: caBundle)
  }
}
