internal import Bytes
internal import Keyspace
internal import StoreAuthorization

/// The records of etcd's buckets, which are the same in etcd 3.4 to 3.7. Each decoder also refuses numbers that
/// no etcd writes and that could overflow later.
enum EtcdRecords {
  /// A higher revision would leave too few for the cluster's future.
  private static let maxRevision = Int64(1) << 62
  /// No request to Tern can be larger, and the keyspace relies on that.
  private static let maxVersionBytes = 64 << 20

  private enum Field {
    case number(Int, Int64)
    case bytes(Int, [UInt8])
  }

  /// A revision is its main part, `_` and its sub part, followed by `t` if it is a deletion's.
  static func revision(_ bytes: ArraySlice<UInt8>) throws -> (revision: Revision, isDeletion: Bool) {
    let isDeletion = bytes.count == 18 && bytes.last == UInt8(ascii: "t")
    guard bytes.count == 17 || isDeletion, bytes.dropFirst(8).first == UInt8(ascii: "_") else {
      throw EtcdSnapshotError("a revision is malformed")
    }
    let (main, sub) = (bigEndian(bytes.prefix(8)), bigEndian(bytes.dropFirst(9).prefix(8)))
    guard main <= maxRevision, sub < UInt32.max else {
      throw EtcdSnapshotError("revision \(main).\(sub) is out of range")
    }
    return (Revision(main: Int64(main), sub: Int64(sub)), isDeletion)
  }

  static func bigEndian(_ bytes: ArraySlice<UInt8>) -> UInt64 {
    bytes.reduce(0) { $0 << 8 | UInt64($1) }
  }

  /// Decodes an `mvccpb.KeyValue`. That of a deletion has only the key.
  static func version(
    _ message: ArraySlice<UInt8>, at revision: Revision, isDeletion: Bool
  ) throws -> (info: VersionInfo, value: [UInt8]) {
    var name: String { "revision \(revision.main).\(revision.sub)" }
    var stored = KeyValue(key: [], value: [], createRevision: 0, modRevision: 0, version: 0, lease: 0)
    for field in try fields(of: message, name) {
      switch field {
      case .bytes(1, let key): stored.key = key
      case .number(2, let number) where !isDeletion: stored.createRevision = number
      case .number(3, let number): stored.modRevision = number
      case .number(4, let number) where !isDeletion: stored.version = number
      case .bytes(5, let value) where !isDeletion: stored.value = SharedBytes(value)
      case .number(6, let lease) where !isDeletion: stored.lease = lease
      default: break
      }
    }
    guard revision.main > 1, !stored.key.isEmpty,
      isDeletion
        || (stored.modRevision == revision.main && (1...revision.main).contains(stored.createRevision)
          && (1...maxRevision).contains(stored.version))
    else { throw EtcdSnapshotError("the record of \(name) is inconsistent") }
    guard stored.key.count + stored.value.count <= maxVersionBytes else {
      throw EtcdSnapshotError("the key and value of \(name) exceed \(maxVersionBytes >> 20) MiB")
    }
    let info = VersionInfo(
      key: stored.key, revision: revision, createRevision: stored.createRevision, version: stored.version,
      lease: stored.lease, valueLength: stored.value.count, isDeletion: isDeletion)
    return (info, stored.value.array)
  }

  /// Decodes a `leasepb.Lease`, whose key is its ID.
  static func lease(_ message: ArraySlice<UInt8>, key: ArraySlice<UInt8>) throws -> StoredLease {
    var lease = StoredLease(id: 0, ttl: 0, remaining: 0)
    for field in try fields(of: message, "a lease") {
      switch field {
      case .number(1, let id): lease.id = id
      case .number(2, let ttl): lease.ttl = ttl
      case .number(3, let remaining): lease.remaining = remaining
      default: break
      }
    }
    guard lease.id != 0, key.count == 8, bigEndian(key) == UInt64(bitPattern: lease.id),
      [lease.ttl, lease.remaining].allSatisfy((0...Apply.maxLeaseTTL).contains)
    else { throw EtcdSnapshotError("the record of a lease is inconsistent") }
    return lease
  }

  /// Decodes an `authpb.User`, whose key is its name.
  static func user(_ message: ArraySlice<UInt8>, key: ArraySlice<UInt8>) throws -> AuthState.User {
    var user = AuthState.User(password: Secret([]))
    var hasNoPassword = false
    for field in try fields(of: message, named: key, "a user") {
      switch field {
      case .bytes(2, let hash): user.password = Secret(hash)
      case .bytes(3, let role): user.roles.append(AuthName(bytes: role))
      case .bytes(4, let options):
        for case .number(1, let flag) in try fields(of: options[...], "a user") { hasNoPassword = flag != 0 }
      default: break
      }
    }
    if hasNoPassword { user.password = nil }
    return user
  }

  /// Decodes an `authpb.Role`, whose key is its name.
  static func role(_ message: ArraySlice<UInt8>, key: ArraySlice<UInt8>) throws -> [Permission] {
    var permissions: [Permission] = []
    for case .bytes(2, let encoded) in try fields(of: message, named: key, "a role") {
      var permission = Permission(.read, key: [])
      for field in try fields(of: encoded[...], "a role") {
        switch field {
        case .number(1, let kind):
          permission.kind = Permission.Kind(rawValue: Int32(truncatingIfNeeded: kind))
        case .bytes(2, let key): permission.key = key
        case .bytes(3, let end): permission.end = end
        default: break
        }
      }
      permissions.append(permission)
    }
    return permissions
  }

  /// For a message whose first field repeats its key.
  private static func fields(
    of message: ArraySlice<UInt8>, named key: ArraySlice<UInt8>, _ what: String
  ) throws -> [Field] {
    let fields = try fields(of: message, what)
    guard case .bytes(1, let name) = fields.first, name[...] == key else {
      throw EtcdSnapshotError("the record of \(what) is inconsistent")
    }
    return fields
  }

  private static func fields(of message: ArraySlice<UInt8>, _ what: @autoclosure () -> String) throws
    -> [Field]
  {
    // A field takes more memory than its two bytes in the file.
    let maxCount = 1 << 20
    do {
      return try message.withUnsafeBytes { bytes in
        var reader = WireReader(bytes)
        var fields: [Field] = []
        while let field = try reader.field() {
          guard fields.count < maxCount else { throw WireError.malformedMessage }
          switch field.type {
          case 0: fields.append(.number(field.number, try reader.int64()))
          case 2: fields.append(.bytes(field.number, try reader.bytes()))
          default: try reader.skipValue(ofType: field.type)
          }
        }
        return fields
      }
    } catch {
      throw EtcdSnapshotError("cannot decode the record of \(what()): \(error)")
    }
  }
}
