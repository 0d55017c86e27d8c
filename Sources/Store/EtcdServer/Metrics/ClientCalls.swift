import MetricTypes

/// Counts calls by the API version that the client names, which shows who still has an old library.
///
/// etcd makes a series of any text that a client sends. Here the versions are 3.0 to 3.9, `unknown` for a client that
/// names none, and `other`, so that clients cannot grow the page and a call takes no lock.
struct ClientCalls: Sendable {
  private static let versions = (0...9).map { "3.\($0)" } + ["unknown", "other"]
  private static let unknown = 10
  private static let other = 11

  private let unary = versions.map { _ in Counter() }
  private let streams = versions.map { _ in Counter() }

  func count(version: String?, isUnary: Bool) {
    let index = version.map(Self.index) ?? Self.unknown
    if isUnary { unary[index].add() } else { streams[index].add() }
  }

  /// As in etcd, a series appears with its first call.
  var series: [(labels: String, value: String)] {
    [("stream", streams), ("unary", unary)].flatMap { type, counters in
      zip(Self.versions, counters).filter { $1.current > 0 }.map {
        ("client_api_version=\"\($0)\",type=\"\(type)\"", "\($1.current)")
      }
    }
  }

  private static func index(of version: String) -> Int {
    let bytes = version.utf8
    guard bytes.count == 3, bytes.starts(with: "3.".utf8), let minor = bytes.last,
      minor >= UInt8(ascii: "0"), minor <= UInt8(ascii: "9")
    else { return other }
    return Int(minor - UInt8(ascii: "0"))
  }
}
