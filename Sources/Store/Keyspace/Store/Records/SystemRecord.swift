internal import Bytes
internal import LMDB

/// The system state in a keyspace's file. It is a blob, so content checks, defragmentation and snapshots
/// cover it like any other record. A file of level `.v1` has one only after a downgrade. The previous
/// release ignores and keeps it.
enum SystemRecord {
  private static let name = "system"

  static func read(
    at level: FeatureLevel, _ handle: TransactionHandle, _ databases: Databases
  ) throws(LMDBError) -> SystemState {
    var system = SystemState()
    if let bytes = try BlobRecord.read(name, handle, databases.meta) {
      do throws(ByteReaderError) {
        system = try SystemState(decoding: bytes)
      } catch {
        throw .corrupt("cannot decode the system state: \(error)")
      }
    }
    // A lost record must not pass for a cluster without authentication.
    guard system.level == level else { throw .corrupt("the system state does not match the file's format") }
    return system
  }

  static func write(
    _ system: SystemState, _ transaction: borrowing WriteTransaction, _ databases: Databases,
    _ tally: ContentTally
  ) throws(LMDBError) {
    if system == SystemState() {
      try BlobRecord.remove(name, transaction, databases, tally)
    } else {
      try BlobRecord.write(name, system.encoded, transaction, databases, tally)
    }
  }
}
