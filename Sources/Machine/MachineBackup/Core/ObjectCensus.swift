internal import Encryption
internal import Host

/// How many API objects of a snapshot can be read. The property names are keys of `--output json`.
struct ObjectCensus: Encodable, Sendable {
  private static let maxExamples = 5

  /// The counts are by resource, such as `deployments.apps`.
  private(set) var readable: [String: Int] = [:]
  private(set) var unreadable: [String: Int] = [:]
  /// Those that only a KMS plugin can decrypt.
  private(set) var unchecked: [String: Int] = [:]
  /// The first unreadable objects, each with the cause.
  private(set) var examples: [String] = []

  mutating func add(key: [UInt8], value: [UInt8], codec: SnapshotCodec) {
    guard let resource = codec.cipher.resource(of: key) else { return }
    do {
      if try codec.decode(value, key: key) == nil {
        unchecked[resource, default: 0] += 1
      } else {
        readable[resource, default: 0] += 1
      }
    } catch {
      unreadable[resource, default: 0] += 1
      guard examples.count < Self.maxExamples else { return }
      examples.append("\(String(decoding: key, as: UTF8.self)): \(error)".escapingControlCharacters)
    }
  }

  var problem: String? {
    guard !unreadable.isEmpty else { return nil }
    return "some objects cannot be read (\(Self.list(unreadable))):" + examples.map { "\n  " + $0 }.joined()
  }

  static func list(_ counts: [String: Int]) -> String {
    counts.map { "\($0): \($1)".escapingControlCharacters }.sorted().joined(separator: ", ")
  }
}
