import Bytes
import EtcdAPI
import HTTP2
import Keyspace
import Member
import MetricTypes
import NIOCore

/// One `KV/RangeStream` call: a range at one revision, in messages of a page each. The last message has the
/// header, `more` and `count`, so that all of them merge into the response of `Range`.
///
/// It holds no more than a page, and nothing of the store between pages. A compaction past its revision ends it.
final class RangeStream: EndableStream {
  static let routes: [Route] = [.stream(RPC.KV.rangeStream, .keys) { RangeStream($0) }]

  private enum State {
    case awaitingRequest
    /// A confirmation or the next page is on its way.
    case busy
    case awaitingClient(RangePages)
  }

  private let context: ServiceContext
  private let counters: MethodCounters
  private let eventLoop: any EventLoop
  private var call: (any ServerCall)?
  private var authorization: Authorization
  private var state = State.awaitingRequest
  private var openID: UInt64 = 0

  private init(_ incoming: IncomingCall) {
    call = incoming.call
    context = incoming.context
    counters = incoming.counters
    authorization = incoming.authorization
    eventLoop = incoming.call.eventLoop
    openID = context.streams.enter(self, on: eventLoop, requiresLeader: incoming.call.requiresLeader)
  }

  func received(_ message: ByteBuffer) {
    guard case .awaitingRequest = state else {
      return end(GRPCStatus(.internalError, "the call received more than one request message"))
    }
    state = .busy
    var fields = RangeFields()
    let pages: RangePages
    do throws(GRPCStatus) {
      try decode(message) { (reader) throws(WireError) in try fields.merge(&reader) }
      pages = try RangePages(try fields.query())
    } catch {
      return end(error)
    }
    context.metrics.ranges.add()
    guard !fields.serializable else { return send(pages) }
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    context.member.confirmRead(timeout: context.limits.requestTimeout, on: eventLoop) { result in
      switch result {
      case .success: bound.value.send(pages)
      case .failure(let error): bound.value.end(GRPCStatus(error))
      }
    }
  }

  func receivedEnd() {
    if case .awaitingRequest = state {
      end(GRPCStatus(.internalError, "the call received no request message"))
    }
  }

  func writable() {
    guard case .awaitingClient(let pages) = state else { return }
    sendLater(pages)
  }

  func cancelled() {
    end(GRPCStatus(.cancelled))
  }

  func end(_ status: GRPCStatus) {
    guard let call = call.take() else { return }
    context.streams.leave(openID)
    counters.count(status.code)
    call.finish(status)
  }

  /// A timer, unlike `execute`, lets the event loop serve its sockets between two pages.
  private func sendLater(_ pages: RangePages) {
    state = .busy
    eventLoop.assumeIsolated().scheduleTask(in: .microseconds(1)) { self.send(pages) }
  }

  private func send(_ pages: RangePages, isPrefetched: Bool = false) {
    guard let call else { return }
    guard call.bufferedBytes < context.limits.watchBufferBytes else { return state = .awaitingClient(pages) }
    if let refusal = authorization.update(context) { return end(refusal) }
    if !isPrefetched, context.uncachedReads.isActive(at: eventLoop.now), let next = pages.nextQuery {
      let bound = NIOLoopBound(self, eventLoop: eventLoop)
      let waits = context.prefetch([next], for: authorization.caller, on: eventLoop) {
        bound.value.send(pages, isPrefetched: true)
      }
      if waits { return }
    }
    var pages = pages
    let page: RangeResult
    do throws(KeyspaceError) {
      page = try context.keyspace.store.read { (reader) throws(KeyspaceError) in
        try context.permissions(of: authorization.caller).check(pages.query)
        return try pages.next(reader)
      }
    } catch {
      return end(GRPCStatus(error))
    }
    let header = pages.isDone ? context.header(revision: pages.storeRevision) : nil
    if pages.isDone || !page.keyValues.isEmpty {
      let size = RangeEncoding.size(header, page)
      call.send(
        WireWriter.buffer(size: WireSize.message(size)) { writer in
          writer.message(0x0A, size: size)
          RangeEncoding.write(header, page, to: &writer)
        })
    }
    if pages.isDone { end(.ok) } else { sendLater(pages) }
  }
}

/// How far a ``RangeStream`` has read.
private struct RangePages: Sendable {
  let query: RangeQuery
  /// The store's revision when the first page was read; zero before.
  private(set) var storeRevision: Int64 = 0
  private var rest: KeyRange?
  private var count: Int64 = 0

  init(_ query: RangeQuery) throws(GRPCStatus) {
    try KVService.refuse(TxnValidation.check(query))
    guard query.sortTarget == .key, query.sortOrder != .descend else {
      throw GRPCStatus(.unimplemented, "RangeStream does not support custom sort orders")
    }
    let filters = [
      query.minModRevision, query.maxModRevision, query.minCreateRevision, query.maxCreateRevision,
    ]
    guard filters.allSatisfy({ $0 == 0 }) else {
      throw GRPCStatus(.unimplemented, "RangeStream does not support revision filters")
    }
    self.query = query
    rest = query.range.isEmpty ? nil : query.range
  }

  var isDone: Bool { rest == nil }

  /// The part of `query` that is left.
  var nextQuery: RangeQuery? {
    guard let rest else { return nil }
    var next = query
    next.range = rest
    if query.revision <= 0 { next.revision = storeRevision }
    if query.limit > 0, count >= query.limit { next.keysOnly = true }
    return next
  }

  /// Keys beyond the limit are only counted, so a page may be empty.
  mutating func next(_ reader: some VersionReading) throws(KeyspaceError) -> RangeResult {
    let position = reader.position
    if storeRevision == 0 { storeRevision = position.revision }
    let revision = query.revision > 0 ? query.revision : storeRevision
    guard revision <= position.revision else { throw .futureRevision(current: position.revision) }
    guard revision >= position.compactRevision else {
      throw .compacted(compactRevision: position.compactRevision)
    }
    let limit = query.countOnly ? 0 : query.limit > 0 ? query.limit : .max
    var keyValues: [KeyValue] = []
    var bytes = 0
    if let range = rest {
      let last = try reader.visit(range, at: revision, maxScanned: PageBudget.page.scanned) {
        (info) throws(KeyspaceError) in
        count += 1
        guard count <= limit else { return true }
        let value = query.keysOnly ? [] : try reader.value(of: info)
        keyValues.append(KeyValue(info, value: value))
        bytes += info.key.count + value.count
        return keyValues.count < PageBudget.page.keys && bytes < PageBudget.page.bytes
      }
      rest = last.flatMap(range.rest(after:))
    }
    return RangeResult(
      keyValues: keyValues, more: isDone && !query.countOnly && count > limit, count: isDone ? count : 0)
  }
}
