internal import PKI
internal import Primitives

/// AWS Signature Version 4. It covers the SHA-256 of the body.
struct S3Signer: Sendable {
  var credentials: S3Credentials
  var region: String

  /// `path` is not yet escaped, and `time` has the form `20260102T030405Z`.
  func sign(
    _ method: String, authority: String, path: String, query: [String: String], body: [UInt8],
    contentMD5: String? = nil, time: String
  ) -> (target: String, headers: [(name: String, value: String)]) {
    let path = "/" + path.split(separator: "/").map { Self.escaped($0) }.joined(separator: "/")
    let query = query.sorted { $0.key < $1.key }.map { "\($0)=\(Self.escaped($1))" }.joined(separator: "&")
    let digest = Hex.encode(SHA256.hash(body))
    var headers: [(name: String, value: String)] = [
      ("host", authority), ("x-amz-content-sha256", digest), ("x-amz-date", time),
    ]
    if let contentMD5 { headers.insert(("content-md5", contentMD5), at: 0) }
    if let token = credentials.sessionToken { headers.append(("x-amz-security-token", token)) }
    let names = headers.map(\.name).joined(separator: ";")
    let request = [method, path, query, headers.map { "\($0):\($1)\n" }.joined(), names, digest].joined(
      separator: "\n")
    let steps = [String(time.prefix(8)), region, "s3", "aws4_request"]
    let scope = steps.joined(separator: "/")
    let signed = "AWS4-HMAC-SHA256\n\(time)\n\(scope)\n\(Hex.encode(SHA256.hash(Array(request.utf8))))"
    let signature = (steps + [signed]).reduce(Array("AWS4\(credentials.secretKey)".utf8)) {
      SHA256.hmac(Array($1.utf8), key: $0)
    }
    let authorization =
      "AWS4-HMAC-SHA256 Credential=\(credentials.accessKey)/\(scope), SignedHeaders=\(names), "
      + "Signature=\(Hex.encode(signature))"
    return (query.isEmpty ? path : path + "?" + query, headers + [("authorization", authorization)])
  }

  static func escaped(_ text: some StringProtocol) -> String { PercentEncoding.encode(text.utf8) }
}
