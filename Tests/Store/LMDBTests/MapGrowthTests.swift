import LMDB
import Synchronization
import Testing

@Suite struct MapGrowthTests {
  private final class Limit: Sendable {
    let remaining = Mutex<Int?>(nil)
  }

  private let directory = TemporaryDirectory()
  private let limit = Limit()

  private func open(mapSize: Int) throws -> Environment {
    var options = EnvironmentOptions(mapSize: mapSize)
    options.remainingAddressSpace = { [limit] in limit.remaining.withLock { $0 } }
    return try Environment(path: directory.path, options: options)
  }

  private func put(_ key: String, size: Int, in environment: Environment, _ database: Database) throws {
    try environment.write { (transaction) throws(LMDBError) in
      try bytes(key) { (key) throws(LMDBError) in
        try bytes(String(repeating: "x", count: size)) { (value) throws(LMDBError) in
          try transaction.put(key, value, in: database)
        }
      }
    }
  }

  @Test func `a write that the address space cannot hold fails, and the rest stays readable`() throws {
    let environment = try open(mapSize: 1 << 20)
    let database = try environment.databases(["things"])[0]
    limit.remaining.withLock { $0 = 0 }
    try put("first", size: 600 << 10, in: environment, database)

    let error = #expect(throws: LMDBError.self) {
      try put("second", size: 600 << 10, in: environment, database)
    }

    #expect(error?.description.contains("ulimit -v") == true)
    let size = try environment.read { (transaction) throws(LMDBError) in
      try bytes("first") { (key) throws(LMDBError) in try transaction.get(key, from: database)?.count }
    }
    #expect(size == 600 << 10)
  }

  @Test func `the map grows by less where doubling does not fit`() throws {
    let environment = try open(mapSize: 8 << 20)
    let database = try environment.databases(["things"])[0]
    // 32 MiB are reserved.
    limit.remaining.withLock { $0 = 35 << 20 }

    try put("large", size: 9 << 20, in: environment, database)

    #expect(environment.mapSize == 10 << 20)
  }

  @Test func `the first map leaves address space for threads and the heap`() throws {
    limit.remaining.withLock { $0 = 600 << 20 }
    #expect(try open(mapSize: 16 << 30).mapSize == 256 << 20)
  }
}
