internal import Bytes
internal import KubeObject

/// What `tern init` or `tern join` has begun on this machine. It is written first and removed last, and so tells an
/// interrupted setup from a cluster. It holds no token.
struct SetupRecord: Sendable, Equatable {
  enum Operation: String, Sendable {
    case create, restore, joinMaster, joinArbiter, joinNode

    var command: String {
      switch self {
      case .create: "tern init"
      case .restore: "tern init --restore"
      case .joinMaster: "tern join --master"
      case .joinArbiter: "tern join --arbiter"
      case .joinNode: "tern join"
      }
    }

    var isJoin: Bool { self != .create && self != .restore }
  }

  var operation: Operation
  /// Random. With it, this machine can present a master's token again that it has used itself.
  var claim: [UInt8]
  /// The member that was added for this machine. It is stored before that member first starts.
  var memberID: UInt64?
  /// When the backup that is being restored was made.
  var backupTime: String?

  func encoded() -> [UInt8] {
    var json: JSONValue = [
      "version": 1, "operation": .string(operation.rawValue), "claim": .string(Base64.encode(claim)),
    ]
    json["memberID"] = memberID.map { .string(String($0, radix: 16)) }
    json["backupTime"] = backupTime.map(JSONValue.string)
    return json.pretty()
  }

  /// Returns nil for anything but a record of version 1.
  static func parse(_ bytes: [UInt8]) -> SetupRecord? {
    guard let json = try? JSONValue.parse(bytes), json["version"] == 1,
      let operation = Operation(rawValue: json.string(at: "operation")),
      let claim = Base64.decode(json.string(at: "claim").utf8)
    else { return nil }
    return SetupRecord(
      operation: operation, claim: claim, memberID: UInt64(json.string(at: "memberID"), radix: 16),
      backupTime: json["backupTime"]?.string)
  }
}
