/// What to do about the errors of S3 that the user can cure.
enum S3Advice {
  private static let credentialCodes = [
    "ExpiredToken", "InvalidToken", "TokenRefreshRequired", "InvalidAccessKeyId", "SignatureDoesNotMatch",
  ]

  /// `bucketRegion` is the header x-amz-bucket-region, and `region` the one for which the request was signed.
  static func text(for error: S3Document, bucketRegion: String?, region: String) -> String? {
    let (code, message) = (error["Code"] ?? "", (error["Message"] ?? "").lowercased())
    let server = error["Endpoint"].map { "The bucket is served at \($0), so check --s3-endpoint" }
    if let right = bucketRegion ?? error["Region"], !right.isEmpty, right != region {
      return "Pass --s3-region \(right)" + (server.map { ". " + $0 } ?? "")
    }
    if code == "RequestTimeTooSkewed" {
      return "This machine's clock differs from the server's. Check both with `timedatectl`, and turn on NTP"
    }
    if code.hasSuffix("DomainForbidden") || message.contains("virtual") {
      return "Pass --s3-addressing virtual"
    }
    return credentialCodes.contains(code)
      ? "Renew or correct the credentials of --s3-credentials-file" : server
  }
}
