import Bytes
import EtcdAPI
import Failpoints
import HTTP2
import Keyspace
import Member
import MetricTypes
import NIOCore
import PlantedBugs
import StoreAuthorization
import Synchronization

extension KVService {
  /// The one key that is readable before the member has caught up. `tern recover` and `tern doctor`, also those of
  /// earlier releases, read it to find the masters that still have data when there is no quorum.
  private static let settingsKey = KeyRange(start: Array(SettingsKey.name.utf8), end: .single)

  /// `KV/Range`: linearizable, unless the client asks for this member's own view and the member has caught up.
  static let range: UnaryBody = { call, message throws(GRPCStatus) in
    var fields = RangeFields()
    try decode(message) { (reader) throws(WireError) in try fields.merge(&reader) }
    let query = try fields.query()
    guard fields.serializable || !call.context.isLearner else { throw EtcdError.notForLearner }
    try refuse(TxnValidation.check(query))
    let stale = Planted.has(.authorizesBeforeConfirm) ? call.context.permissions(of: call.caller) : nil
    let isLocal = fields.serializable && (call.context.member.hasCaughtUp || query.range == settingsKey)
    try call.confirmRead(serializable: isLocal) { call throws(GRPCStatus) in
      if call.context.uncachedReads.isActive(at: call.eventLoop.now) {
        return try call.prefetch([query]) { call throws(GRPCStatus) in try read(query, for: call, stale) }
      }
      try read(query, for: call, stale)
    }
  }

  /// The first page on the event loop; what is longer is read and encoded on the pool.
  private static func read(_ query: RangeQuery, for call: UnaryCall, _ stale: Permissions?) throws(GRPCStatus)
  {
    let (context, caller) = (call.context, call.caller)
    context.metrics.ranges.add()
    let first: (scan: RangeScan, isDone: Bool, revision: Int64)
    do throws(KeyspaceError) {
      first = try context.keyspace.store.read { (reader) throws(KeyspaceError) in
        let checked =
          Planted.has(.readSkipsPermission) ? KeyRange(start: query.range.start, end: .single) : query.range
        try (stale ?? context.permissions(of: caller)).check(.read, checked)
        let position = reader.position
        var scan = try RangeScan(query, at: position)
        let isDone = try scan.step(reader, context.keyspace.store.options.steps.read)
        return (scan, isDone, position.revision)
      }
    } catch {
      throw GRPCStatus(error)
    }
    if first.isDone {
      return call.respond(KVEncoding.range(context.header(revision: first.revision), first.scan.result))
    }
    call.respondInPartsFromPool { continueReading(query, first, caller, context) }
  }

  /// Encodes each page as it is read, so that the values are in memory once, in parts that the allocator can reuse.
  private static func continueReading(
    _ query: RangeQuery, _ first: (scan: RangeScan, isDone: Bool, revision: Int64), _ caller: Caller,
    _ context: ServiceContext
  ) -> Result<[ByteBuffer], GRPCStatus> {
    let keyspace = context.keyspace
    do throws(KeyspaceError) {
      do throws(KeyspaceError) {
        var (scan, isDone, revision) = first
        if query.limit > 0 { scan.knownCount = try count(query.range, at: scan.revision, context) }
        var page = RangeResult(keyValues: [], more: false, count: 0)
        var parts = [KVEncoding.range(context.header(revision: revision), page)]
        let reader = PagedReader(keyspace.store, continuing: scan.revision)
        while !isDone {
          page.keyValues = scan.takeFound()
          if !page.keyValues.isEmpty { parts.append(KVEncoding.range(nil, page)) }
          isDone = try scan.step(reader, keyspace.store.options.steps.read)
          Failpoints.reach(.rangeContinued)
        }
        let result = scan.result
        if result.more {
          let entry = RangeCounts.Entry(range: query.range, revision: scan.revision, count: result.count)
          context.rangeCounts.withLock { $0.record(entry) }
        }
        return .success(parts + [KVEncoding.range(nil, result)])
      } catch .compacted where query.revision <= 0 {
        // A compaction overtook the scan; a newer moment is as good an answer.
        let (result, revision) = try keyspace.range(query)
        try context.permissions(of: caller).check(query)
        return .success([KVEncoding.range(context.header(revision: revision), result)])
      }
    } catch {
      return .failure(GRPCStatus(error))
    }
  }

  /// Returns the number of keys in `range`, if it follows from an earlier page of the same list.
  private static func count(
    _ range: KeyRange, at revision: Int64, _ context: ServiceContext
  ) throws(KeyspaceError) -> Int64? {
    guard let known = context.rangeCounts.withLock({ $0.enclosing(range, at: revision) }) else { return nil }
    let between = KeyRange(start: known.range.start, end: .before(range.start))
    if between.isEmpty { return known.count }
    return try known.count - PagedReader(context.keyspace.store).count(between, at: revision)
  }
}
