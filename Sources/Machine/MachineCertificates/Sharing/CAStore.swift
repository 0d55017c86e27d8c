internal import CCiphers
internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import MachineState
internal import MasterJoin
internal import PKI

/// The `CARecord` in the store, and the generation that each master has confirmed.
///
/// The record is sealed with cluster.key, which only the masters' disks have, so a snapshot reveals no key.
/// An arbiter must not learn Kubernetes' keys, so it reads a copy with only the store's CA, which has a key of its own.
struct CAStore: Sendable {
  private static let key = Data(SharedKeys.caRecordKey.utf8)
  /// It stands before the nonce and the ciphertext, and AES-GCM authenticates it.
  private static let header = Array("tern-cas 1\n".utf8)

  let client: EtcdClient
  let clusterKey: [UInt8]
  var isArbitersCopy = false

  private var key: Data { isArbitersCopy ? Self.key + Data("/arbiter".utf8) : Self.key }

  /// Brings the arbiter's copy up to this record. A master that lags never takes it back.
  func copyForArbiter(_ record: CARecord) async throws {
    let copy = CAStore(
      client: client, clusterKey: SharedFiles.arbiterKey(from: clusterKey), isArbitersCopy: true)
    let (present, revision) = try await copy.read()
    guard present?.generation ?? 0 < record.generation else { return }
    try await copy.write(record.arbitersCopy, replacing: revision)
  }

  /// The revision is 0 if there is no record.
  func read() async throws -> (record: CARecord?, revision: Int64) {
    guard let stored = try await client.get(key) else { return (nil, 0) }
    return (try Self.unseal(Array(stored.value), clusterKey: clusterKey), stored.modRevision)
  }

  /// Does nothing if the record has changed since `revision`, so read it again afterwards.
  func write(_ record: CARecord, replacing revision: Int64) async throws {
    let sealed = try Self.seal(record, clusterKey: clusterKey)
    _ = try await client.put(key, Data(sealed), ifUnchangedSince: revision)
  }

  func hasConfirmed(_ generation: Int64, master: String) async throws -> Bool {
    try await client.get(Self.confirmation(of: master))?.value == Data(String(generation).utf8)
  }

  func confirm(_ generation: Int64, master: String) async throws {
    guard try await !hasConfirmed(generation, master: master) else { return }
    _ = try await client.put(Self.confirmation(of: master), Data(String(generation).utf8))
  }

  private static func confirmation(of master: String) -> Data { key + Data("/confirmed/\(master)".utf8) }

  static func seal(_ record: CARecord, clusterKey: [UInt8]) throws -> [UInt8] {
    guard let sealed = run(tern_cipher_seal, on: record.encoded(), clusterKey) else {
      throw CommandFailure("cannot encrypt the record of the CAs")
    }
    return header + sealed
  }

  static func unseal(_ bytes: [UInt8], clusterKey: [UInt8]) throws -> CARecord {
    guard bytes.starts(with: header) else {
      throw CommandFailure("the store's record of the CAs is from a later release. Upgrade this master.")
    }
    guard let plain = run(tern_cipher_open, on: Array(bytes[header.count...]), clusterKey) else {
      throw CommandFailure(
        "this master's cluster.key does not open the store's record of the CAs. Copy it from another master.")
    }
    return try CARecord.parse(plain)
  }

  private typealias Operation = (tern_cipher, UnsafePointer<UInt8>?, Int, UnsafeMutablePointer<UInt8>?) -> Int

  private static func run(_ operation: Operation, on input: [UInt8], _ clusterKey: [UInt8]) -> [UInt8]? {
    var output = [UInt8](repeating: 0, count: input.count + Int(TERN_CIPHER_OVERHEAD))
    let length = SHA256.hmac(header, key: clusterKey).withUnsafeBufferPointer { key in
      header.withUnsafeBufferPointer { context in
        let cipher = tern_cipher(
          kind: TERN_AES_GCM, key: key.baseAddress, key_length: key.count, context: context.baseAddress,
          context_length: context.count)
        return operation(cipher, input, input.count, &output)
      }
    }
    return length < 0 ? nil : Array(output[..<length])
  }
}
