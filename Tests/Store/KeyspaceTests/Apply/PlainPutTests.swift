import Bytes
import StoreAuthorization
import Testing

@testable import Keyspace

@Suite struct PlainPutTests {
  private func encoded(key: Int, value: Int) throws -> [UInt8] {
    let (key, value) = ([UInt8](repeating: 7, count: key), [UInt8](repeating: 9, count: value))
    return try CommandCodec.encode(.put(PutRequest(key: key, value: value)))
  }

  private func plain(_ bytes: [UInt8]) -> Command? {
    let payload = SharedBytes([1, 2] + bytes)
    return PlainPut(payload, from: 2).map {
      .put(PutRequest(key: payload.part($0.key).array, shared: payload.part($0.value)))
    }
  }

  @Test(arguments: [0, 1, 127, 128, 16_384, 3 << 20])
  func `a put of any size is read as the codec reads it`(size: Int) throws {
    let puts = [try encoded(key: 1, value: size), try encoded(key: size, value: 1)]

    let isSame = try puts.allSatisfy { try plain($0) == CommandCodec.decode($0) }

    #expect(isSame)
  }

  @Test func `changed bytes are left to the codec, or are read as it reads them`() throws {
    let put = try encoded(key: 2, value: 3)
    var variants = put.indices.map { Array(put[..<$0]) } + [put + [0]]
    for at in put.indices {
      variants += (0...255).map { put[..<at] + [$0] + put[(at + 1)...] }
    }

    let read = variants.compactMap { bytes in plain(bytes).map { ($0, try? CommandCodec.decode(bytes)) } }

    #expect(read.count >= 5 * 256 && read.allSatisfy { $0 == $1 })
  }

  @Test(arguments: [Caller.anonymous, .system, .user(.root, revision: 3), .certificate(.root)])
  func `a put that is encoded from a client's frame is its caller's command`(caller: Caller) throws {
    var put = PutRequest(key: [1], value: [2, 3])
    (put.lease, put.wantsPrevious) = (9, true)

    let encoded = put.withBorrowed { CommandCodec.encode($0, by: caller) }

    #expect(
      try CommandCodec.decode(encoded) == (caller == .anonymous ? .put(put) : .asUser(caller, .put(put))))
  }

  @Test func `an alarm refuses the puts that follow it in its batch`() throws {
    let directory = StoreDirectory()
    let keyspace = Keyspace(store: try VersionStore.open(directory: directory.path))
    let (put, alarm) = (Command.put(PutRequest(key: [1], value: [])), Alarm(member: 1, kind: .noSpace))
    let commands = [.setLevel(.v2), put, .alarm(.activate, alarm), put, .alarm(.deactivate, alarm), put]
    let entries = try zip(UInt64(1)..., commands).map {
      CommittedEntry(index: $0, term: 1, payload: try CommandCodec.encode($1))
    }

    let outcomes = try keyspace.apply(entries, collectsPrevious: false).outcomes

    #expect(outcomes[3].result == .failure(.noSpace) && outcomes.map(\.revision) == [1, 2, 2, 2, 2, 3])
  }

  @Test(arguments: [300, 2000])
  func `no event keeps the frame of a short value in memory`(size: Int) throws {
    let directory = StoreDirectory()
    let keyspace = Keyspace(store: try VersionStore.open(directory: directory.path))
    let put = try encoded(key: 1, value: size)
    let payload = SharedBytes(put + [UInt8](repeating: 0, count: 100_000)).part(put.indices)

    let events = try [UInt64(1), 2].flatMap { index in
      let entry = CommittedEntry(index: index, term: 1, shared: payload, start: 0)
      return try keyspace.apply([entry], collectsPrevious: index == 2).changes.flatMap(\.events)
    }

    let values = events.map(\.keyValue.value) + events.compactMap(\.previous?.value)
    #expect(values.map(\.retainedBytes) == [size, size, size])
  }
}
