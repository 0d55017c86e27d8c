internal import Host

/// A server, a bucket and a prefix. Errors never repeat the input, in which someone may have put a secret.
struct S3Address: Equatable, Sendable {
  var isSecure: Bool
  /// The value of the Host header.
  var authority: String
  var host: String
  var port: Int
  var bucket: String
  /// Empty, or ends with a slash.
  var prefix: String
  /// Whether the bucket is the first label of `host`, and not the first segment of each path.
  let isVirtualHosted: Bool

  /// A region without an endpoint is one of AWS.
  init(url: String, endpoint: String?, region: String? = nil, isVirtualHosted: Bool = false)
    throws(CommandFailure)
  {
    self.isVirtualHosted = isVirtualHosted
    let parts = url.dropFirst("s3://".count).split(separator: "/").map(String.init)
    guard url.hasPrefix("s3://"), let bucket = parts.first, S3Signer.escaped(bucket) == bucket,
      !parts.contains(where: { $0 == "." || $0 == ".." || $0.contains("?") })
    else {
      throw CommandFailure("expected a URL of the form s3://BUCKET/PREFIX or file:///FOLDER", status: .usage)
    }
    self.bucket = bucket
    prefix = parts.dropFirst().map { $0 + "/" }.joined()

    let malformed = CommandFailure(
      "the bucket needs --s3-endpoint in the form https://HOST[:PORT], or for AWS only --s3-region",
      status: .usage)
    let amazon = region.map { "https://s3.\($0).amazonaws.com\($0.hasPrefix("cn-") ? ".cn" : "")" }
    let server = (endpoint ?? amazon ?? "").split(separator: "/")
    guard server.count == 2, ["http:", "https:"].contains(server[0]),
      server[1].allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._:[]".contains($0)) })
    else { throw malformed }
    isSecure = server[0] == "https:"
    var name = server[1]
    let usualPort = isSecure ? 443 : 80
    port = usualPort
    if !name.hasSuffix("]"), let colon = name.lastIndex(of: ":") {
      port = Int(UInt16(name[colon...].dropFirst()) ?? 0)
      name = name[..<colon]
    }
    host = String(name.filter { $0 != "[" && $0 != "]" })
    authority = String(port == usualPort ? name : server[1])
    guard port > 0, !host.isEmpty else { throw malformed }
    guard isVirtualHosted else { return }
    guard !host.contains(":"), host.contains(where: \.isLetter) else {
      throw CommandFailure(
        "--s3-addressing virtual needs a host name in --s3-endpoint, not an address", status: .usage)
    }
    (host, authority) = ("\(bucket).\(host)", "\(bucket).\(authority)")
  }

  /// Without a name, that of the bucket. It is not yet escaped.
  func path(of name: String?) -> String {
    (isVirtualHosted ? "" : "/" + bucket) + (name.map { "/" + prefix + $0 } ?? "")
  }
}
