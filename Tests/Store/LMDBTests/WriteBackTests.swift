import Testing

@testable import LMDB

#if canImport(Glibc)
  import Glibc
#else
  import Musl
#endif

@Suite struct WriteBackTests {
  private let directory = TemporaryDirectory()
  private let value = String(repeating: "v", count: 5000)

  private var fileSize: Int {
    var status = stat()
    stat(directory.path + "/data.mdb", &status)
    return Int(status.st_size)
  }

  private func put(
    _ key: String, _ value: String, _ transaction: borrowing WriteTransaction, _ database: Database
  ) throws(LMDBError) {
    try bytes(key) { (key) throws(LMDBError) in
      try bytes(value) { (value) throws(LMDBError) in try transaction.put(key, value, in: database) }
    }
  }

  private func lengths(_ environment: Environment, _ database: Database) throws -> [Int] {
    try environment.read { (transaction) throws(LMDBError) in
      var cursor = try transaction.cursor(database)
      var lengths: [Int] = []
      while try cursor.next() { lengths.append(cursor.value.count) }
      return lengths
    }
  }

  /// LMDB 0.9.24 leaked 1 MiB for each. A child process has no other tests that allocate meanwhile.
  @Test func `transactions that write early leave no memory behind`() async {
    await #expect(processExitsWith: .success) {
      let directory = TemporaryDirectory()
      var options = EnvironmentOptions()
      options.syncsCommits = false
      let environment = try Environment(path: directory.path, options: options)
      _ = try environment.databases(["things"])
      let before = AddressSpace.mappedBytes()

      for _ in 0..<200 {
        try environment.write { (transaction) throws(LMDBError) in try transaction.writeBack() }
      }

      #expect(AddressSpace.mappedBytes() - before < 100 << 20)
      withExtendedLifetime(directory) {}
    }
  }

  /// It depends on how LMDB checks a put, so this is the test to watch when LMDB is upgraded.
  @Test(arguments: [true, false])
  func `pages reach the file early, and count only with the commit`(commits: Bool) throws {
    let environment = try Environment(path: directory.path)
    let database = try environment.databases(["things"])[0]
    var sizeBeforeCommit = 0

    try? environment.write { (transaction) throws(LMDBError) in
      for key in 100..<200 {
        try put("\(key)", value, transaction, database)
        if key % 10 == 9 { try transaction.writeBack() }
      }
      sizeBeforeCommit = fileSize
      try put("100", "again", transaction, database)
      if !commits { throw .corrupt("the test gives up") }
    }

    #expect(sizeBeforeCommit >= 100 * value.utf8.count)
    let expected = commits ? [5] + Array(repeating: 5000, count: 99) : []
    #expect(try lengths(environment, database) == expected)
  }
}
