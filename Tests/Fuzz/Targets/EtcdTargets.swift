import Bytes
import EtcdFlags
import EtcdGateway
import HTTP2
import NIOCore

@testable import Snapshots

extension FuzzTarget {
  /// The lines of the input as etcd's flags, as its variables, and as its configuration file.
  static let etcdFlags = FuzzTarget(name: "etcd-flags", maxBytes: 2048) { bytes in
    let text = String(decoding: bytes, as: UTF8.self)
    let lines = text.split(separator: "\n").map(String.init)
    let pairs = lines.map { (String($0.prefix { $0 != "=" }), String($0.drop { $0 != "=" }.dropFirst())) }
    let variables = Dictionary(pairs) { first, _ in first }
    for (arguments, environment) in [(lines, [:]), ([], variables), (["--config-file=f"], [:])] {
      do throws(EtcdFlagError) {
        _ = try EtcdInvocation(arguments: arguments, environment: environment) { _ in text }
      } catch {
        try check(!error.description.utf8.contains(0x1B), "an error with an escape character")
      }
    }
  } seeds: {
    let settings: KeyValuePairs = [
      "name": "a", "initial-cluster": "a=http://[::1]:2380,b=https://b:2380", "election-timeout": "1000",
      "initial-advertise-peer-urls": "http://[::1]:2380", "quota-backend-bytes": "8589934592",
      "auto-compaction-retention": "1h30m", "auth-token": "jwt,priv-key=k,sign-method=HS256,ttl=5m",
    ]
    let variables = settings.map { "ETCD_\($0.uppercased().replacing("-", with: "_"))=\($1)" }
    let nested = ["peer-transport-security:", "  auto-tls: true # comment", "log-outputs: [stderr]"]
    return [
      ("flags", settings.map { "--\($0)=\($1)" }), ("variables", variables),
      ("yaml", settings.map { "\($0): '\($1)'" } + nested),
    ].map { ($0, Array($1.joined(separator: "\n").utf8)) }
  }

  /// A bbolt file with pages of 512 bytes. Its meta pages are put in front, since no mutation would hit their
  /// checksum. The input is also tried as a whole file.
  static let etcdDatabase = FuzzTarget(name: "etcd-database", maxBytes: 8192) { bytes in
    for file in [bytes, Bolt.file(pages: bytes)] {
      do {
        _ = try EtcdDatabase(size: file.count) { Array(file[$0..<$0 + $1]) }.summary()
      } catch is EtcdSnapshotError {}
    }
  } seeds: {
    let file = Bolt.file(pages: Bolt.sample)
    _ = try EtcdDatabase(size: file.count) { Array(file[$0..<$0 + $1]) }.summary()
    return [("pages", Bolt.sample), ("file", file)]
  }

  /// The body of a request to the JSON gateway, whole and in pieces.
  static let jsonSplitter = FuzzTarget(name: "json-splitter", maxBytes: 2048) { bytes in
    func split(cut: Int) -> (objects: [[UInt8]], isRefused: Bool) {
      var (splitter, objects) = (JSONSplitter(maxBytes: 1024), [[UInt8]]())
      for start in stride(from: 0, to: bytes.count, by: cut) {
        var piece = ByteBuffer(bytes: bytes[start...].prefix(cut))
        do {
          while let object = try splitter.next(&piece) { objects.append(object) }
        } catch {
          return (objects, true)
        }
      }
      return (objects, false)
    }
    try check(split(cut: 1) == split(cut: 4096), "the objects depend on how the stream was cut")
  } seeds: {
    [
      ("two", Array(#"{"a":["}\"",{}]} {"b":"\\"}{"#.utf8)),
      ("deep", Array(("{" + String(repeating: "[", count: 300)).utf8)),
    ]
  }
}

private enum Bolt {
  private static let pageSize = 512

  /// Page 2 holds the buckets. The history has a branch on page 3 and a leaf on page 4.
  static var sample: [UInt8] {
    func number(_ last: UInt8) -> [UInt8] { [0, 0, 0, 0, 0, 0, 0, last] }
    func inline(_ entries: [([UInt8], [UInt8])]) -> [UInt8] { number(0) + number(0) + leaf(0, entries) }
    let buckets: KeyValuePairs<String, [UInt8]> = [
      "auth": inline([(Array("authEnabled".utf8), [0])]), "authRoles": inline([([114], [10, 1, 114])]),
      "authUsers": inline([([117], [10, 1, 117, 26, 1, 114])]), "key": number(3).reversed() + number(0),
      "lease": inline([(number(7), [8, 7, 16, 60])]), "meta": inline([]),
    ]
    let root = leaf(2, buckets.map { (Array($0.utf8), $1) }, flags: 1)
    let branch = header(3, type: 1, count: 1).bytes + number(0) + number(4).reversed()
    let history = leaf(4, [(number(2) + [95] + number(0), [10, 1, 97, 16, 2, 24, 2, 32, 1, 42, 1, 98])])
    return [root, branch, history].flatMap(padded)
  }

  static func file(pages: [UInt8]) -> [UInt8] {
    let pages = padded(pages)
    var meta = header(0, type: 4, count: 0)
    for number in [0xED0C_DAED, 2, pageSize, 0] { meta.fixed(UInt32(number)) }
    for number in [2, 0, .max, UInt64(2 + pages.count / pageSize), 1] { meta.fixed(number) }
    meta.fixed(BoltMeta.checksum(meta.bytes[16...]))
    return padded(meta.bytes) + padded(meta.bytes) + pages
  }

  private static func leaf(_ page: UInt64, _ entries: [([UInt8], [UInt8])], flags: Int = 0) -> [UInt8] {
    var writer = header(page, type: 2, count: entries.count)
    var distance = 16 * entries.count
    for (key, value) in entries {
      for number in [flags, distance, key.count, value.count] { writer.fixed(UInt32(number)) }
      distance += key.count + value.count - 16
    }
    return writer.bytes + entries.flatMap { $0 + $1 }
  }

  private static func header(_ page: UInt64, type: UInt16, count: Int) -> ByteWriter {
    var writer = ByteWriter()
    writer.fixed(page)
    for number in [type, UInt16(count), 0, 0] { writer.fixed(number) }
    return writer
  }

  private static func padded(_ bytes: [UInt8]) -> [UInt8] {
    bytes + Array(repeating: 0, count: (pageSize - bytes.count % pageSize) % pageSize)
  }
}
