import FoundationEssentials
import Host
import PKI
import Testing

@testable import ObjectStorage

@Suite struct S3Tests {
  private static let file = "AWS_ACCESS_KEY_ID=tern-test\nAWS_SECRET_ACCESS_KEY=secret/of+the-test\n"

  @Test func `a transport error is an outage in a listing of a server that was reached`() {
    #expect(S3Status.isOutage(nil, isListing: true, wasReached: true))
    #expect(!S3Status.isOutage(nil, isListing: true, wasReached: false))
    #expect(!S3Status.isOutage(nil, isListing: false, wasReached: true))
    #expect(!S3Status.isOutage(403, isListing: true, wasReached: true))
  }

  @Test func `a skewed clock gets advice`() {
    let error = S3Document(Array("<Error><Code>RequestTimeTooSkewed</Code></Error>".utf8))

    let advice = S3Advice.text(for: error, bucketRegion: nil, region: "us-east-1")

    #expect(advice?.contains("clock") == true)
  }

  @Test func `the signatures are those of botocore`() throws {
    let signer = S3Signer(credentials: try #require(S3Credentials(file: Self.file)), region: "us-east-1")
    let (authority, time) = ("127.0.0.1:16479", "20270101T054709Z")

    let list = signer.sign(
      "GET", authority: authority, path: "/bucket",
      query: ["prefix": "a b/", "list-type": "2", "delimiter": "/"], body: [], time: time)
    let put = signer.sign(
      "PUT", authority: authority, path: "/bucket/a b/x", query: [:], body: Array("hello".utf8), time: time)

    #expect(list.target == "/bucket?delimiter=%2F&list-type=2&prefix=a%20b%2F")
    #expect(
      list.headers.last?.value.suffix(64)
        == "74f639a4a2d55cab6a8e954b4b0e5972c31f43726e0897e405cd250645d0262b")
    #expect(
      put.headers.last?.value.suffix(64) == "73092c2ce558d5dc523492d0701a5a926c8f337cc121ae0cf909890a6dd25983"
    )
  }

  @Test(arguments: [
    "[default]\r\naws_access_key_id = a\r\naws_secret_access_key = b= \r\n",
    "# AWS_ACCESS_KEY_ID=old\nexport AWS_ACCESS_KEY_ID='a'\nexport AWS_SECRET_ACCESS_KEY=\"b=\"",
  ])
  func `credentials are read as people save them, and are never printed`(file: String) throws {
    let credentials = try #require(S3Credentials(file: file))

    #expect([credentials.accessKey, credentials.secretKey, "\(credentials)"] == ["a", "b=", "(redacted)"])
  }

  @Test(arguments: ["", "AWS_ACCESS_KEY_ID=a", file + "AWS_ACCESS_KEY_ID=other"])
  func `incomplete or ambiguous credentials are refused`(file: String) {
    #expect(S3Credentials(file: file) == nil)
  }

  @Test(arguments: [
    ("https://s3.example:443/", "s3.example", 443, "s3.example"),
    ("http://[::1]:9000", "::1", 9000, "[::1]:9000"),
  ])
  func `an address has its parts`(endpoint: String, host: String, port: Int, authority: String) throws {
    let address = try S3Address(url: "s3://bucket/a//b/", endpoint: endpoint)

    #expect(
      [address.host, address.authority, address.bucket, address.prefix] == [
        host, authority, "bucket", "a/b/",
      ])
    #expect(address.port == port)
  }

  @Test(arguments: [
    ("s3://", "https://h"), ("s3://a:secret@b", "https://h"), ("ftp://b", "https://h"),
    ("s3://b/..", "https://h"),
    ("s3://b", "h"), ("s3://b", "https://a:secret@h"), ("s3://b", "https://h:70000"),
    ("s3://b", "https://h/b"),
  ])
  func `a malformed address is refused, and not repeated`(url: String, endpoint: String) {
    let failure = #expect(throws: CommandFailure.self) { try S3Address(url: url, endpoint: endpoint) }

    #expect(failure?.description.contains("secret") == false)
  }

  @Test(arguments: [
    (0, "d41d8cd98f00b204e9800998ecf8427e"), (55, "6912ee65fff2d9f9ce2508cddf8bcda0"),
    (56, "51fdd1acda72405dfdfa03fcb85896d7"), (64, "b2d3f56bc197fd985d5965079b5e7148"),
    (1000, "cbecbdb0fdd5cec1e242493b6008cc79"),
  ])
  func `the MD5 digests are those of hashlib`(count: Int, digest: String) {
    #expect(Hex.encode(MD5.hash((0..<count).map { UInt8($0 % 256) }) ?? []) == digest)
  }

  @Test func `a virtual-hosted bucket is in the host and not in the path`() throws {
    let address = try S3Address(url: "s3://b/p", endpoint: "https://h:9000", isVirtualHosted: true)
    let signer = S3Signer(credentials: try #require(S3Credentials(file: Self.file)), region: "r")

    let targets = [nil, "x"].map {
      signer.sign(
        "GET", authority: address.authority, path: address.path(of: $0), query: [:], body: [], time: ""
      ).target
    }

    #expect([address.host, address.authority] + targets == ["b.h", "b.h:9000", "/", "/p/x"])
    #expect(throws: CommandFailure.self) {
      try S3Address(url: "s3://b", endpoint: "http://127.0.0.1", isVirtualHosted: true)
    }
  }

  @Test func `a stored location has its file and profile, and no proxy`() throws {
    let stored = #"{"url": "s3://b", "isVirtualHosted": true, "credentialsFile": "/c", "profile": "p"}"#
    var location = try JSONDecoder().decode(StorageLocation.self, from: Data(stored.utf8))
    location.environment = ["HTTP_PROXY": "proxy"]

    location = try JSONDecoder().decode(StorageLocation.self, from: JSONEncoder().encode(location))

    #expect(location.isVirtualHosted == true && location.environment == nil)
    #expect([location.credentialsFile, location.profile] == ["/c", "p"])
  }

  @Test func `a region alone means AWS`() throws {
    #expect(
      try S3Address(url: "s3://b", endpoint: nil, region: "eu-west-1").host == "s3.eu-west-1.amazonaws.com")
    #expect(try S3Address(url: "s3://b", endpoint: "https://h", region: "eu-west-1").host == "h")
    #expect(throws: CommandFailure.self) { try S3Address(url: "s3://b", endpoint: nil) }
  }

  @Test func `an object with other bytes than its file is noticed`() async throws {
    let folder = FolderStore(path: "/")

    try await folder.verify(#filePath, against: #filePath)
    await #expect(throws: ObjectMismatch.self) {
      try await folder.verify("proc/self/exe", against: #filePath)
    }
  }

  @Test func `a page has its objects and the next token, and no part of it passes for a page`() throws {
    let text = """
      <?xml version="1.0"?><ListBucketResult xmlns="x"><IsTruncated>true</IsTruncated><KeyCount>1</KeyCount>
      <Contents><Key>a&amp;&#34;&#x41;b</Key><Size>12</Size></Contents>
      <NextContinuationToken>t/1=</NextContinuationToken></ListBucketResult>
      """
    let page = try S3Document(Array(text.utf8)).page()

    #expect(page.objects.map { "\($0.key) \($0.size)" } == ["a&\"Ab 12"] && page.next == "t/1=")
    for broken in text.indices.map({ String(text[..<$0]) }) + [text.replacing("t/1=", with: "")] {
      #expect(throws: CommandFailure.self) { try S3Document(Array(broken.utf8)).page() }
    }
  }
}
