import Bytes
import LMDB
import TestSupport
import Testing

@testable import Keyspace

/// Corrupts each record of a small file in each of several ways. Most keep the record's own checksum right.
@Suite struct CorruptRecordTests {
  private typealias Record = (key: [UInt8], value: [UInt8])

  private func corruptions(of record: Record) -> [(name: String, record: Record?)] {
    let (key, body) = (record.key, Array(record.value.dropLast(4)))
    func sealed(_ key: [UInt8], _ body: [UInt8]) -> Record {
      var writer = ByteWriter()
      writer.raw(body)
      RecordChecksum.append(key: key, to: &writer)
      return (key, writer.bytes)
    }
    var cases: [(String, Record?)] = [
      ("missing", nil), ("wrong checksum", (key, body + [0, 0, 0, 0])), ("three bytes", (key, [0, 0, 0])),
      ("longer", sealed(key, body + [0])), ("shorter key", sealed(key.dropLast(), body)),
      ("tiny key", sealed(Array(key.prefix(key.count > 12 ? 12 : 3)), body)),
    ]
    if body.isEmpty { return cases }
    cases += [("empty", sealed(key, [])), ("shorter", sealed(key, body.dropLast()))]
    return cases + [("other type", sealed(key, [9] + body.dropFirst()))]
  }

  @Test func `a check finds each, and reads fail as recorded`() throws {
    let fixture = try SystemFixture([
      .leaseGrant(id: 1, ttl: 9), .put(PutRequest(String(repeating: "b", count: 500), lease: 1)),
      .put("a", String(repeating: "v", count: 4100)), .setLevel(.v2),
    ])
    let position = try fixture.store.checkpoint()
    var options = EnvironmentOptions(mapSize: 1 << 20)
    options.syncsCommits = false
    let copy = fixture.directory.copy()
    defer { withExtendedLifetime(copy) {} }
    let environment = try Environment(path: copy.path, options: options)
    let session = ReadSession(environment, try Databases(environment, creates: false))
    let intact = reads(session, at: position)

    let difference = try Recording("corrupt-records").difference { line in
      for part in ContentPart.allCases {
        for record in try records(of: part, session) {
          try line("\(part), \(record.key.count) and \(record.value.count) bytes")
          for (name, corrupt) in corruptions(of: record) {
            try replace(record, with: corrupt, in: part, session)
            let changed = reads(session, at: position).filter { !intact.contains($0) }
            try replace(corrupt, with: record, in: part, session)

            try #require(changed.first?.hasPrefix("check fails") == true, "\(part): \(name)")
            try line("  \(name): \(changed.joined(separator: "; "))")
          }
        }
      }
    }
    #expect(difference == nil)
  }

  private func reads(_ session: ReadSession, at position: StorePosition) -> [String] {
    defer { session.close() }
    let reader = StoreReader(position: position, active: Generation(), frozen: nil, session: session)
    func attempt(_ name: String, _ read: () throws -> Int) -> String {
      do { return "\(name) finds \(try read())" } catch {
        let text = if case KeyspaceError.corrupt(let text) = error { text } else { "\(error)" }
        return
          "\(name) fails (\(text.prefix { $0 != ":" }.split(separator: " ").prefix { $0 != "with" }.joined(separator: " ")))"
      }
    }
    return [
      attempt("check") {
        try session.environment.read { (transaction) throws(LMDBError) in
          Int(try ContentScan.run(transaction).position.revision)
        }
      },
      attempt("range") { try RangeScan.evaluate(RangeQuery(range: .all), in: reader).keyValues.count },
      attempt("lease") { try reader.leases().count + reader.keys(of: 1).count },
      attempt("history") {
        var scan = try ChangeScan(
          from: 2, through: 3, range: nil, wantsPrevious: true, maxBytes: .max, maxRevisionBytes: .max,
          at: position, page: .page)
        while try !scan.step(reader) {}
        return scan.changes.count
      },
    ]
  }

  private func records(of part: ContentPart, _ session: ReadSession) throws -> [Record] {
    try session.environment.read { (transaction) throws(LMDBError) in
      var cursor = try Cursor(transaction.handle, session.databases[part])
      var records: [Record] = []
      while try records.isEmpty ? cursor.first() : cursor.next() {
        records.append((Array(cursor.key), Array(cursor.value)))
      }
      return records
    }
  }

  private func replace(_ old: Record?, with new: Record?, in part: ContentPart, _ session: ReadSession) throws
  {
    try session.environment.write { (transaction) throws(LMDBError) in
      let tally = ContentTally(ContentChecksums(), scan: nil)
      if let old { try tally.remove(old.key, from: part, transaction, session.databases) }
      if let new { try transaction.put(new.key, new.value, session.databases[part]) }
    }
  }

  @Test func `a length is a varint of at most ten bytes, up to the largest Int32`() {
    let inputs: [[UInt8]] = [
      [0x80, 1], [0xFF, 0xFF, 0xFF, 0xFF, 7], [0x80, 0x80, 0x80, 0x80, 8],
      Array(repeating: 0x80, count: 10) + [0],
    ]

    let lengths = inputs.map {
      $0.withUnsafeBytes {
        var reader = RawReader($0)
        return try? reader.length()
      }
    }

    #expect(lengths == [128, Int(Int32.max), nil, nil])
  }

  @Test func `a value that contradicts the index, or an impossible position, is corrupt`() throws {
    let fixture = try SystemFixture([.put("a", "v")])
    _ = try fixture.store.checkpoint()
    var version = try #require(try PagedReader(fixture.store).version(of: bytes("a"), at: 2))
    version.valueLength += 1

    let opens = try [-1, Int64(UInt32.max), 1 << 32].map { sub in
      fixture.store.meta.compactedBefore.sub = sub
      _ = try fixture.store.checkpoint { [:] }
      return (try? fixture.crashed()) != nil
    }

    #expect(opens == [false, true, false] && (try? PagedReader(fixture.store).value(of: version)) == nil)
  }

  @Test func `a snapshot whose format calls for a system state must have one`() throws {
    let fixture = try SystemFixture()
    var meta = fixture.store.meta
    meta.level = .v2
    try fixture.store.writing { (transaction, databases) throws(LMDBError) in
      try meta.write(transaction, databases.meta)
    }
    let path = StoreFiles.data(fixture.directory.path)

    #expect(
      (try? SnapshotSummary(verifying: path)) == nil && (try? VersionStore.inspectSnapshot(path)) == nil)
  }

  @Test func `a branch record is refused for its type, or for its checksum with its key in the message`() {
    var record = ByteWriter()
    record.raw([UInt8](repeating: 0, count: 9))
    RecordChecksum.append(key: [1], to: &record)

    let errors = [[1], [0x1F, 0xA0]].map { (key: [UInt8]) in
      "\(outcome { try withBytes(key, record.bytes, IndexRecord.branch) })"
    }

    #expect(errors[0].contains("invalid index branch") && errors[1].contains("with key 1fa0"))
  }
}
